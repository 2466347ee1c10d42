// VolumeMonitor: the periodic check, and the metrics for failed volumes.
#include "blockdev/export/registry/volume_monitor.h"

namespace strata::exports {
namespace {

constexpr std::chrono::seconds kExamineEvery{2};

}  // namespace

Result<std::unique_ptr<VolumeMonitor>> VolumeMonitor::start(volume::Catalog& catalog,
                                                            metrics::Registry& registry) {
  std::unique_ptr<VolumeMonitor> self(new VolumeMonitor(catalog, registry));
  registry.gauge("strata_volumes_failed", "Volumes that are impaired, failed or missing.", {},
                 [&catalog] { return static_cast<double>(catalog.unhealthy().size()); });
  self->publish();
  const auto check = [&catalog, monitor = self.get()] {
    catalog.examine();
    monitor->publish();
  };
  TRY(self->checks_.every(kExamineEvery, check));
  return self;
}

void VolumeMonitor::publish() {
  std::set<std::string> failed;
  for (const volume::VolumeHealth& one : catalog_.unhealthy()) {
    failed.insert(one.name);
    registry_.gauge("strata_volume_failed", "1 while the volume is impaired, failed or missing.",
                    {{"volume", one.name}}, [this, name = one.name] {
                      const MutexLock lock(mutex_);
                      return failed_.contains(name) ? 1.0 : 0.0;
                    });
  }
  const MutexLock lock(mutex_);
  failed_ = std::move(failed);
}

}  // namespace strata::exports
