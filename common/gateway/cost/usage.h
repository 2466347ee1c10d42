// Usage: totals of stored objects, volumes and snapshots, grouped the way the clouds bill them.
//
// Thread rule: by one thread at a time.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/gateway/cost/prices.h"

namespace strata::cost {

// Objects of one kind and class.
struct ObjectTotals {
  uint64_t objects = 0;
  uint64_t bytes = 0;
  ByCloud<double> padding_bytes{};  // added to reach the minimum billable size
};

struct VolumeUsage {
  std::string name;
  std::string type;  // its profile
  uint64_t size_bytes = 0;
  uint64_t iops = 0;  // provisioned; 0: what the type includes
  uint64_t bytes_per_second = 0;
};

class Usage {
 public:
  using TotalsByClass =
      std::map<std::pair<std::string, std::string>, ObjectTotals>;  // by kind and class

  // The prices outlive this.
  explicit Usage(const Prices& prices) : prices_(prices) {}

  // kind: "current", "old_versions" and the like. storage_class: empty for the standard one.
  void add_object(const std::string& bucket, std::string_view kind, std::string_view storage_class,
                  uint64_t bytes);
  void add_volume(VolumeUsage volume) { volumes_.push_back(std::move(volume)); }
  // bytes: the data that the snapshot does not share with its parent.
  void add_snapshot(uint64_t bytes);

  [[nodiscard]] const std::map<std::string, TotalsByClass>& buckets() const noexcept {
    return buckets_;
  }
  [[nodiscard]] const std::vector<VolumeUsage>& volumes() const noexcept { return volumes_; }
  [[nodiscard]] const ObjectTotals& snapshots() const noexcept { return snapshots_; }

 private:
  const Prices& prices_;
  std::map<std::string, TotalsByClass> buckets_;
  std::vector<VolumeUsage> volumes_;
  ObjectTotals snapshots_;
};

}  // namespace strata::cost
