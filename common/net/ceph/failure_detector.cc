// Tracks each client's run of missed probes.
#include "common/net/ceph/failure_detector.h"

#include <algorithm>

namespace strata::ceph {
namespace {

// A slower probe, or a longer gap between two, is no evidence against other clients.
constexpr Duration kGapMax = FailureDetector::kProbeTimeout + std::chrono::seconds(2);
constexpr Duration kForgetAfter = std::chrono::hours(1);

}  // namespace

FailureDetector::Client& FailureDetector::find(uint64_t client, SteadyTime now) {
  if (!clients_.contains(client)) {
    std::erase_if(clients_, [now](const auto& one) {
      return now - std::max(one.second.answered, one.second.last_missed) > kForgetAfter;
    });
  }
  return clients_[client];
}

void FailureDetector::answered(uint64_t client, SteadyTime now) {
  const MutexLock lock(mutex_);
  find(client, now) = {.answered = now};
}

bool FailureDetector::missed(uint64_t client, SteadyTime probed_at, SteadyTime now) {
  const MutexLock lock(mutex_);
  Client& one = find(client, now);
  if (now - probed_at > kGapMax) {
    one.first_missed = now;
  } else if (one.last_missed == SteadyTime() || probed_at - one.last_missed > kGapMax) {
    one.first_missed = std::max(probed_at, one.answered);
  }
  one.last_missed = now;
  return now - one.first_missed >= kSilenceMax && now >= spared_until_;
}

void FailureDetector::probe_lost() {
  const MutexLock lock(mutex_);
  for (auto& [number, one] : clients_) one.last_missed = {};
}

void FailureDetector::reconnected(SteadyTime now) {
  const MutexLock lock(mutex_);
  spared_until_ = now + kReconnectGrace;
}

bool FailureDetector::answered_since(uint64_t client, SteadyTime then) const {
  const MutexLock lock(mutex_);
  const auto found = clients_.find(client);
  return found != clients_.end() && found->second.answered > then;
}

bool FailureDetector::in_doubt(SteadyTime now) const {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(clients_, [now](const auto& one) {
    const Client& client = one.second;
    return now - client.last_missed <= kGapMax &&
           client.last_missed - client.first_missed < kSilenceMax;
  });
}

}  // namespace strata::ceph
