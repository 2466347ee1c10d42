// Collects the ARNs, tags and condition keys of an EC2 call's resources for the policy check.
#include "blockdev/api/ec2/ec2_instances.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_zones.h"
#include "blockdev/api/resources/cloud_access.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "common/auth/access/owner.h"
#include "common/gateway/api.h"

namespace strata::cloud {
namespace {

struct Ec2Resource {
  std::string arn;
  CloudTags tags = {};
  bool is_new = false;
  bool encrypted = false;
  // Condition keys of this resource, which override the call's.
  decltype(ConditionKeys::values) values = {};
  std::optional<CloudTags> new_tags = {};  // absent: all tags of the call
};

Ec2Resource volume_resource(const Ec2Call& call, const std::string& id) {
  Ec2Resource out{.arn = cloud_arn(call.connection.region, call.account(), "volume", id)};
  const auto found = call.volumes.find(call.account(), id);
  if (found.ok()) {
    out.tags = found->metadata.tags;
    out.encrypted = found->info.data_key.has_value();
    out.values["ec2:availabilityzone"] = call.zone_of(found->metadata.zone);
  }
  return out;
}

Ec2Resource snapshot_resource(const Ec2Call& call, const std::string& id) {
  Ec2Resource out{.arn = cloud_arn(call.connection.region, call.account(), "snapshot", id)};
  const auto found = call.snapshots.find(call.account(), id);
  if (found.ok()) {
    out.tags = found->metadata.tags;
    out.encrypted = !found->key.empty();
  }
  return out;
}

Ec2Resource image_resource(const Ec2Call& call, const std::string& id) {
  Ec2Resource out{.arn = cloud_arn(call.connection.region, call.account(), "image", id)};
  const auto found = call.images.find(call.account(), id);
  if (found.ok()) out.tags = found->metadata.tags;
  return out;
}

Ec2Resource instance_resource(const Ec2Call& call, const std::string& id) {
  Ec2Resource out{.arn = cloud_arn(call.connection.region, call.account(), "instance", id)};
  const auto found = find_instance(call.deps(), call.account(), id);
  if (found.ok()) {
    out.tags = found->tags;
    out.values["ec2:availabilityzone"] = call.zone_of(found->zone());
  }
  return out;
}

// The resource as the call will create it: encrypted by its source, the account or the request.
Ec2Resource planned_resource(const Ec2Call& call, std::string_view kind, bool asked,
                             const std::string& snapshot) {
  const auto set = call.snapshots.encryption().defaults(call.account());
  const bool encrypted = asked || (set.ok() && set->encrypted) ||
                         (!snapshot.empty() && snapshot_resource(call, snapshot).encrypted);
  return {.arn = cloud_arn(call.connection.region, call.account(), kind, ""),
          .is_new = true,
          .encrypted = encrypted};
}

Ec2Resource new_resource(const Ec2Call& call, std::string_view kind) {
  const Result<bool> asked = call.flag("Encrypted");
  Ec2Resource out = planned_resource(call, kind, asked.ok() && *asked,
                                     call.text("SnapshotId") + call.text("SourceSnapshotId"));
  if (const std::string source = call.text("SourceVolumeId"); !source.empty()) {
    const Ec2Resource original = volume_resource(call, source);
    out.encrypted = out.encrypted || original.encrypted;
    out.values = original.values;
  }
  return out;
}

Result<std::vector<Ec2Resource>> launch_resources(const Ec2Call& call) {
  TRY_ASSIGN(const LaunchSpec spec, launch_spec(call));
  std::vector<Ec2Resource> out = {image_resource(call, spec.launch.image)};
  out.push_back({.arn = cloud_arn(call.connection.region, call.account(), "instance", ""),
                 .is_new = true,
                 .values = {{"ec2:availabilityzone", spec.launch.zone},
                            {"ec2:instancetype", spec.launch.type}},
                 .new_tags = spec.tags});
  for (const LaunchDisk& disk : spec.disks) {
    const CloudVolumeSpec& volume = disk.volume;
    Ec2Resource made = planned_resource(call, "volume", volume.encryption.encrypted.value_or(false),
                                        volume.snapshot);
    made.new_tags = volume.tags;
    made.values = {{"ec2:availabilityzone", volume.zone}, {"ec2:volumetype", volume.type.type}};
    if (volume.type.gib != 0) made.values["ec2:volumesize"] = std::to_string(volume.type.gib);
    if (volume.type.iops) made.values["ec2:volumeiops"] = std::to_string(*volume.type.iops);
    if (const auto& throughput = volume.type.throughput) {
      made.values["ec2:volumethroughput"] = std::to_string(*throughput);
    }
    out.push_back(std::move(made));
    if (!volume.snapshot.empty()) out.push_back(snapshot_resource(call, volume.snapshot));
  }
  return out;
}

Result<std::vector<Ec2Resource>> instance_volume_resources(const Ec2Call& call) {
  TRY_ASSIGN(const auto volumes, specified_volumes(call));
  std::vector<Ec2Resource> out;
  out.reserve(volumes.size());
  for (const CloudVolume& one : volumes) out.push_back(volume_resource(call, one.id));
  return out;
}

// As on AWS, the instance's volumes are not among them.
Result<std::vector<Ec2Resource>> instance_image_resources(const Ec2Call& call) {
  std::vector<Ec2Resource> out = {new_resource(call, "image")};
  TRY_ASSIGN(out.back().new_tags, call.new_tags("image", "snapshot"));
  TRY_ASSIGN(const CloudTags tags, call.new_tags("snapshot", "image"));
  TRY_ASSIGN(const std::string instance, call.need("InstanceId"));
  TRY_ASSIGN(const auto volumes, call.volumes.attached_to(call.account(), instance));
  for (const CloudVolume& one : volumes) {
    out.push_back(planned_resource(call, "snapshot", one.info.data_key.has_value(), ""));
    out.back().new_tags = tags;
  }
  return out;
}

Ec2Resource tagged_resource(const Ec2Call& call, const std::string& id) {
  if (id.starts_with(kSnapshotPrefix)) return snapshot_resource(call, id);
  if (id.starts_with(kImagePrefix)) return image_resource(call, id);
  if (id.starts_with(exports::kInstancePrefix)) return instance_resource(call, id);
  return volume_resource(call, id);
}

Result<std::vector<Ec2Resource>> resources_of(const Ec2Call& call, Ec2Target target) {
  std::vector<Ec2Resource> out;
  switch (target) {
    case Ec2Target::kNone:
      break;
    case Ec2Target::kEverything:
      return std::vector{Ec2Resource{.arn = "*"}};
    case Ec2Target::kVolume:
      return std::vector{
          volume_resource(call, call.text("VolumeId") + call.text("SourceVolumeId"))};
    case Ec2Target::kNewVolume:
      return std::vector{new_resource(call, "volume")};
    case Ec2Target::kNewSnapshot:
      return std::vector{new_resource(call, "snapshot")};
    case Ec2Target::kMappedSnapshots:
      for (const std::string& item : call.items("BlockDeviceMapping", ".DeviceName")) {
        const std::string id = call.text(item + ".Ebs.SnapshotId");
        if (!id.empty()) out.push_back(snapshot_resource(call, id));
      }
      break;
    case Ec2Target::kInstanceVolumes:
      return instance_volume_resources(call);
    case Ec2Target::kInstance:
      for (const char* const name : {"InstanceId", "InstanceSpecification.InstanceId"}) {
        for (const std::string& id : call.list(name)) out.push_back(instance_resource(call, id));
      }
      break;
    case Ec2Target::kLaunch:
      return launch_resources(call);
    case Ec2Target::kImage:
      return std::vector{image_resource(call, call.text("ImageId"))};
    case Ec2Target::kNewImage:
      return std::vector{new_resource(call, "image")};
    case Ec2Target::kInstanceImage:
      return instance_image_resources(call);
    case Ec2Target::kSnapshot:
      for (const char* const name : {"SnapshotId", "SourceSnapshotId"}) {
        for (const std::string& id : call.list(name)) out.push_back(snapshot_resource(call, id));
      }
      break;
    case Ec2Target::kTagged:
      for (const std::string& id : call.list("ResourceId")) {
        out.push_back(tagged_resource(call, id));
      }
      break;
  }
  return out;
}

CloudTags requested_tags(const Ec2Call& call) {
  CloudTags out = call.tags("Tag");
  for (const std::string& item : call.items("TagSpecification", ".ResourceType")) {
    out.merge(call.tags(item + ".Tag"));
  }
  return out;
}

}  // namespace

Status check_ec2_access(const Ec2Call& call, const Ec2Operation& operation) {
  const access::Caller& caller = call.caller;
  if (caller.is_anonymous()) {
    return Error(Code::kPermissionDenied, cloud::kDenied, "The call has no signature.");
  }
  // The account's owner needs no policy check.
  if (access::is_owner(*caller.principal, caller.account)) return {};
  const CloudTags tags = requested_tags(call);
  ConditionKeys conditions;
  constexpr std::pair<std::string_view, std::string_view> kKeys[] = {
      {"ec2:volumetype", "VolumeType"}, {"ec2:volumesize", "Size"},
      {"ec2:volumeiops", "Iops"},       {"ec2:volumethroughput", "Throughput"},
      {"ec2:volumeid", "VolumeId"},     {"ec2:snapshotid", "SnapshotId"},
      {"ec2:instanceid", "InstanceId"},
  };
  for (const auto& [key, parameter] : kKeys) {
    const std::string* const value = call.find(parameter);
    if (value != nullptr) conditions.values.emplace(key, *value);
  }
  const auto zone = find_zone(call, call.text("AvailabilityZone"), call.text("AvailabilityZoneId"),
                              cloud::kValue);
  if (zone.ok()) conditions.values.emplace("ec2:availabilityzone", *zone);
  const std::string action = gateway::kEc2Api.action_of(operation);
  for (const Ec2Target target : operation.targets) {
    TRY_ASSIGN(const auto resources, resources_of(call, target));
    for (const Ec2Resource& resource : resources) {
      ConditionKeys own = conditions;
      for (const auto& [key, value] : resource.values) own.values[key] = value;
      own.tags = resource.is_new ? nullptr : &resource.tags;
      own.new_tags = resource.new_tags ? &*resource.new_tags : &tags;
      own.values["ec2:encrypted"] = resource.encrypted ? "true" : "false";
      TRY(check_cloud_access(caller, call.connection, action, resource.arn, own));
      if (!resource.is_new || own.new_tags->empty()) continue;
      own.values["ec2:createaction"] = std::string(operation.name);
      TRY(check_cloud_access(caller, call.connection, "ec2:CreateTags", resource.arn, own));
    }
  }
  return {};
}

bool may_delete_snapshot(const Ec2Call& call, const std::string& id) {
  if (access::is_owner(*call.caller.principal, call.account())) return true;
  const Ec2Resource snapshot = snapshot_resource(call, id);
  const ConditionKeys conditions{
      .tags = &snapshot.tags, .values = {{"ec2:encrypted", snapshot.encrypted ? "true" : "false"}}};
  return check_cloud_access(call.caller, call.connection, "ec2:DeleteSnapshot", snapshot.arn,
                            conditions)
      .ok();
}

}  // namespace strata::cloud
