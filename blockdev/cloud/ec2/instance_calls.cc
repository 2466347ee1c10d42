// Instances: this host, and machines that registered.
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <algorithm>
#include <thread>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/disks/cloud_instances.h"
#include "blockdev/cloud/ec2/ec2_answers.h"
#include "blockdev/cloud/ec2/ec2_filters.h"
#include "blockdev/cloud/ec2/ec2_operations.h"
#include "blockdev/cloud/ec2/ec2_places.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kInstanceFilters[] = {"availability-zone",
                                                 "block-device-mapping.device-name",
                                                 "block-device-mapping.volume-id",
                                                 "instance-id",
                                                 "instance-state-code",
                                                 "instance-state-name",
                                                 "instance-type",
                                                 "private-dns-name",
                                                 "private-ip-address"};
constexpr std::string_view kHostType = "strata.host";
// One that registered: of its hardware nothing is known.
constexpr std::string_view kMachineType = "strata.machine";
constexpr uint64_t kRunningCode = 16;
constexpr uint64_t kAttachmentsMax = 128;

struct HostFacts {
  std::string name;
  std::string architecture;
  int64_t up_ms = 0;
  uint64_t memory_mib = 0;
};

HostFacts host_facts() {
  HostFacts out;
  utsname names{};
  if (uname(&names) == 0) {
    out.name = names.nodename;
    out.architecture = names.machine == std::string_view("aarch64") ? "arm64" : names.machine;
  }
  struct sysinfo info{};
  if (sysinfo(&info) == 0) {
    out.up_ms = int64_t{info.uptime} * 1000;
    out.memory_mib = info.totalram * info.mem_unit / kMiB;
  }
  return out;
}

// An instance and what is attached to it.
struct ShownInstance {
  CloudInstance instance;
  std::string name;  // that it is known by in the network
  CloudTags tags;
  std::vector<CloudVolume> volumes;
};

Ec2Facts instance_facts(const Ec2Call& call, const ShownInstance& one) {
  Ec2Facts out{
      .values = {{"availability-zone", call.zone()},
                 {"instance-id", one.instance.id},
                 {"instance-state-code", std::to_string(kRunningCode)},
                 {"instance-state-name", "running"},
                 {"instance-type", std::string(one.instance.is_host ? kHostType : kMachineType)},
                 {"private-dns-name", one.name},
                 {"private-ip-address", one.instance.address}},
      .tags = &one.tags};
  for (const CloudVolume& volume : one.volumes) {
    out.values.emplace_back("block-device-mapping.device-name", volume.device());
    out.values.emplace_back("block-device-mapping.volume-id", volume.id);
  }
  return out;
}

struct InstancePage {
  std::vector<ShownInstance> instances;
  std::string next;
};

// Those that the call asks for; an error if it names one that is not there.
Result<InstancePage> wanted_instances(const Ec2Call& call, const HostFacts& host) {
  const std::vector<std::string> wanted = call.list("InstanceId");
  for (const std::string& id : wanted) TRY(find_instance(call.ground(), call.account(), id));
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kInstanceFilters));
  TRY_ASSIGN(const auto volumes, call.volumes.list(call.account()));
  std::vector<ShownInstance> found;
  std::vector<std::string> ids;
  for (CloudInstance& instance : cloud_instances(call.ground(), call.account())) {
    if (!wanted.empty() && std::ranges::find(wanted, instance.id) == wanted.end()) continue;
    ShownInstance one{std::move(instance), {}, {}, {}};
    one.name = one.instance.is_host ? host.name : one.instance.name;
    if (!one.instance.is_host) one.tags["Name"] = one.name;
    for (const CloudVolume& volume : volumes) {
      const bool here = volume.attachment && volume.attachment->instance == one.instance.id;
      if (here) one.volumes.push_back(volume);
    }
    if (!filters.hold(instance_facts(call, one))) continue;
    ids.push_back(one.instance.id);
    found.push_back(std::move(one));
  }
  TRY_ASSIGN(const Ec2Page page, page_of_list(call, ids));
  InstancePage out{{}, page.next};
  for (size_t i = page.begin; i < page.end; ++i) out.instances.push_back(std::move(found[i]));
  return out;
}

