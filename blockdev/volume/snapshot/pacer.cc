// Pacer: estimates the clients' speed and accounts for the time owed to them.
#include "blockdev/volume/snapshot/pacer.h"

#include <algorithm>

namespace strata::snapshot {
namespace {

using Seconds = std::chrono::duration<double>;

// Bounds on the debt, in seconds: old losses are forgotten, and little credit accumulates.
constexpr double kOwedMax = 3;
constexpr double kOwedMin = -0.1;
// Time constants of the speed estimate, in seconds of pause. A short pause is still affected by the
// preceding work, so a lower speed has less weight, and much less if clients wait for
// copy-before-write.
constexpr double kFollowUpSeconds = 0.5;
constexpr double kFollowDownSeconds = 1;
constexpr double kFollowHeldSeconds = 30;
// Clients count as waiting if one in this many requests is held. That can explain a drop to a
// quarter of their speed, but no more.
constexpr double kRequestsPerHeld = 16;
constexpr double kHeldShareMin = 0.25;
// This many requests in a pause, at twice the known speed, indicate a new load and not noise.
constexpr double kNewLoadRequestsMin = 32;

double seconds_between(const ClientActivity& from, const ClientActivity& to) {
  return Seconds(to.at - from.at).count();
}

double gain(uint64_t from, uint64_t to) {
  return to > from ? static_cast<double>(to - from) : 0;
}

double speed_between(const ClientActivity& from, const ClientActivity& to) {
  return to.at > from.at ? gain(from.requests, to.requests) / seconds_between(from, to) : 0;
}

}  // namespace

Pacer::Pacer(const ClientActivity& from, const ClientActivity& to) noexcept
    : last_(to), resumed_(to), speed_(speed_between(from, to)) {}

void Pacer::account(const ClientActivity& now) noexcept {
  if (speed_ > 0) {
    owed_ +=
        kClientShare * seconds_between(last_, now) - gain(last_.requests, now.requests) / speed_;
    owed_ = std::clamp(owed_, kOwedMin, kOwedMax);
  }
  last_ = now;
}

bool Pacer::pause_is_due(const ClientActivity& now) noexcept {
  account(now);
  return owed_ > 0 || (now.at - resumed_.at >= kProbeEvery && now.requests != resumed_.requests);
}

Duration Pacer::begin_pause(const ClientActivity& now) noexcept {
  account(now);
  const auto pays_back = std::chrono::duration_cast<Duration>(Seconds(owed_ / (1 - kClientShare)));
  return std::min<Duration>({std::max<Duration>(pays_back, kProbe),
                             (now.at - resumed_.at) * kPausePerWorkMax, kPauseMax});
}

void Pacer::end_pause(const ClientActivity& now) noexcept {
  const double seconds = seconds_between(last_, now);
  const double requests = gain(last_.requests, now.requests);
  const double seen = speed_between(last_, now);
  const bool held = now.writing && gain(last_.held, now.held) * kRequestsPerHeld >= requests;
  account(now);
  resumed_ = now;
  const bool came = speed_ == 0 || (requests >= kNewLoadRequestsMin && seen > 2 * speed_);
  const bool left = requests == 0 && !now.writing;
  if (came || left) {
    speed_ = seen;
    owed_ = 0;
    return;
  }
  const double down =
      held && seen >= kHeldShareMin * speed_ ? kFollowHeldSeconds : kFollowDownSeconds;
  const double weight = seconds / (seconds + (seen < speed_ ? down : kFollowUpSeconds));
  // The load or the disk has changed, so the recent debt was overestimated.
  if (seen < speed_ / 2) owed_ -= owed_ * weight;
  speed_ += (seen - speed_) * weight;
}

}  // namespace strata::snapshot
