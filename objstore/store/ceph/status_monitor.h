// StatusMonitor: polls and caches Ceph's health and pool usage every few seconds, so that callers
// never wait for a Ceph monitor.
//
// The status lists the pools in use as its drives, with their space and whether they are full.
//
// Thread rule: start and stop by one thread; now() from any thread.
#pragma once

#include <string>

#include "common/base/mutex.h"
#include "common/runtime/worker/job_queue.h"
#include "objstore/store/ceph/core.h"

namespace strata::ceph_store {

class StatusMonitor {
 public:
  // volume_pool: is shown too; may be empty, or the store's.
  StatusMonitor(Core& core, std::string volume_pool)
      : core_(core), volume_pool_(std::move(volume_pool)) {}

  // Polls once, then periodically.
  [[nodiscard]] Status start();
  void stop() { polls_.stop(); }
  [[nodiscard]] store::StoreStatus now() const;

 private:
  struct Seen {
    store::StoreStatus status;
    size_t body_pool = 0;  // of status.drives: the one for large bodies; the index comes first
  };
  [[nodiscard]] bool has_space() const;
  void poll_cluster();
  [[nodiscard]] Status query_cluster(ceph::PoolConnection& connection, Seen& next);
  [[nodiscard]] Status query_pools(ceph::PoolConnection& connection, Seen& next);
  [[nodiscard]] async::Task<Status> count_peers(uint64_t& servers);
  Core& core_;
  const std::string volume_pool_;
  mutable Mutex mutex_;
  Seen seen_ GUARDED_BY(mutex_);
  worker::JobQueue polls_{"cluster-status"};
};

}  // namespace strata::ceph_store