void write_state(codec::XmlWriter& xml) {
  xml.open("instanceState").element("code", kRunningCode).element("name", "running").close();
}

void write_devices(const Ec2Call& call, const std::vector<CloudVolume>& volumes) {
  call.xml.open("blockDeviceMapping");
  for (const CloudVolume& one : volumes) {
    call.xml.open("item").element("deviceName", one.device()).open("ebs");
    call.xml.element("volumeId", one.id);
    call.xml.element("status", ec2_attachment_state(one.attachment->state));
    call.xml.element("attachTime", ec2_time(one.attachment->since_ms));
    call.xml.element("deleteOnTermination", false).close().close();
  }
  call.xml.close();
}

void write_instance(const Ec2Call& call, const ShownInstance& one, const HostFacts& host) {
  codec::XmlWriter& xml = call.xml;
  const CloudInstance& instance = one.instance;
  xml.open("item").element("reservationId", "r" + instance.id.substr(1));
  xml.element("ownerId", call.account()).open("groupSet").close();
  xml.open("instancesSet").open("item").element("instanceId", instance.id);
  write_state(xml);
  xml.element("privateDnsName", one.name).element("amiLaunchIndex", uint64_t{0});
  if (!instance.address.empty()) xml.element("privateIpAddress", instance.address);
  xml.element("instanceType", instance.is_host ? kHostType : kMachineType);
  xml.element("launchTime", ec2_time(instance.is_host ? call.ground().now_ms() - host.up_ms
                                                      : instance.registered_ms));
  xml.open("placement").element("availabilityZone", call.zone());
  xml.element("availabilityZoneId", zone_id(call.region())).element("tenancy", "default").close();
  if (instance.is_host) xml.element("architecture", host.architecture);
  xml.element("rootDeviceType", "instance-store");
  write_devices(call, one.volumes);
  write_tags(xml, one.tags);
  xml.close().close().close();
}

}  // namespace

Status describe_instances(Ec2Call& call) {
  const HostFacts host = host_facts();
  TRY_ASSIGN(const InstancePage page, wanted_instances(call, host));
  call.xml.open("reservationSet");
  for (const ShownInstance& one : page.instances) write_instance(call, one, host);
  call.xml.close();
  write_next_token(call.xml, page.next);
  return {};
}

Status describe_instance_status(Ec2Call& call) {
  TRY_ASSIGN(const InstancePage page, wanted_instances(call, host_facts()));
  codec::XmlWriter& xml = call.xml;
  xml.open("instanceStatusSet");
  for (const ShownInstance& one : page.instances) {
    // Nobody watches other machines.
    const std::string_view status = one.instance.is_host ? "ok" : "not-applicable";
    xml.open("item").element("instanceId", one.instance.id);
    xml.element("availabilityZone", call.zone());
    write_state(xml);
    xml.open("systemStatus").element("status", status).close();
    xml.open("instanceStatus").element("status", status).close().close();
  }
  xml.close();
  write_next_token(xml, page.next);
  return {};
}

Status register_instance_call(Ec2Call& call) {
  TRY_ASSIGN(const std::string name, call.need("Name"));
  std::optional<std::string> address;
  if (const std::string* const given = call.find("PrivateIpAddress")) address = *given;
  TRY_ASSIGN(const CloudInstance made,
             register_instance(call.ground(), call.account(), name, address));
  call.xml.element("instanceId", made.id);
  return {};
}

Status deregister_instance_call(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("InstanceId"));
  TRY(deregister_instance(call.ground(), call.account(), id));
  call.xml.element("return", true);
  return {};
}

Status describe_instance_types(Ec2Call& call) {
  const std::vector<std::string> wanted = call.list("InstanceType");
  for (const std::string& one : wanted) {
    if (one == kHostType || one == kMachineType) continue;
    return cloud::error("InvalidInstanceType",
                        "The following supplied instance types do not "
                        "exist: [" +
                            one.substr(0, 64) + "]");
  }
  const HostFacts host = host_facts();
  codec::XmlWriter& xml = call.xml;
  xml.open("instanceTypeSet");
  for (const std::string_view type : {kHostType, kMachineType}) {
    if (!wanted.empty() && std::ranges::find(wanted, type) == wanted.end()) continue;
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
  xml.close();
  return {};
}

}  // namespace strata::cloud
