// StatusWatch: what the cluster says of itself, asked every few seconds, so that who wants to know
// need not wait for a monitor.
//
// The pools in use stand in the status where a machine's drives would: with their space, and
// whether they are full.
//
// Thread rule: start and stop by one thread; now() from any thread.
#pragma once

#include <condition_variable>
#include <string>
#include <thread>

#include "common/base/mutex.h"
#include "objstore/cluster/core.h"

namespace strata::cluster {

class StatusWatch {
 public:
  // volume_pool: is shown too; may be empty, or the store's.
  StatusWatch(Core& core, std::string volume_pool)
      : core_(core), volume_pool_(std::move(volume_pool)) {}
  ~StatusWatch() { stop(); }
  StatusWatch(const StatusWatch&) = delete;
  StatusWatch& operator=(const StatusWatch&) = delete;

  // Asks once, and then from time to time.
  [[nodiscard]] Status start();
  void stop();
  [[nodiscard]] replica::StoreStatus now() const;

 private:
  struct Seen {
    replica::StoreStatus status;
    size_t body_pool = 0;  // of status.drives: the one for large bodies; the index comes first
  };
  void run();
  void look();
  [[nodiscard]] Status ask(ceph::PoolConnection& connection, Seen& next);
  [[nodiscard]] Status ask_pools(ceph::PoolConnection& connection, Seen& next);
  [[nodiscard]] async::Task<Status> count_gateways(uint64_t& gateways);
  Core& core_;
  const std::string volume_pool_;
  std::thread thread_;
  mutable Mutex mutex_;
  std::condition_variable stopped_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  Seen seen_ GUARDED_BY(mutex_);
};

}  // namespace strata::cluster
