// EC2 calls that describe and register instances: hosts, registered machines and launched ones.
#include <fmt/format.h>
#include <sys/sysinfo.h>

#include <algorithm>
#include <map>
#include <set>
#include <thread>

#include "blockdev/api/ec2/ec2_filters.h"
#include "blockdev/api/ec2/ec2_instances.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/ec2/ec2_zones.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_hosts.h"
#include "blockdev/api/resources/cloud_instances.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kHostType = "strata.host";
// The type of a registered machine, whose hardware is unknown.
constexpr std::string_view kMachineType = "strata.machine";
constexpr uint64_t kAttachmentsMax = 128;

struct HostInfo {
  std::string architecture;
  uint64_t memory_mib = 0;
};

HostInfo host_info(const CloudDeps& deps) {
  HostInfo out{.architecture = this_host(deps).architecture};
  struct sysinfo info{};
  if (sysinfo(&info) == 0) out.memory_mib = info.totalram * info.mem_unit / kMiB;
  return out;
}

struct ShownState {
  uint64_t code;
  std::string_view name;
};
constexpr ShownState kPendingState{0, "pending"};
constexpr ShownState kRunningState{16, "running"};
constexpr ShownState kShuttingDownState{32, "shutting-down"};
constexpr ShownState kTerminatedState{48, "terminated"};
constexpr ShownState kStoppingState{64, "stopping"};
constexpr ShownState kStoppedState{80, "stopped"};

ShownState shown_state(const Ec2Call& call, const CloudInstance& instance) {
  const bool passing = instance.launch && call.deps().in_transition(instance.launch->changed_ms);
  switch (instance.state()) {
    case exports::InstanceState::kPending:
      return kPendingState;
    case exports::InstanceState::kStopped:
      return passing ? kStoppingState : kStoppedState;
    case exports::InstanceState::kShuttingDown:
      return kShuttingDownState;
    case exports::InstanceState::kTerminated:
      return passing ? kShuttingDownState : kTerminatedState;
    case exports::InstanceState::kRunning:
      break;
  }
  return passing ? kPendingState : kRunningState;
}

// An instance and what is attached to it.
struct ShownInstance {
  CloudInstance instance;
  std::string reservation = {};
  std::string type = {};
  std::string architecture = {};  // empty: not known
  std::vector<CloudVolume> volumes = {};
};

// The instances with these ids, or all instances in the region if `ids` is empty.
Result<std::vector<ShownInstance>> shown_instances(const Ec2Call& call,
                                                   const std::vector<std::string>& ids) {
  TRY_ASSIGN(const auto all, call.instances_in_region(ids));
  TRY_ASSIGN(const auto attached,
             call.volumes.attached_to(call.account(), ids.size() == 1 ? ids.front() : ""));
  std::map<std::string, std::vector<CloudVolume>> volumes;  // by instance
  for (const CloudVolume& one : attached) volumes[one.attachment->instance].push_back(one);
  std::vector<ShownInstance> out;
  for (const CloudInstance& instance : all) {
    ShownInstance one{instance, "r" + instance.id.substr(1), std::string(kMachineType)};
    if (instance.is_host) {
      one.type = kHostType;
      one.architecture = instance.architecture;
    } else if (instance.launch) {
      one.reservation = instance.launch->reservation;
      one.type = instance.launch->type;
      one.architecture = instance.launch->architecture;
    }
    one.volumes = std::move(volumes[instance.id]);
    // Root volume first: clients assume that order.
    std::ranges::sort(one.volumes, {}, [&](const CloudVolume& volume) {
      return std::pair(!instance.starts_from(volume.device()), volume.device());
    });
    out.push_back(std::move(one));
  }
  return out;
}

// Registered machines are not monitored.
std::string_view instance_health(const Ec2Call& call, const CloudInstance& instance) {
  const bool runs = shown_state(call, instance).code == kRunningState.code;
  return runs && (instance.is_host || instance.launch) ? "ok" : "not-applicable";
}

