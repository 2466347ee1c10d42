#include "blockdev/cloud/ec2/ec2_access.h"

#include "blockdev/cloud/disks/cloud_access.h"
#include "blockdev/cloud/disks/cloud_errors.h"

namespace strata::cloud {
namespace {

struct Ec2Resource {
  std::string arn;
  CloudTags tags = {};
  bool is_new = false;
  bool encrypted = false;
};

Ec2Resource volume_resource(const Ec2Call& call, const std::string& id) {
  Ec2Resource out{.arn = cloud_arn(call.connection.region, call.account(), "volume", id)};
  const auto found = call.volumes.find(call.account(), id);
  if (found.ok()) {
    out.tags = found->note.tags;
    out.encrypted = found->info.data_key.has_value();
  }
  return out;
}

Ec2Resource snapshot_resource(const Ec2Call& call, const std::string& id) {
  Ec2Resource out{.arn = cloud_arn(call.connection.region, call.account(), "snapshot", id)};
  const auto found = call.snapshots.find(call.account(), id);
  if (found.ok()) {
    out.tags = found->note.tags;
    out.encrypted = !found->key.empty();
  }
  return out;
}

Ec2Resource image_resource(const Ec2Call& call, const std::string& id) {
  Ec2Resource out{.arn = cloud_arn(call.connection.region, call.account(), "image", id)};
  const auto found = call.images.find(call.account(), id);
  if (found.ok()) out.tags = found->note.tags;
  return out;
}

Ec2Resource new_resource(const Ec2Call& call, std::string_view kind) {
  // As the call will make it: of an encrypted snapshot, by the account's setting, or as asked.
  const std::string source = call.text("SnapshotId") + call.text("SourceSnapshotId");
  const auto set = call.snapshots.encryption().defaults(call.account());
  const bool encrypted = call.text("Encrypted") == "true" || (set.ok() && set->encrypted) ||
                         (!source.empty() && snapshot_resource(call, source).encrypted);
  return {.arn = cloud_arn(call.connection.region, call.account(), kind, ""),
          .is_new = true,
          .encrypted = encrypted};
}

std::vector<Ec2Resource> resources_of(const Ec2Call& call, Ec2Target target) {
  std::vector<Ec2Resource> out;
  switch (target) {
    case Ec2Target::kNone:
      break;
    case Ec2Target::kEverything:
      out.push_back({.arn = "*"});
      break;
    case Ec2Target::kVolume:
      out.push_back(volume_resource(call, call.text("VolumeId")));
      break;
    case Ec2Target::kNewVolume:
      out.push_back(new_resource(call, "volume"));
      break;
    case Ec2Target::kNewSnapshot:
      out.push_back(new_resource(call, "snapshot"));
      break;
    case Ec2Target::kInstance:
      for (const char* const name : {"InstanceId", "InstanceSpecification.InstanceId"}) {
        const std::string id = call.text(name);
        if (id.empty()) continue;
        out.push_back({.arn = cloud_arn(call.connection.region, call.account(), "instance", id)});
      }
      break;
    case Ec2Target::kImage:
      out.push_back(image_resource(call, call.text("ImageId")));
      break;
    case Ec2Target::kNewImage:
      out.push_back(new_resource(call, "image"));
      break;
    case Ec2Target::kSnapshot:
      for (const char* const name : {"SnapshotId", "SourceSnapshotId"}) {
        const std::string id = call.text(name);
        if (!id.empty()) out.push_back(snapshot_resource(call, id));
      }
      break;
    case Ec2Target::kTagged:
      for (const std::string& id : call.list("ResourceId")) {
        out.push_back(id.starts_with(kSnapshotPrefix) ? snapshot_resource(call, id)
                      : id.starts_with(kImagePrefix)  ? image_resource(call, id)
                                                      : volume_resource(call, id));
      }
      break;
  }
  return out;
}

CloudTags requested_tags(const Ec2Call& call) {
  CloudTags out = call.tags("Tag");
  for (size_t i = 1; i <= kEc2ListMax; ++i) {
    const std::string item = "TagSpecification." + std::to_string(i);
    if (call.find(item + ".ResourceType") == nullptr) break;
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
  // An account may do everything with what is its own.
  if (caller.kind == access::CallerKind::kRoot && !caller.principal->narrowed) return {};
  const CloudTags tags = requested_tags(call);
  CloudFacts facts;
  facts.new_tags = &tags;
  constexpr std::pair<std::string_view, std::string_view> kKeys[] = {
      {"ec2:volumetype", "VolumeType"}, {"ec2:volumesize", "Size"},
      {"ec2:volumeiops", "Iops"},       {"ec2:volumethroughput", "Throughput"},
      {"ec2:volumeid", "VolumeId"},     {"ec2:snapshotid", "SnapshotId"},
      {"ec2:instanceid", "InstanceId"},
  };
  for (const auto& [key, parameter] : kKeys) {
    const std::string* const value = call.find(parameter);
    if (value != nullptr) facts.values.emplace(key, *value);
  }
  facts.values.emplace("ec2:availabilityzone", call.zone());
  const std::string action = "ec2:" + std::string(operation.name);
  for (const Ec2Target target : operation.targets) {
    for (const Ec2Resource& resource : resources_of(call, target)) {
      facts.tags = resource.is_new ? nullptr : &resource.tags;
      facts.values["ec2:encrypted"] = resource.encrypted ? "true" : "false";
      TRY(check_cloud_access(caller, call.connection, action, resource.arn, facts));
      if (!resource.is_new || tags.empty()) continue;
      CloudFacts tagging = facts;
      tagging.values["ec2:createaction"] = std::string(operation.name);
      TRY(check_cloud_access(caller, call.connection, "ec2:CreateTags", resource.arn, tagging));
    }
  }
  return {};
}

}  // namespace strata::cloud
