// PinTracker: defers freeing a dropped blob until all ReadPins older than the drop are released.
//
// Thread rule: every method from any thread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "common/base/mutex.h"
#include "objstore/store/local/drive/change.h"
#include "objstore/store/store.h"

namespace strata::store::local {

// Blobs of one change that may be freed together, on the drives of its placement.
struct DroppedBlobs {
  uint64_t placement = 0;
  std::vector<drive::BlobName> blobs;
};

class PinTracker {
 public:
  // free: called with what no pin holds any more; from any thread, under no lock.
  explicit PinTracker(std::function<void(std::vector<DroppedBlobs>)> free)
      : free_(std::move(free)) {}

  [[nodiscard]] std::unique_ptr<ReadPin> pin();
  // mark() names the present; released_since() tells whether all pins older than a mark are gone.
  [[nodiscard]] uint64_t mark();
  [[nodiscard]] bool released_since(uint64_t mark) const;
  // Frees the blobs once all pins that exist now are released; at once if there are none.
  void dropped(DroppedBlobs blobs);

 private:
  class Pin;
  void release(uint64_t time);
  // Takes what is free now.
  [[nodiscard]] std::vector<DroppedBlobs> take_free() REQUIRES(mutex_);

  std::function<void(std::vector<DroppedBlobs>)> free_;
  mutable Mutex mutex_;
  uint64_t time_ GUARDED_BY(mutex_) = 0;  // counts drops
  // Live pins by creation time, ascending. The list is short, because few drops happen during a
  // pin's lifetime.
  struct Pinned {
    uint64_t time;
    uint64_t pins;
  };
  std::deque<Pinned> pinned_ GUARDED_BY(mutex_);
  struct Kept {
    uint64_t time;
    DroppedBlobs blobs;
  };
  std::deque<Kept> kept_ GUARDED_BY(mutex_);  // by time
};

}  // namespace strata::store::local
