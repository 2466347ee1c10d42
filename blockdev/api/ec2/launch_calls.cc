// EC2 calls that run, stop, start, terminate and modify instances, which are only records.
#include <algorithm>

#include "blockdev/api/ec2/ec2_instances.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/resources/cloud_errors.h"

namespace strata::cloud {
namespace {

constexpr size_t kInstanceTypeMax = 255;

// All instances are checked before any is changed.
Status change_states(const Ec2Call& call, exports::InstanceState wanted) {
  const std::vector<std::string> ids = call.list("InstanceId");
  if (ids.empty()) return cloud::error(cloud::kCombination, "No instances specified");
  std::vector<CloudInstance> before;
  for (const std::string& id : ids) {
    TRY_ASSIGN(CloudInstance found, find_instance(call.deps(), call.account(), id));
    TRY(CloudLaunches::check_change(found, wanted));
    before.push_back(std::move(found));
  }
  call.xml.open("instancesSet");
  for (const CloudInstance& one : before) {
    TRY(call.launches.change_state(call.account(), one.id, wanted));
    TRY_ASSIGN(const CloudInstance now, find_instance(call.deps(), call.account(), one.id));
    call.xml.open("item").element("instanceId", one.id);
    write_instance_state(call, "currentState", now);
    write_instance_state(call, "previousState", one);
    call.xml.close();
  }
  call.xml.close();
  return {};
}

// Which volumes are deleted with the instance.
Status change_mappings(const Ec2Call& call, const CloudInstance& instance) {
  TRY(call.check_members("BlockDeviceMapping", "DeviceName Ebs.DeleteOnTermination Ebs.VolumeId"));
  TRY_ASSIGN(const auto volumes, call.volumes.attached_to(call.account(), instance.id));
  std::vector<exports::Reservation> changed;
  for (size_t i = 1; i <= kEc2ListMax; ++i) {
    const std::string item = "BlockDeviceMapping." + std::to_string(i);
    const std::string device = call.text(item + ".DeviceName");
    const std::string id = call.text(item + ".Ebs.VolumeId");
    if (i > 1 && device.empty() && id.empty()) break;
    const auto found = std::ranges::find_if(volumes, [&](const CloudVolume& one) {
      return one.device() == device && (id.empty() || id == one.id);
    });
    if (found == volumes.end()) {
      return cloud::error("InvalidInstanceAttributeValue",
                          "No device is currently mapped at " + device.substr(0, 64));
    }
    if (call.find(item + ".Ebs.DeleteOnTermination") == nullptr) continue;
    TRY_ASSIGN(const bool ends, call.flag(item + ".Ebs.DeleteOnTermination"));
    if (ends == found->attachment->ends_with_instance) continue;
    if (!instance.launch) {
      return cloud::error(cloud::kUnsupported,
                          "Only an instance of RunInstances is ever terminated.");
    }
    changed.push_back({found->info.id, instance.id, device, found->attachment->since_ms, ends});
  }
  for (const exports::Reservation& one : changed) TRY(call.deps().instances.amend(one));
  return {};
}

// The name of the parameter with the attribute's new value, in either call syntax; empty if none.
std::string value_parameter(const Ec2Call& call, const std::string& name,
                            std::string_view attribute) {
  if (call.find(name + ".Value") != nullptr) return name + ".Value";
  return call.text("Attribute") == attribute && call.find("Value") != nullptr ? "Value" : "";
}

}  // namespace

Status run_instances(Ec2Call& call) {
  TRY_ASSIGN(const LaunchSpec spec, launch_spec(call));
  TRY_ASSIGN(const auto ids, call.launches.launch(call.account(), spec));
  return write_launched(call, ids);
}

Status start_instances(Ec2Call& call) {
  return change_states(call, exports::InstanceState::kRunning);
}

Status stop_instances(Ec2Call& call) {
  TRY_ASSIGN(const bool hibernate, call.flag("Hibernate"));
  if (hibernate) {
    return cloud::error("UnsupportedHibernationConfiguration",
                        "No machine runs that could hibernate.");
  }
  return change_states(call, exports::InstanceState::kStopped);
}

Status terminate_instances(Ec2Call& call) {
  return change_states(call, exports::InstanceState::kTerminated);
}

Status modify_instance_attribute(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("InstanceId"));
  TRY_ASSIGN(const CloudInstance instance, find_instance(call.deps(), call.account(), id));
  const std::string termination =
      value_parameter(call, "DisableApiTermination", "disableApiTermination");
  const std::string stop = value_parameter(call, "DisableApiStop", "disableApiStop");
  const std::string type = value_parameter(call, "InstanceType", "instanceType");
  const bool mappings = call.find("BlockDeviceMapping.1.DeviceName") != nullptr;
  const int named =
      int{mappings} + int{!termination.empty()} + int{!stop.empty()} + int{!type.empty()};
  if (named > 1) return cloud::error(cloud::kCombination, "One call changes one attribute.");
  if (named == 0 || (!mappings && !instance.launch)) {
    return cloud::error(
        cloud::kUnsupported,
        "Only blockDeviceMapping can be changed, and of an instance of RunInstances "
        "also disableApiStop, disableApiTermination and instanceType.");
  }
  call.xml.element("return", true);
  if (call.find("Value") != nullptr && termination + stop + type != "Value") {
    call.note_ignored("Value");
  }
  if (mappings) return change_mappings(call, instance);
  return call.deps().instances.change(id, [&](exports::Instance& one) -> Status {
    if (type.empty()) {
      bool& protection = stop.empty() ? one.launch->no_termination : one.launch->no_stop;
      TRY_ASSIGN(protection, call.flag(stop.empty() ? termination : stop));
      return {};
    }
    if (one.launch->state != exports::InstanceState::kStopped) {
      return cloud::error(cloud::kInstanceState,
                          "The instance '" + id + "' is not in the 'stopped' state.");
    }
    TRY_ASSIGN(one.launch->type, call.need(type));
    if (one.launch->type.size() <= kInstanceTypeMax) return {};
    return cloud::error(cloud::kValue, "The instance type is too long.");
  });
}

}  // namespace strata::cloud
