// SharedSyncs: assigns requests to sync groups and releases their leaders.
#include "blockdev/device/file/shared_syncs.h"

#include <utility>

namespace strata::device {

IoRequest* SharedSyncs::Group::leader_on(const ring::Ring& ring) const noexcept {
  if (runner->state.context == &ring) return runner;
  IoRequest* leader = others;
  while (leader != nullptr && leader->state.context != &ring) leader = leader->state.next_queued;
  return leader;
}

SharedSyncs::Role SharedSyncs::join(IoRequest& request, ring::Ring& ring) noexcept {
  request.state.context = &ring;
  request.state.next = nullptr;
  request.state.previous = &request;  // of a leader: its last follower
  const MutexLock lock(mutex_);
  const bool changed = changed_.load();
  if (running_.runner == nullptr && next_.runner == nullptr) {
    if (!changed) return Role::kCovered;
    changed_.store(false);
    running_.runner = &request;
    return Role::kRunner;
  }
  Group& group = changed ? next_ : running_;
  if (group.runner == nullptr) {
    group.runner = &request;
  } else if (IoRequest* const leader = group.leader_on(ring)) {
    std::exchange(leader->state.previous, &request)->state.next = &request;
    return Role::kFollower;
  } else {
    request.state.next_queued = std::exchange(group.others, &request);
  }
  return Role::kLeader;
}

void SharedSyncs::begin() noexcept {
  const MutexLock lock(mutex_);
  changed_.store(false);
  running_ = std::exchange(next_, {});
}

void SharedSyncs::end(int32_t error) noexcept {
  IoRequest* leader = nullptr;
  IoRequest* next_runner = nullptr;
  {
    const MutexLock lock(mutex_);
    leader = std::exchange(running_, {}).others;
    next_runner = next_.runner;
  }
  if (next_runner != nullptr) release_(*next_runner);
  while (leader != nullptr) {
    IoRequest& released = *std::exchange(leader, leader->state.next_queued);
    released.state.synced = true;
    released.state.error = error;
    release_(released);
  }
}

}  // namespace strata::device
