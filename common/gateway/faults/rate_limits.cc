// Tracks request rates per account, bucket, prefix or object.
#include "common/gateway/faults/rate_limits.h"

#include <algorithm>

namespace strata::faults {
namespace {

constexpr size_t kScopesSweptAt = 4096;
// Beyond this many scopes (very low rates on very many names), all counters are reset.
constexpr size_t kScopesMax = 100'000;

// The name of the scope whose rate the call counts against.
std::string_view scope_of(RateLimit::Scope per, const CallInfo& call) {
  const std::string_view resource = call.request.summary.resource;
  switch (per) {
    case RateLimit::Scope::kAccount:
      return call.request.caller.account;
    case RateLimit::Scope::kBucket:
      return call.bucket;
    case RateLimit::Scope::kPrefix:
      return resource.substr(0, resource.rfind('/'));
    case RateLimit::Scope::kObject:
      break;
  }
  return call.key.empty() ? std::string_view() : resource;
}

}  // namespace

bool RateLimits::admit(const Profile& profile, const CallInfo& call, SteadyTime now) {
  const std::hash<std::string_view> hash;
  std::vector<std::pair<uint64_t, SteadyTime>> counted;
  uint64_t of_limit = hash(profile.name);
  const MutexLock lock(mutex_);
  for (const RateLimit& limit : profile.limits) {
    of_limit = mix_bits(of_limit);
    const std::string_view scope = scope_of(limit.per, call);
    if (!limit.counts(call) || (scope.empty() && limit.per != RateLimit::Scope::kAccount)) continue;
    const uint64_t key = of_limit ^ hash(scope);
    const auto found = idle_at_.find(key);
    const SteadyTime idle =
        (found == idle_at_.end() ? now : std::max(now, found->second)) + limit.interval;
    if (idle - now > limit.interval * static_cast<int64_t>(limit.burst)) return false;
    counted.emplace_back(key, idle);
  }
  for (const auto& [key, idle] : counted) idle_at_[key] = idle;
  if (idle_at_.size() >= sweep_at_) forget_idle(now);
  return true;
}

void RateLimits::forget_idle(SteadyTime now) {
  std::erase_if(idle_at_, [now](const auto& scope) { return scope.second <= now; });
  if (idle_at_.size() > kScopesMax) idle_at_.clear();
  sweep_at_ = std::max(kScopesSweptAt, 2 * idle_at_.size());
}

void RateLimits::clear() {
  const MutexLock lock(mutex_);
  idle_at_.clear();
}

}  // namespace strata::faults