FilterAttributes instance_attributes(const Ec2Call& call, const ShownInstance& one) {
  const CloudInstance& instance = one.instance;
  const ShownState state = shown_state(call, instance);
  const std::string zone = call.zone_of(instance.zone());
  FilterAttributes out{
      .values = {{"architecture", one.architecture},
                 {"availability-zone", zone},
                 {"availability-zone-id", zone_id(zone)},
                 {"instance-id", instance.id},
                 {"instance-state-code", std::to_string(state.code)},
                 {"instance-state-name", std::string(state.name)},
                 {"instance-type", one.type},
                 {"launch-index", std::to_string(instance.launch ? instance.launch->index : 0)},
                 {"operator.managed", "false"},
                 {"owner-id", call.account()},
                 {"private-dns-name", instance.name},
                 {"private-ip-address", instance.address},
                 {"reservation-id", one.reservation},
                 {"root-device-type", instance.launch ? "ebs" : "instance-store"},
                 {"tenancy", "default"}},
      .tags = &instance.tags};
  out.add_time("launch-time", instance.registered_ms);
  for (const char* const check : {"instance-status.status", "system-status.status"}) {
    out.add(check, instance_health(call, instance));
  }
  if (instance_health(call, instance) == "ok") {
    out.add("instance-status.reachability", "passed");
    out.add("system-status.reachability", "passed");
  }
  if (const auto& launch = instance.launch) {
    out.add("client-token", launch->token);
    out.add("image-id", launch->image);
    if (!launch->key_name.empty()) out.add("key-name", launch->key_name);
    out.add("monitoring-state", "disabled");
    out.add("root-device-name", launch->root_device);
    if (!launch->subnet.empty()) out.add("subnet-id", launch->subnet);
    out.add("virtualization-type", "hvm");
  }
  for (const CloudVolume& volume : one.volumes) {
    out.add_time("block-device-mapping.attach-time", volume.attachment->since_ms);
    out.add_flag("block-device-mapping.delete-on-termination",
                 volume.attachment->ends_with_instance);
    out.add("block-device-mapping.device-name", volume.device());
    out.add("block-device-mapping.status", codec::json_name(volume.attachment->state));
    out.add("block-device-mapping.volume-id", volume.id);
  }
  return out;
}

// The keys by which lists of instances ascend.
using InstanceOrder = std::string (*)(const ShownInstance& one);

std::string by_instance_id(const ShownInstance& one) {
  return one.instance.id;
}

std::string by_reservation(const ShownInstance& one) {
  return fmt::format("{} {:04}", one.reservation,
                     one.instance.launch ? one.instance.launch->index : 0);
}

struct InstancePage {
  std::vector<ShownInstance> instances;
  std::string next;
};

// The instances that the call selects; an error if it names one that does not exist.
Result<InstancePage> wanted_instances(const Ec2Call& call, std::string_view known_filters,
                                      bool running_only, InstanceOrder order) {
  TRY_ASSIGN(auto found, shown_instances(call, call.list("InstanceId")));
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, known_filters));
  std::erase_if(found, [&](const ShownInstance& one) {
    return (running_only && shown_state(call, one.instance).code != kRunningState.code) ||
           !filters.matches_all(instance_attributes(call, one));
  });
  std::ranges::sort(found, {}, order);
  std::vector<std::string> ids;
  ids.reserve(found.size());
  for (const ShownInstance& one : found) ids.push_back(order(one));
  TRY_ASSIGN(const Ec2Page page, page_of_list(call, ids));
  InstancePage out{{}, page.next};
  for (size_t i = page.begin; i < page.end; ++i) out.instances.push_back(std::move(found[i]));
  return out;
}

void write_devices(const Ec2Call& call, const std::vector<CloudVolume>& volumes) {
  call.xml.open("blockDeviceMapping");
  for (const CloudVolume& one : volumes) {
    call.xml.open("item").element("deviceName", one.device()).open("ebs");
    call.xml.element("volumeId", one.id);
    call.xml.element("status", codec::json_name(one.attachment->state));
    call.xml.element("attachTime", ec2_time(one.attachment->since_ms));
    call.xml.element("deleteOnTermination", one.attachment->ends_with_instance).close().close();
  }
  call.xml.close();
}

