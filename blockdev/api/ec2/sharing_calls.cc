// EC2 calls for snapshot block public access and fast snapshot restore.
#include <algorithm>
#include <set>

#include "blockdev/api/ec2/ec2_filters.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/ec2/ec2_zones.h"
#include "blockdev/api/resources/cloud_errors.h"

namespace strata::cloud {
namespace {

constexpr std::pair<std::string_view, PublicSharing> kSharingStates[] = {
    {"unblocked", PublicSharing::kAllowed},
    {"block-new-sharing", PublicSharing::kBlockNew},
    {"block-all-sharing", PublicSharing::kBlocked}};

void write_sharing(Ec2Call& call) {
  const PublicSharing now = call.snapshots.sharings().of(call.account());
  for (const auto& [word, sharing] : kSharingStates) {
    if (sharing == now) call.xml.element("state", word);
  }
}

// The zones in which fast restore is enabled for the snapshot.
std::vector<std::string> fast_zones_of(const Ec2Call& call, const CloudMetadata& metadata) {
  if (metadata.fast_ms == 0) return {};
  return metadata.fast_zones.empty() ? std::vector{call.zone_of("")} : metadata.fast_zones;
}

void write_fast(const Ec2Call& call, const CloudSnapshot& snapshot, const std::string& zone,
                std::string_view state, int64_t since_ms) {
  codec::XmlWriter& xml = call.xml;
  xml.open("item").element("snapshotId", snapshot.id).element("state", state);
  write_zone(call, zone);
  xml.element("ownerId", call.deps().owner_of(snapshot.metadata));
  xml.element(state == "enabled" ? "enabledTime" : "disabledTime", ec2_time(since_ms)).close();
}

Result<CloudSnapshot> switch_fast(const Ec2Call& call, const std::string& id,
                                  const std::set<std::string>& zones, bool on) {
  TRY_ASSIGN(CloudSnapshot found, call.snapshots.find(call.account(), id));
  if (!found.metadata.is_in(call.region())) return cloud::no_snapshot(id);
  if (on) TRY(call.snapshots.check_not_archived(found));
  const auto change = [&](CloudMetadata& metadata) -> Status {
    metadata.fast_zones = fast_zones_of(call, metadata);
    std::erase_if(metadata.fast_zones, [&](const std::string& one) { return zones.contains(one); });
    if (on) metadata.fast_zones.insert(metadata.fast_zones.end(), zones.begin(), zones.end());
    if (on || metadata.fast_zones.empty()) metadata.fast_ms = on ? call.deps().now_ms() : 0;
    if (metadata.fast_zones.size() <= kEc2ListMax) return {};
    return cloud::error(cloud::kValue, "Fast restore is on in too many zones.");
  };
  TRY(call.snapshots.edit(call.account(), id, change));
  return found;
}

// Turns fast restore on or off for the named snapshots, and writes the response.
Status set_fast(Ec2Call& call, bool on) {
  TRY_ASSIGN(auto zones, named_zones(call, "AvailabilityZone", "AvailabilityZoneId"));
  if (zones.empty()) zones.insert(call.zone_of(""));
  const std::vector<std::string> ids = call.list("SourceSnapshotId");
  if (ids.empty()) return missing_parameter("sourceSnapshotId");
  std::vector<std::pair<std::string, Error>> failed;
  call.xml.open("successful");
  for (const std::string& id : ids) {
    const auto done = switch_fast(call, id, zones, on);
    if (!done.ok()) {
      failed.emplace_back(id, done.error());
      continue;
    }
    for (const std::string& zone : zones) {
      write_fast(call, *done, zone, on ? "enabled" : "disabled", call.deps().now_ms());
    }
  }
  call.xml.close().open("unsuccessful");
  for (const auto& [id, error] : failed) {
    call.xml.open("item").element("snapshotId", id).open("fastSnapshotRestoreStateErrorSet");
    for (const std::string& zone : zones) {
      call.xml.open("item").element("availabilityZone", zone).open("error");
      call.xml.element("code", error.reason).element("message", error.message).close().close();
    }
    call.xml.close().close();
  }
  call.xml.close();
  return {};
}

}  // namespace

Status enable_snapshot_block_public_access(Ec2Call& call) {
  TRY_ASSIGN(const std::string state, call.need("State"));
  const auto* const wanted =
      std::ranges::find(kSharingStates, state, [](const auto& one) { return one.first; });
  if (wanted == std::end(kSharingStates) || wanted->second == PublicSharing::kAllowed) {
    return cloud::error(cloud::kValue, "Value (" + state.substr(0, 64) +
                                           ") for parameter State is invalid: block-all-sharing "
                                           "or block-new-sharing.");
  }
  TRY(call.snapshots.sharings().set(call.account(), wanted->second));
  write_sharing(call);
  return {};
}

Status disable_snapshot_block_public_access(Ec2Call& call) {
  TRY(call.snapshots.sharings().set(call.account(), PublicSharing::kAllowed));
  write_sharing(call);
  return {};
}

Status get_snapshot_block_public_access_state(Ec2Call& call) {
  write_sharing(call);
  call.xml.element("managedBy", "account");
  return {};
}

Status enable_fast_snapshot_restores(Ec2Call& call) {
  return set_fast(call, true);
}
Status disable_fast_snapshot_restores(Ec2Call& call) {
  return set_fast(call, false);
}

Status describe_fast_snapshot_restores(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kFastFilters));
  TRY_ASSIGN(const auto all, call.snapshots_in_region());
  using InZone = std::pair<const CloudSnapshot*, std::string>;
  std::vector<InZone> found;
  for (const CloudSnapshot& one : all) {
    if (one.metadata.fast_ms == 0) continue;
    const std::vector<std::string> on = fast_zones_of(call, one.metadata);
    for (const std::string& zone : zones_of(call)) {
      const FilterAttributes info{.values = {{"availability-zone", zone},
                                             {"availability-zone-id", zone_id(zone)},
                                             {"owner-id", call.deps().owner_of(one.metadata)},
                                             {"snapshot-id", one.id},
                                             {"state", "enabled"}},
                                  .tags = &one.metadata.tags};
      if (std::ranges::count(on, zone) == 0 || !filters.matches_all(info)) continue;
      found.emplace_back(&one, zone);
    }
  }
  const auto key = [](const InZone& one) { return one.first->id + " " + one.second; };
  const auto write = [](const Ec2Call& to, const InZone& one) {
    write_fast(to, *one.first, one.second, "enabled", one.first->metadata.fast_ms);
  };
  return write_page(call, "fastSnapshotRestoreSet", found, key, write, kAnyPageSize);
}

}  // namespace strata::cloud
