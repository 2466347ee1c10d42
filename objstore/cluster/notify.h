// notify: tells all watchers of an object something, and brings back what they answer.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "common/async/task.h"
#include "common/ceph/cluster.h"
#include "common/ceph/silences.h"
#include "objstore/cluster/replies.h"

namespace strata::cluster {

struct NotifyPatience {
  std::chrono::milliseconds watchers{ceph::Silences::kQuestionMax};  // Ceph counts whole seconds
  std::chrono::milliseconds cluster{50'000};
};

// Waits for watchers that live and do not answer, but not for ever: they are among the silent then.
// kBusy: the cluster itself does not answer.
[[nodiscard]] async::Task<Result<Replies>> notify(std::shared_ptr<ceph::PoolConnection> connection,
                                                  std::string object, std::string message,
                                                  NotifyPatience patience = {});

}  // namespace strata::cluster
