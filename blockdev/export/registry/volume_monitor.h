// VolumeMonitor: checks the volumes every two seconds, so that the log, health and metrics report a
// failed volume even while it is unused.
//
// Thread rule: made and destroyed by one thread.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "blockdev/volume/catalog.h"
#include "common/base/metrics/metrics.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/job_queue.h"

namespace strata::exports {

class VolumeMonitor {
 public:
  // Both outlive this, and the registry is not rendered after this is gone.
  [[nodiscard]] static Result<std::unique_ptr<VolumeMonitor>> start(volume::Catalog& catalog,
                                                                    metrics::Registry& registry);

 private:
  VolumeMonitor(volume::Catalog& catalog, metrics::Registry& registry)
      : catalog_(catalog), registry_(registry) {}
  void publish();

  volume::Catalog& catalog_;
  metrics::Registry& registry_;
  Mutex mutex_;
  std::set<std::string> failed_ GUARDED_BY(mutex_);
  worker::JobQueue checks_{"volume checks"};
};

}  // namespace strata::exports
