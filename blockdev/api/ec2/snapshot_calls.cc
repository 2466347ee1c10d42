// EC2 calls that create, copy, describe, delete and share snapshots.
#include <algorithm>

#include "blockdev/api/ec2/ec2_filters.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/cloud_instances.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kPermission = "createVolumePermission";
constexpr size_t kDescriptionMax = 255;

FilterAttributes snapshot_attributes(const Ec2Call& call, const CloudSnapshot& snapshot) {
  FilterAttributes out{.values = {{"description", snapshot.metadata.description},
                                  {"encrypted", snapshot.key.empty() ? "false" : "true"},
                                  {"owner-id", call.deps().owner_of(snapshot.metadata)},
                                  {"progress", std::to_string(snapshot.percent) + "%"},
                                  {"snapshot-id", snapshot.id},
                                  {"status", std::string(codec::json_name(snapshot.state))},
                                  {"storage-tier", std::string(ec2_tier(call, snapshot))},
                                  {"transfer-type", "standard"},
                                  {"volume-id", snapshot.volume},
                                  {"volume-size", std::to_string(gib_of(snapshot.size_bytes))}},
                       .tags = &snapshot.metadata.tags};
  out.add_time("start-time", snapshot.started_ms);
  return out;
}

Result<SnapshotSpec> snapshot_spec(const Ec2Call& call) {
  SnapshotSpec spec;
  spec.description = call.text("Description");
  if (spec.description.size() > kDescriptionMax) {
    return cloud::error(cloud::kValue, "A description has at most 255 characters.");
  }
  TRY_ASSIGN(spec.tags, call.new_tags("snapshot"));
  if (call.text("Location", "regional") != "regional") {
    return cloud::error(cloud::kValue,
                        "The Location of snapshots is regional: there are no Local Zones.");
  }
  spec.region = call.region();
  spec.timeout = kEc2SnapshotWait;
  return spec;
}

// Unlike Describe calls, the calls that create a snapshot write an empty tag set.
void write_new_snapshot(const Ec2Call& call, const CloudSnapshot& made, std::string_view state) {
  write_snapshot(call, made, state);
  if (made.metadata.tags.empty()) call.xml.open("tagSet").close();
}

// Whether the snapshot matches the call's Owner and RestorableBy parameters.
bool asked_for(const Ec2Call& call, const CloudSnapshot& snapshot) {
  const std::string& owner = call.deps().owner_of(snapshot.metadata);
  const std::vector<std::string> owners = call.list("Owner");
  const auto is_owner = [&](const std::string& one) {
    return one == owner || (one == "self" && owner == call.account());
  };
  if (!owners.empty() && std::ranges::none_of(owners, is_owner)) return false;
  const std::vector<std::string> users = call.list("RestorableBy");
  const auto& shared = snapshot.metadata.shared_with;
  return users.empty() || std::ranges::any_of(users, [&](const std::string& one) {
           return is_owner(one) || is_one_of(one, shared) ||
                  (one == "self" && owner != call.account());
         });
}

// The accounts and groups that the call names for `operation`, in either call syntax.
std::vector<std::string> named_accounts(const Ec2Call& call, const std::string& operation) {
  std::vector<std::string> out;
  for (size_t i = 1; i <= kEc2ListMax; ++i) {
    const std::string item = "CreateVolumePermission." + operation + "." + std::to_string(i) + ".";
    const std::string user = call.text(item + "UserId");
    const std::string group = call.text(item + "Group");
    if (user.empty() && group.empty()) break;
    if (!user.empty()) out.push_back(user);
    if (!group.empty()) out.push_back(group);
  }
  if (!ascii_iequals(call.text("OperationType"), operation)) return out;
  for (const char* const list : {"UserId", "UserGroup"}) {
    for (std::string& one : call.list(list)) out.push_back(std::move(one));
  }
  return out;
}

// UserId and UserGroup mean nothing without it.
Status check_operation_type(const Ec2Call& call) {
  if (call.list("UserId").empty() && call.list("UserGroup").empty()) return {};
  TRY_ASSIGN(const std::string type, call.need("OperationType"));
  if (ascii_iequals(type, "add") || ascii_iequals(type, "remove")) return {};
  return invalid_value("OperationType", type);
}

