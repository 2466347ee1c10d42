// RADOS notify as a coroutine: sends a message to an object's watchers and collects their replies.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "common/net/ceph/cluster.h"
#include "common/net/ceph/failure_detector.h"
#include "common/runtime/async/task.h"
#include "objstore/store/ceph/notify_replies.h"

namespace strata::ceph_store {

struct NotifyTimeouts {
  std::chrono::milliseconds watchers{
      ceph::FailureDetector::kProbeTimeout};  // Ceph counts whole seconds
  std::chrono::milliseconds cluster{50'000};
};

// Watchers that time out are listed in Replies::silent. kBusy if the cluster itself does not
// respond.
[[nodiscard]] async::Task<Result<Replies>> notify(std::shared_ptr<ceph::PoolConnection> connection,
                                                  std::string object, std::string message,
                                                  NotifyTimeouts timeouts = {});

}  // namespace strata::ceph_store
