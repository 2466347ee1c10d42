// ObjectLengths: known lower bounds on the lengths of an image's objects, used to decide which
// writes may be cached.
//
// A full pool refuses exactly those writes that extend an object. librbd's cache would acknowledge
// such a write and then lose it. So a write may be acknowledged early only if cover() is true; any
// other waits for the cluster and gets its own ENOSPC.
//
// Lengths are learned from completed writes, and by asking the cluster once for each object.
//
// Entries may be dropped, which costs a wait. They hold only for an image in RBD's default layout:
// objects of kObjectBytes, not striped.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/mutex.h"

namespace strata::rbd {

inline constexpr uint64_t kObjectBytes = 4 * kMiB;

class ObjectLengths {
 public:
  explicit ObjectLengths(uint64_t image_bytes);

  [[nodiscard]] bool cover(uint64_t offset, uint64_t length) const noexcept;
  // Records that the cluster has stored this range.
  void written(uint64_t offset, uint64_t length) noexcept;
  // The number of the object at this offset, if the caller should ask the cluster for its length.
  // Each is given out once, and none that was trimmed: the trim may still be in flight.
  [[nodiscard]] std::optional<uint64_t> begin_query(uint64_t offset) noexcept;
  // Records the length that the cluster gave, unless the object was trimmed meanwhile.
  void end_query(uint64_t object, uint64_t object_bytes) noexcept;
  // Call before trimming this range, which may truncate its objects.
  void cut(uint64_t offset, uint64_t length) noexcept;
  // Drops all entries, since another writer may trim anything.
  void forget() noexcept;

 private:
  enum class Query : uint8_t { kNotBegun, kBegun, kOver };

  // Indexed by object number modulo the size. Each is the image offset past the object's last known
  // byte, which also identifies the object; or 0.
  std::vector<std::atomic<uint64_t>> ends_;
  Mutex mutex_;
  std::vector<Query> queries_ GUARDED_BY(mutex_);  // indexed like ends_
};

}  // namespace strata::rbd
