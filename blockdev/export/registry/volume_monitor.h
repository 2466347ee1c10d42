// VolumeMonitor: checks the volumes every two seconds, so that the log, health and metrics report a
// failed volume even while it is unused.
//
// Thread rule: made and destroyed by one thread.
#pragma once

#include <condition_variable>
#include <memory>
#include <set>
#include <string>
#include <thread>

#include "blockdev/volume/catalog.h"
#include "common/base/metrics/metrics.h"
#include "common/base/mutex.h"

namespace strata::exports {

class VolumeMonitor {
 public:
  // Both outlive this, and the registry is not rendered after this is gone.
  [[nodiscard]] static Result<std::unique_ptr<VolumeMonitor>> start(volume::Catalog& catalog,
                                                                    metrics::Registry& registry);
  ~VolumeMonitor();
  VolumeMonitor(const VolumeMonitor&) = delete;
  VolumeMonitor& operator=(const VolumeMonitor&) = delete;

 private:
  VolumeMonitor(volume::Catalog& catalog, metrics::Registry& registry)
      : catalog_(catalog), registry_(registry) {}
  void work();
  void publish();

  volume::Catalog& catalog_;
  metrics::Registry& registry_;
  Mutex mutex_;
  std::condition_variable changed_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::set<std::string> failed_ GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace strata::exports
