// RateLimits: enforces a profile's request rate limits.
//
// Thread rule: any thread.
#pragma once

#include <string>
#include <unordered_map>

#include "common/base/mutex.h"
#include "common/gateway/faults/profile.h"

namespace strata::faults {

class RateLimits {
 public:
  // False if the call is over one of the limits; it then counts against none.
  [[nodiscard]] bool admit(const Profile& profile, const CallInfo& call, SteadyTime now);
  void clear();

 private:
  void forget_idle(SteadyTime now) REQUIRES(mutex_);

  Mutex mutex_;
  // When each scope's full burst is available again, keyed by a hash of limit and scope.
  std::unordered_map<uint64_t, SteadyTime> idle_at_ GUARDED_BY(mutex_);
  size_t sweep_at_ GUARDED_BY(mutex_) = 0;
};

}  // namespace strata::faults
