// Profiles: the registry of performance profiles and their assignment to buckets.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/gateway/faults/fault_rule.h"
#include "common/gateway/faults/profile.h"
#include "common/gateway/faults/rate_limits.h"

namespace strata::faults {

// The bucket name that stands for all buckets without a profile of their own.
inline constexpr std::string_view kEveryBucket = "*";

using ProfilesInUse = std::map<std::string, std::string, std::less<>>;  // names by bucket

struct ProfileList {
  std::map<std::string, lenient::AsGiven<ProfileSpec>> profiles;
  ProfilesInUse object_profiles;
  JSON_FIELDS(ProfileList, profiles, object_profiles)
};

class Profiles {
 public:
  // Starts with the built-in profiles defined and none assigned.
  explicit Profiles(const gateway::OperationList& operations);

  // Atomically adds or replaces {"NAME": profile, ...}. Buckets that use a name get its new
  // definition.
  [[nodiscard]] Status define(const nlohmann::json& given);
  // "none" is full speed; an empty name reverts the bucket to the default profile.
  [[nodiscard]] Status use(const std::string& bucket, const std::string& name);
  // Saves the current state as the one that reset() restores.
  void save_as_initial();
  void reset();

  [[nodiscard]] bool any() const noexcept { return any_.load(std::memory_order_acquire); }
  // Null if the bucket has no profile.
  [[nodiscard]] std::shared_ptr<const Profile> of(std::string_view bucket) const;
  [[nodiscard]] RateLimits& limits() noexcept { return limits_; }
  // Draws a latency. The sequence is the same in every run.
  [[nodiscard]] Duration draw(const LatencySettings& latency) noexcept;

  [[nodiscard]] ProfileList describe() const;
  // The same without the initial profiles that no bucket uses.
  [[nodiscard]] ProfileList describe_changes() const;
  [[nodiscard]] ProfilesInUse in_use() const;

 private:
  struct State {
    std::map<std::string, std::shared_ptr<const Profile>, std::less<>> known;
    ProfilesInUse in_use;
  };

  std::vector<std::string> operations_;
  RateLimits limits_;
  std::atomic<uint64_t> draws_{0};
  std::atomic<bool> any_{false};
  mutable Mutex mutex_;
  State now_ GUARDED_BY(mutex_);
  State start_ GUARDED_BY(mutex_);
};

}  // namespace strata::faults
