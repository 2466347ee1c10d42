// CloudLaunches: instances that clients launch, stop and terminate. Each is only a record that
// volumes can be attached to: no machine runs.
//
// Error reasons are EC2's codes. Thread rule: from any thread that may block.
#pragma once

#include <string>
#include <vector>

#include "blockdev/api/resources/cloud_instances.h"
#include "blockdev/api/resources/cloud_volumes.h"

namespace strata::cloud {

// A volume that is made with each instance.
struct LaunchDisk {
  std::string device;
  CloudVolumeSpec volume = {};
  bool ends_with_instance = true;
};

struct LaunchSpec {
  exports::Launch launch;  // without its reservation, index and state
  uint64_t count = 1;
  std::string address;
  CloudTags tags;
  std::vector<LaunchDisk> disks;
};

class CloudLaunches {
 public:
  // Both outlive this.
  CloudLaunches(const CloudDeps& deps, CloudVolumes& volumes) : deps_(deps), volumes_(volumes) {}

  // The ids of the instances, which run when this returns. The same token gives the same ones, and
  // finishes a launch that a crash interrupted. A failure leaves no instance and no volume.
  [[nodiscard]] Result<std::vector<std::string>> launch(const std::string& account,
                                                        LaunchSpec spec);
  // Whether the instance may be brought to that state: running, stopped or terminated.
  [[nodiscard]] static Status check_change(const CloudInstance& instance,
                                           exports::InstanceState wanted);
  // Terminating detaches all volumes, closes their connections, and deletes those marked for
  // deletion on termination.
  [[nodiscard]] Status change_state(const std::string& account, const std::string& id,
                                    exports::InstanceState wanted);
  // Terminates the instances that a server left half launched or half terminated when it died.
  void finish_abandoned();

 private:
  [[nodiscard]] Result<std::vector<exports::Instance>> find_or_add(const std::string& account,
                                                                   const LaunchSpec& spec);
  // made: receives the ids of the new volumes.
  [[nodiscard]] Status create_disks(const exports::Instance& instance, const LaunchSpec& spec,
                                    std::vector<std::string>& made);
  // Under the instance's lock.
  [[nodiscard]] Status terminate(const std::string& account, const std::string& id);
  [[nodiscard]] Status set_state(const std::string& id, exports::InstanceState state);

  const CloudDeps& deps_;
  CloudVolumes& volumes_;
};

}  // namespace strata::cloud
