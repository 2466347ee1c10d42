// Silences: how long other clients have failed to answer, and so when one may be fenced.
//
// Only time counts in which the client was asked again and again, and the cluster carried the
// questions: not an outage of the cluster, and not a pause of the one who asks.
//
// Thread rule: any thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>

#include "common/base/deadline.h"
#include "common/base/mutex.h"

namespace strata::ceph {

// Who is silent for so long has died or hangs.
inline constexpr std::chrono::seconds kSilenceMax{15};
// After so long without a sign of a client the cluster ends its watch. Clients give one every five
// seconds.
inline constexpr uint32_t kWatchSeconds = 20;

class Silences {
 public:
  // The longest that one question may wait for its answers.
  static constexpr std::chrono::seconds kQuestionMax{5};
  // What the others are given to find the cluster again after this client had lost it.
  static constexpr std::chrono::seconds kReturnMax{30};

  void answered(uint64_t client, SteadyTime now);
  // The client did not answer a question that the asker itself heard. True: it may be fenced.
  [[nodiscard]] bool missed(uint64_t client, SteadyTime asked, SteadyTime now);
  // The asker did not hear its own question.
  void unheard();
  // The asker's watch had ended, and is back.
  void returned(SteadyTime now);

  [[nodiscard]] bool answered_since(uint64_t client, SteadyTime then) const;
  // Somebody is silent, and not for long enough yet.
  [[nodiscard]] bool in_doubt(SteadyTime now) const;

 private:
  struct Client {
    SteadyTime answered{};
    SteadyTime first_missed{};  // of the questions that it has missed in a row
    SteadyTime last_missed{};   // zero: it is not silent
  };
  Client& find(uint64_t client, SteadyTime now) REQUIRES(mutex_);

  mutable Mutex mutex_;
  std::map<uint64_t, Client> clients_ GUARDED_BY(mutex_);
  SteadyTime spared_until_ GUARDED_BY(mutex_){};
};

}  // namespace strata::ceph
