// OpenVolumes: maps the id of each open volume to its TrackedDevice, which other layers hide from a
// lease holder.
//
// Thread rule: from any thread. What find gives is valid while the caller holds the volume.
#pragma once

#include <map>
#include <string>

#include "blockdev/volume/snapshot/tracked_device.h"
#include "common/base/mutex.h"

namespace strata::snapshot {

class OpenVolumes {
 public:
  void add(const std::string& volume_id, TrackedDevice& device) {
    const MutexLock lock(mutex_);
    devices_[volume_id] = &device;
  }
  void remove(const std::string& volume_id) {
    const MutexLock lock(mutex_);
    devices_.erase(volume_id);
  }
  // Nullptr if it is not open.
  [[nodiscard]] TrackedDevice* find(const std::string& volume_id) const {
    const MutexLock lock(mutex_);
    const auto found = devices_.find(volume_id);
    return found == devices_.end() ? nullptr : found->second;
  }

 private:
  mutable Mutex mutex_;
  std::map<std::string, TrackedDevice*> devices_ GUARDED_BY(mutex_);
};

}  // namespace strata::snapshot