void write_instance(const Ec2Call& call, const ShownInstance& one) {
  codec::XmlWriter& xml = call.xml;
  const CloudInstance& instance = one.instance;
  const auto& launch = instance.launch;
  xml.open("item").element("instanceId", instance.id);
  write_instance_state(call, "instanceState", instance);
  xml.element("privateDnsName", instance.name);
  xml.element("amiLaunchIndex", launch ? launch->index : 0);
  if (!instance.address.empty()) xml.element("privateIpAddress", instance.address);
  xml.element("instanceType", one.type).element("launchTime", ec2_time(instance.registered_ms));
  xml.open("placement");
  write_zone(call, instance.zone());
  xml.element("tenancy", "default").close();
  if (!one.architecture.empty()) xml.element("architecture", one.architecture);
  xml.element("rootDeviceType", launch ? "ebs" : "instance-store");
  if (launch) {
    xml.element("imageId", launch->image).element("rootDeviceName", launch->root_device);
    xml.element("clientToken", launch->token).element("virtualizationType", "hvm");
    if (!launch->key_name.empty()) xml.element("keyName", launch->key_name);
    if (!launch->subnet.empty()) xml.element("subnetId", launch->subnet);
    xml.open("monitoring").element("state", "disabled").close();
    xml.open("groupSet").close().open("networkInterfaceSet").close();
  }
  write_devices(call, one.volumes);
  write_tags(xml, instance.tags);
  xml.close();
}

// The instances of one reservation, by their index.
void write_reservation(const Ec2Call& call, const std::string& id,
                       const std::vector<ShownInstance>& among) {
  std::vector<const ShownInstance*> own;
  for (const ShownInstance& one : among) {
    if (one.reservation == id) own.push_back(&one);
  }
  std::ranges::sort(own, {}, [](const ShownInstance* one) {
    return one->instance.launch ? one->instance.launch->index : 0;
  });
  call.xml.element("reservationId", id).element("ownerId", call.account());
  call.xml.open("groupSet").close().open("instancesSet");
  for (const ShownInstance* one : own) write_instance(call, *one);
  call.xml.close();
}

void write_instance_type(codec::XmlWriter& xml, std::string_view type, const HostInfo& host) {
  xml.open("item").element("instanceType", type).element("currentGeneration", true);
  if (type == kHostType) {
    xml.element("bareMetal", true).open("processorInfo").open("supportedArchitectures");
    xml.element("item", host.architecture).close().close().open("vCpuInfo");
    xml.element("defaultVCpus", uint64_t{std::thread::hardware_concurrency()}).close();
    xml.open("memoryInfo").element("sizeInMiB", host.memory_mib).close();
  }
  xml.element("instanceStorageSupported", false);
  xml.open("ebsInfo").element("ebsOptimizedSupport", "unsupported");
  xml.element("encryptionSupport", "unsupported").element("nvmeSupport", "supported");
  xml.element("maximumEbsAttachments", kAttachmentsMax).close().close();
}

FilterAttributes type_attributes(std::string_view type, const HostInfo& host) {
  FilterAttributes out{
      .values = {{"current-generation", "true"},
                 {"ebs-info.ebs-optimized-support", "unsupported"},
                 {"ebs-info.encryption-support", "unsupported"},
                 {"ebs-info.maximum-ebs-attachments", std::to_string(kAttachmentsMax)},
                 {"ebs-info.nvme-support", "supported"},
                 {"instance-storage-supported", "false"},
                 {"instance-type", std::string(type)}}};
  if (type != kHostType) return out;
  out.add_flag("bare-metal", true);
  out.add("memory-info.size-in-mib", std::to_string(host.memory_mib));
  out.add("processor-info.supported-architecture", host.architecture);
  out.add("vcpu-info.default-vcpus", std::to_string(std::thread::hardware_concurrency()));
  return out;
}

}  // namespace

void write_instance_state(const Ec2Call& call, const char* element, const CloudInstance& instance) {
  const ShownState state = shown_state(call, instance);
  call.xml.open(element).element("code", state.code).element("name", state.name).close();
}

Status write_launched(const Ec2Call& call, const std::vector<std::string>& ids) {
  TRY_ASSIGN(const auto shown, shown_instances(call, ids));
  write_reservation(call, shown.front().reservation, shown);
  return {};
}

