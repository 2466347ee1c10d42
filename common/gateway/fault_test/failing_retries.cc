// The limits of bursts, outages and refusals.
#include "common/gateway/fault_test/failing_retries.h"

#include <algorithm>

namespace strata::fault_test {
namespace {

// More than the 3 to 11 tries of most SDKs, so that a loop around the SDK gets its turn.
constexpr uint64_t kBurstFailuresMax = 12;
constexpr uint64_t kBurstFailuresMin = 2;
// botocore's five tries take up to 15 s.
constexpr std::chrono::seconds kBurstLength{16};
// Some SDKs retry with renewed credentials, which a cloud would accept.
constexpr std::chrono::seconds kExpiryLength{5};
// Google's Python library retries for 120 s.
constexpr std::chrono::seconds kOutageLength{130};
// A client with so many tries hardly backs off, and may well have no limit.
constexpr uint64_t kManyFailures = 50;
constexpr std::chrono::seconds kOutageLengthAfterMany{45};
constexpr uint64_t kOutageFailuresMax = 500;
// A pause doubles, and its random part may double it again.
constexpr int kPauseGrowthMax = 4;

}  // namespace

bool FailingRetries::lasts_until(Duration age, uint64_t attempt) const {
  if (is_burst(kind_)) {
    if (spec_.burst_failures != 0) return failures_ < spec_.burst_failures;
    const bool sdk_gave_up = attempt == 1 && last_attempt_ > 1;
    return !sdk_gave_up && failures_ < (age < kBurstLength ? kBurstFailuresMax : kBurstFailuresMin);
  }
  if (kind_ == FaultKind::kExpired) return failures_ < kManyFailures && age < kExpiryLength;
  if (spec_.outage_ms != 0) {
    return failures_ < kManyFailures && age < std::chrono::milliseconds(spec_.outage_ms);
  }
  return failures_ < kOutageFailuresMax &&
         age < (failures_ < kManyFailures ? kOutageLength : kOutageLengthAfterMany);
}

bool FailingRetries::fails_again(SteadyTime now, uint64_t attempt) {
  if (over_) return false;
  over_ = !lasts_until(now - first_, attempt);
  longest_pause_ = std::max<Duration>(longest_pause_, now - last_);
  last_ = now;
  last_attempt_ = attempt;
  if (!over_) ++failures_;
  return !over_;
}

Duration FailingRetries::back_off() const {
  return last_ - first_ + (over_ ? Duration() : kPauseGrowthMax * longest_pause_);
}

}  // namespace strata::fault_test
