// FailureDetector: tracks how long other Ceph clients have missed probes, and decides when one may
// be fenced.
//
// Time counts only while the client is probed repeatedly and the cluster delivers the probes. A
// cluster outage or a pause of this process does not count.
//
// Thread rule: any thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>

#include "common/base/deadline.h"
#include "common/base/mutex.h"

namespace strata::ceph {

// A client that is silent for this long is dead or hung.
inline constexpr std::chrono::seconds kSilenceMax{15};
// The cluster drops a client's watch after this long without a ping. Clients ping every five
// seconds.
inline constexpr uint32_t kWatchSeconds = 20;

class FailureDetector {
 public:
  // The longest that one probe may wait for replies.
  static constexpr std::chrono::seconds kProbeTimeout{5};
  // The time that other clients get to reconnect after this one had lost the cluster.
  static constexpr std::chrono::seconds kReconnectGrace{30};

  void answered(uint64_t client, SteadyTime now);
  // The client missed a probe that this process itself received. True: it may be fenced.
  [[nodiscard]] bool missed(uint64_t client, SteadyTime probed_at, SteadyTime now);
  // This process did not receive its own probe.
  void probe_lost();
  // This process's watch was lost and has been re-established.
  void reconnected(SteadyTime now);

  [[nodiscard]] bool answered_since(uint64_t client, SteadyTime then) const;
  // Whether some client is silent, but not yet long enough to be fenced.
  [[nodiscard]] bool in_doubt(SteadyTime now) const;

 private:
  struct Client {
    SteadyTime answered{};
    SteadyTime first_missed{};  // of the probes that it has missed in a row
    SteadyTime last_missed{};   // zero: it is not silent
  };
  Client& find(uint64_t client, SteadyTime now) REQUIRES(mutex_);

  mutable Mutex mutex_;
  std::map<uint64_t, Client> clients_ GUARDED_BY(mutex_);
  SteadyTime spared_until_ GUARDED_BY(mutex_){};
};

}  // namespace strata::ceph
