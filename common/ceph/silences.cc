// Tracks each client's run of missed probes.
#include "common/ceph/silences.h"

#include <algorithm>

namespace strata::ceph {
namespace {

// A slower probe, or a longer gap between two, is no evidence against other clients.
constexpr Duration kGapMax = Silences::kQuestionMax + std::chrono::seconds(2);
constexpr Duration kForgetAfter = std::chrono::hours(1);

}  // namespace

Silences::Client& Silences::find(uint64_t client, SteadyTime now) {
  if (!clients_.contains(client)) {
    std::erase_if(clients_, [now](const auto& one) {
      return now - std::max(one.second.answered, one.second.last_missed) > kForgetAfter;
    });
  }
  return clients_[client];
}

void Silences::answered(uint64_t client, SteadyTime now) {
  const MutexLock lock(mutex_);
  find(client, now) = {.answered = now};
}

bool Silences::missed(uint64_t client, SteadyTime asked, SteadyTime now) {
  const MutexLock lock(mutex_);
  Client& one = find(client, now);
  if (now - asked > kGapMax) {
    one.first_missed = now;
  } else if (one.last_missed == SteadyTime() || asked - one.last_missed > kGapMax) {
    one.first_missed = std::max(asked, one.answered);
  }
  one.last_missed = now;
  return now - one.first_missed >= kSilenceMax && now >= spared_until_;
}

void Silences::unheard() {
  const MutexLock lock(mutex_);
  for (auto& [number, one] : clients_) one.last_missed = {};
}

void Silences::returned(SteadyTime now) {
  const MutexLock lock(mutex_);
  spared_until_ = now + kReturnMax;
}

bool Silences::answered_since(uint64_t client, SteadyTime then) const {
  const MutexLock lock(mutex_);
  const auto found = clients_.find(client);
  return found != clients_.end() && found->second.answered > then;
}

bool Silences::in_doubt(SteadyTime now) const {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(clients_, [now](const auto& one) {
    const Client& client = one.second;
    return now - client.last_missed <= kGapMax &&
           client.last_missed - client.first_missed < kSilenceMax;
  });
}

}  // namespace strata::ceph