// Recipients need the key, so an encrypted snapshot cannot be public, or shared under the default
// key.
Status check_shareable(const CloudSnapshot& snapshot, const std::vector<std::string>& added) {
  if (snapshot.key.empty() || added.empty()) return {};
  if (is_one_of("all", added)) {
    return cloud::error(cloud::kNotPermitted, "Encrypted snapshots cannot be shared publicly.");
  }
  if (snapshot.key != kDefaultMasterKey) return {};
  return cloud::error(cloud::kNotPermitted,
                      "Encrypted snapshots with EBS default key cannot be shared");
}

}  // namespace

Status create_snapshot(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("VolumeId"));
  TRY_ASSIGN(const SnapshotSpec spec, snapshot_spec(call));
  TRY_ASSIGN(const CloudVolume volume, call.volumes.find(call.account(), id));
  TRY_ASSIGN(const CloudSnapshot made, call.snapshots.create(call.account(), volume.info, spec));
  write_new_snapshot(call, made, "status");
  return {};
}

Result<std::vector<CloudVolume>> specified_volumes(const Ec2Call& call) {
  TRY_ASSIGN(const std::string instance, call.need("InstanceSpecification.InstanceId"));
  TRY_ASSIGN(const CloudInstance machine, find_instance(call.deps(), call.account(), instance));
  TRY_ASSIGN(const bool without_root, call.flag("InstanceSpecification.ExcludeBootVolume"));
  const std::vector<std::string> left_out = call.list("InstanceSpecification.ExcludeDataVolumeId");
  TRY_ASSIGN(auto all, call.volumes.attached_to(call.account(), machine.id));
  std::erase_if(all, [&](const CloudVolume& one) {
    return is_one_of(one.id, left_out) || (without_root && machine.starts_from(one.device()));
  });
  return all;
}

Status create_snapshots(Ec2Call& call) {
  TRY_ASSIGN(const auto all, specified_volumes(call));
  TRY_ASSIGN(SnapshotSpec spec, snapshot_spec(call));
  const std::string tags_from = call.text("CopyTagsFromSource");
  if (!tags_from.empty() && tags_from != "volume") {
    return invalid_value("copyTagsFromSource", tags_from);
  }
  std::vector<volume::VolumeInfo> volumes;
  for (const CloudVolume& one : all) {
    volumes.push_back(one.info);
    if (tags_from.empty()) continue;
    CloudTags together = one.metadata.tags;
    TRY(merge_tags(together, spec.tags));
    spec.tags_by_volume[one.info.id] = std::move(together);
  }
  if (volumes.empty()) {
    return cloud::error(cloud::kValue, "The instance has no volumes to make snapshots of.");
  }
  TRY_ASSIGN(const auto made, call.snapshots.create_together(call.account(), volumes, spec));
  call.xml.open("snapshotSet");
  for (const CloudSnapshot& one : made) {
    call.xml.open("item");
    write_new_snapshot(call, one, "state");
    call.xml.close();
  }
  call.xml.close();
  return {};
}

Status copy_snapshot(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("SourceSnapshotId"));
  TRY_ASSIGN(const std::string region, call.need("SourceRegion"));
  if (call.text("DestinationRegion", call.region()) != call.region()) {
    return cloud::error(cloud::kValue,
                        "A copy is made in the region of the call: " + call.region() + ".");
  }
  TRY_ASSIGN(SnapshotSpec spec, snapshot_spec(call));
  TRY_ASSIGN(const CloudSnapshot from, call.snapshots.find(call.account(), id));
  if (!from.metadata.is_in(region)) return cloud::no_snapshot(id);
  TRY_ASSIGN(const EncryptionSpec encryption, call.encryption_spec());
  if (!from.key.empty() && encryption.encrypted == false) {
    return cloud::error(cloud::kValue, "The copy of an encrypted snapshot is encrypted.");
  }
  TRY_ASSIGN(spec.data_key,
             call.snapshots.encryption().decide(call.account(), encryption, from.key));
  TRY_ASSIGN(const CloudSnapshot made, call.snapshots.copy(call.account(), id, spec));
  call.xml.element("snapshotId", made.id);
  write_tags(call.xml, made.metadata.tags);
  return {};
}

