// VolumeMonitor: the polling thread, and the metrics for failed volumes.
#include "blockdev/export/registry/volume_monitor.h"

#include <pthread.h>

#include "common/base/thread.h"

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
  TRY_ASSIGN(self->thread_,
             start_thread("watching the volumes", [watch = self.get()] { watch->work(); }));
  return self;
}

VolumeMonitor::~VolumeMonitor() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void VolumeMonitor::work() {
  pthread_setname_np(pthread_self(), "volumes");
  UniqueLock lock(mutex_);
  while (!changed_.wait_for(lock, kExamineEvery, [this]() REQUIRES(mutex_) { return stopping_; })) {
    lock.unlock();
    catalog_.examine();
    publish();
    lock.lock();
  }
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
