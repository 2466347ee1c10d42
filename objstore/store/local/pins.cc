// Counts read pins by generation, and frees the blobs that none of them holds.
#include "objstore/store/local/pins.h"

#include <algorithm>

namespace strata::store::local {

class PinTracker::Pin final : public ReadPin {
 public:
  Pin(PinTracker& tracker, uint64_t time) : tracker_(tracker), time_(time) {}
  ~Pin() override { tracker_.release(time_); }

 private:
  PinTracker& tracker_;
  uint64_t time_;
};

std::unique_ptr<ReadPin> PinTracker::pin() {
  const MutexLock lock(mutex_);
  if (pinned_.empty() || pinned_.back().time != time_) pinned_.push_back(Pinned{time_, 0});
  ++pinned_.back().pins;
  return std::make_unique<Pin>(*this, time_);
}

uint64_t PinTracker::mark() {
  const MutexLock lock(mutex_);
  return ++time_;
}

bool PinTracker::released_since(uint64_t mark) const {
  const MutexLock lock(mutex_);
  return pinned_.empty() || pinned_.front().time >= mark;
}

void PinTracker::dropped(DroppedBlobs blobs) {
  std::vector<DroppedBlobs> free;
  {
    const MutexLock lock(mutex_);
    ++time_;
    kept_.push_back(Kept{time_, std::move(blobs)});
    free = take_free();
  }
  if (!free.empty()) free_(std::move(free));
}

void PinTracker::release(uint64_t time) {
  std::vector<DroppedBlobs> free;
  {
    const MutexLock lock(mutex_);
    const auto found = std::ranges::lower_bound(pinned_, time, {}, &Pinned::time);
    --found->pins;
    while (!pinned_.empty() && pinned_.front().pins == 0) pinned_.pop_front();
    if (!kept_.empty()) free = take_free();
  }
  if (!free.empty()) free_(std::move(free));
}

std::vector<DroppedBlobs> PinTracker::take_free() {
  std::vector<DroppedBlobs> free;
  // A pin that came at time t holds what was dropped at t + 1 and later.
  while (!kept_.empty() && (pinned_.empty() || kept_.front().time <= pinned_.front().time)) {
    free.push_back(std::move(kept_.front().blobs));
    kept_.pop_front();
  }
  return free;
}

}  // namespace strata::store::local
