// Marks slow drives, orders drives for reading, and clears the mark after successful probes.
#include "objstore/store/local/suspects.h"

#include <algorithm>
#include <utility>

namespace strata::store::local {

bool Suspects::record_slow_read(size_t instance) {
  const MutexLock lock(mutex_);
  Suspect& suspect = suspects_[instance];
  const bool fresh = count_.exchange(suspects_.size()) < suspects_.size();
  suspect.last_wait = now();
  suspect.probes_in_time = 0;
  return fresh;
}

bool Suspects::is_suspect(size_t instance) const {
  if (count_.load() == 0) return false;
  const MutexLock lock(mutex_);
  return suspects_.contains(instance);
}

void Suspects::order(std::vector<size_t>& instances) const {
  const auto comes_last = [this](size_t instance) {
    return is_suspect(instance) || reading_[instance].load() >= kReadsPerDriveMax;
  };
  if (std::ranges::any_of(instances, comes_last))
    std::ranges::stable_sort(instances, {}, comes_last);
}

std::vector<size_t> Suspects::begin_probes() {
  std::vector<size_t> instances;
  if (count_.load() == 0) return instances;
  const MutexLock lock(mutex_);
  for (auto& [instance, suspect] : suspects_) {
    if (std::exchange(suspect.probing, true)) continue;
    instances.push_back(instance);
  }
  return instances;
}

bool Suspects::probe_ended(size_t instance, bool in_time) {
  const MutexLock lock(mutex_);
  const auto found = suspects_.find(instance);
  if (found == suspects_.end()) return false;
  Suspect& suspect = found->second;
  suspect.probing = false;
  suspect.probes_in_time = in_time ? suspect.probes_in_time + 1 : 0;
  if (!in_time) suspect.last_wait = now();
  if (suspect.probes_in_time < kProbesInTime || now() - suspect.last_wait < kSuspectPeriod) {
    return false;
  }
  suspects_.erase(found);
  count_ = suspects_.size();
  return true;
}

void Suspects::forget(size_t instance) {
  const MutexLock lock(mutex_);
  suspects_.erase(instance);
  count_ = suspects_.size();
}

}  // namespace strata::store::local