Status delete_snapshot(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("SnapshotId"));
  return acknowledge(call, call.images.remove_snapshot(call.account(), id));
}

Status describe_snapshots(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kSnapshotFilters));
  const std::vector<std::string> wanted = call.list("SnapshotId");
  call.snapshots.settle(wanted);
  TRY_ASSIGN(auto all, call.snapshots_in_region(wanted));
  std::erase_if(all, [&](const CloudSnapshot& one) {
    return !asked_for(call, one) || !filters.matches_all(snapshot_attributes(call, one));
  });
  const auto write = [](const Ec2Call& to, const CloudSnapshot& one) { write_snapshot(to, one); };
  return write_page(call, "snapshotSet", all, &CloudSnapshot::id, as_item(write));
}

Status describe_snapshot_attribute(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("SnapshotId"));
  TRY_ASSIGN(const std::string attribute, call.need("Attribute"));
  TRY_ASSIGN(const CloudSnapshot snapshot, call.snapshots.find_own(call.account(), id));
  call.xml.element("snapshotId", snapshot.id);
  if (attribute == "productCodes") {
    call.xml.open("productCodes").close();
    return {};
  }
  if (attribute != kPermission) return invalid_value("attribute", attribute);
  call.xml.open(kPermission);
  for (const std::string& one : snapshot.metadata.shared_with) {
    call.xml.open("item").element(one == "all" ? "group" : "userId", one).close();
  }
  call.xml.close();
  return {};
}

Status modify_snapshot_attribute(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("SnapshotId"));
  if (call.text("Attribute", kPermission) != kPermission) {
    return cloud::error(cloud::kUnsupported, "Changing the attribute " +
                                                 call.text("Attribute").substr(0, 64) +
                                                 " is not supported, only createVolumePermission.");
  }
  TRY(check_operation_type(call));
  const std::vector<std::string> added = named_accounts(call, "Add");
  const std::vector<std::string> removed = named_accounts(call, "Remove");
  for (const std::string& group : call.list("UserGroup")) {
    if (group == "all" || !call.strict) continue;
    return cloud::error(
        "InvalidAMIAttributeItemValue",
        "Invalid attribute item value \"" + group.substr(0, 64) + "\" for UserGroup item type.");
  }
  for (const std::string& one : added) {
    const bool account = one.size() == 12 && one.find_first_not_of("0123456789") == one.npos;
    if (account || one == "all") continue;
    return cloud::error("InvalidUserID.Malformed", "Invalid user id: '" + one.substr(0, 64) + "'");
  }
  const bool everybody = is_one_of("all", added);
  if (everybody && call.snapshots.sharings().of(call.account()) != PublicSharing::kAllowed) {
    return cloud::error("OperationNotPermitted",
                        "The account blocks public access to its snapshots.");
  }
  TRY_ASSIGN(const CloudSnapshot snapshot, call.snapshots.find_own(call.account(), id));
  TRY(check_shareable(snapshot, added));
  if (!added.empty()) TRY(call.snapshots.check_not_archived(snapshot));
  const auto change = [&](CloudMetadata& metadata) -> Status {
    std::erase_if(metadata.shared_with, [&](const std::string& one) {
      return is_one_of(one, removed) || is_one_of(one, added);
    });
    metadata.shared_with.insert(metadata.shared_with.end(), added.begin(), added.end());
    if (metadata.shared_with.size() <= kEc2ListMax) return {};
    return cloud::error(cloud::kValue, "A snapshot is shared with at most 1000 accounts.");
  };
  return acknowledge(call, call.snapshots.edit(call.account(), id, change));
}

Status reset_snapshot_attribute(Ec2Call& call) {
  TRY_ASSIGN(const std::string id, call.need("SnapshotId"));
  if (call.text("Attribute") != kPermission) {
    return cloud::error(cloud::kValue, "Only createVolumePermission can be reset.");
  }
  const auto change = [](CloudMetadata& metadata) {
    metadata.shared_with.clear();
    return Status();
  };
  return acknowledge(call, call.snapshots.edit(call.account(), id, change));
}

}  // namespace strata::cloud