Status describe_instances(Ec2Call& call) {
  TRY_ASSIGN(const InstancePage page,
             wanted_instances(call, kInstanceFilters, false, by_reservation));
  std::set<std::string> written;
  call.xml.open("reservationSet");
  for (const ShownInstance& one : page.instances) {
    if (!written.insert(one.reservation).second) continue;
    call.xml.open("item");
    write_reservation(call, one.reservation, page.instances);
    call.xml.close();
  }
  call.xml.close();
  write_next_token(call.xml, page.next);
  return {};
}

Status describe_instance_status(Ec2Call& call) {
  TRY_ASSIGN(const bool all, call.flag("IncludeAllInstances"));
  std::string filters(kInstanceStatusFilters);
  if (!call.strict) filters.append(" ").append(kInstanceFilters);
  TRY_ASSIGN(const InstancePage page, wanted_instances(call, filters, !all, by_instance_id));
  codec::XmlWriter& xml = call.xml;
  xml.open("instanceStatusSet");
  for (const ShownInstance& one : page.instances) {
    const std::string_view status = instance_health(call, one.instance);
    xml.open("item").element("instanceId", one.instance.id);
    write_zone(call, one.instance.zone());
    write_instance_state(call, "instanceState", one.instance);
    for (const char* const check : {"systemStatus", "instanceStatus"}) {
      xml.open(check).element("status", status);
      if (status == "ok") {
        xml.open("details").open("item").element("name", "reachability");
        xml.element("status", "passed").close().close();
      }
      xml.close();
    }
    xml.close();
  }
  xml.close();
  write_next_token(xml, page.next);
  return {};
}

Status describe_instance_attribute(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("InstanceId"));
  TRY_ASSIGN(const std::string attribute, call.need("Attribute"));
  TRY_ASSIGN(const auto found, shown_instances(call, {id}));
  const ShownInstance& one = found.front();
  const exports::Launch launch = one.instance.launch.value_or(exports::Launch());
  call.xml.element("instanceId", id);
  if (attribute == "blockDeviceMapping") {
    write_devices(call, one.volumes);
  } else if (attribute == "disableApiStop" || attribute == "disableApiTermination") {
    const bool on = attribute == "disableApiStop" ? launch.no_stop : launch.no_termination;
    call.xml.open(attribute).element("value", on).close();
  } else if (attribute == "instanceType" || attribute == "rootDeviceName") {
    const std::string& value = attribute == "instanceType" ? one.type : launch.root_device;
    call.xml.open(attribute).element("value", value).close();
  } else {
    return cloud::error(cloud::kUnsupported,
                        "Instances here have no attribute " + attribute.substr(0, 64) + ".");
  }
  return {};
}

Status register_instance_call(Ec2Call& call) {
  TRY_ASSIGN(const std::string name, call.need("Name"));
  std::optional<std::string> address;
  if (const std::string* const given = call.find("PrivateIpAddress")) address = *given;
  TRY_ASSIGN(const CloudInstance made,
             register_instance(call.deps(), call.account(), name, address));
  call.xml.element("instanceId", made.id);
  return {};
}

Status deregister_instance_call(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("InstanceId"));
  return acknowledge(call, deregister_instance(call.deps(), call.account(), id));
}

Status describe_instance_types(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kInstanceTypeFilters));
  const std::vector<std::string> wanted = call.list("InstanceType");
  for (const std::string& one : wanted) {
    if (one == kHostType || one == kMachineType) continue;
    return cloud::error("InvalidInstanceType",
                        "The following supplied instance types do not "
                        "exist: [" +
                            one.substr(0, 64) + "]");
  }
  const HostInfo host = host_info(call.deps());
  std::vector<std::string> types = {std::string(kHostType), std::string(kMachineType)};
  std::erase_if(types, [&](const std::string& type) {
    return (!wanted.empty() && !is_one_of(type, wanted)) ||
           !filters.matches_all(type_attributes(type, host));
  });
  const auto write = [&](const Ec2Call& to, const std::string& type) {
    write_instance_type(to.xml, type, host);
  };
  return write_page(call, "instanceTypeSet", types, std::identity(), write, kAnyPageSize);
}

}  // namespace strata::cloud
