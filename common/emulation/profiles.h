// Profiles: those that the server knows, and which bucket has which.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/emulation/fault_rule.h"
#include "common/emulation/profile.h"
#include "common/emulation/rate_limits.h"

namespace strata::emulation {

// In the place of a bucket: all that have no profile of their own.
inline constexpr std::string_view kEveryBucket = "*";

class Profiles {
 public:
  // With the profiles that are built in, and none in use.
  explicit Profiles(const std::vector<ApiNames>& apis);

  // Adds or replaces all of {"NAME": profile, ...}, or none. Buckets that have the name follow.
  [[nodiscard]] Status define(const nlohmann::json& given);
  // "none" is full speed; an empty name gives a bucket the profile of all others again.
  [[nodiscard]] Status use(const std::string& bucket, const std::string& name);
  // What there is now is what reset() returns to.
  void keep_as_start();
  void reset();

  [[nodiscard]] bool any() const noexcept { return any_.load(std::memory_order_acquire); }
  // Null: it has none.
  [[nodiscard]] std::shared_ptr<const Profile> of(std::string_view bucket) const;
  [[nodiscard]] RateLimits& limits() noexcept { return limits_; }
  // Each run has the same sequence of times.
  [[nodiscard]] Duration draw(const LatencySettings& latency) noexcept;

  [[nodiscard]] nlohmann::json known_json() const;   // {"NAME": profile}
  [[nodiscard]] nlohmann::json in_use_json() const;  // {"BUCKET": "NAME"}

 private:
  struct State {
    std::map<std::string, std::shared_ptr<const Profile>, std::less<>> known;
    std::map<std::string, std::string, std::less<>> in_use;
  };

  std::vector<std::string> operations_;
  RateLimits limits_;
  std::atomic<uint64_t> draws_{0};
  std::atomic<bool> any_{false};
  mutable Mutex mutex_;
  State now_ GUARDED_BY(mutex_);
  State start_ GUARDED_BY(mutex_);
};

}  // namespace strata::emulation
