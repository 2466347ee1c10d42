// What accounts and snapshots have besides their data: sharing with everybody, fast restore, tiers.
#include <algorithm>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/ec2/ec2_answers.h"
#include "blockdev/cloud/ec2/ec2_filters.h"
#include "blockdev/cloud/ec2/ec2_operations.h"
#include "blockdev/cloud/ec2/ec2_places.h"

namespace strata::cloud {
namespace {

constexpr std::string_view kFastFilters[] = {"availability-zone", "availability-zone-id",
                                             "owner-id", "snapshot-id", "state"};
constexpr std::string_view kTierFilters[] = {"last-tiering-operation-status", "snapshot-id",
                                             "volume-id"};
constexpr std::pair<std::string_view, PublicSharing> kSharingStates[] = {
    {"unblocked", PublicSharing::kAllowed},
    {"block-new-sharing", PublicSharing::kNoMore},
    {"block-all-sharing", PublicSharing::kBlocked}};

void write_sharing(Ec2Call& call) {
  const PublicSharing now = call.snapshots.sharings().of(call.account());
  for (const auto& [word, sharing] : kSharingStates) {
    if (sharing == now) call.xml.element("state", word);
  }
}

void write_fast(const Ec2Call& call, const CloudSnapshot& snapshot, std::string_view state,
                int64_t since_ms) {
  codec::XmlWriter& xml = call.xml;
  xml.open("item").element("snapshotId", snapshot.id).element("availabilityZone", call.zone());
  xml.element("availabilityZoneId", zone_id(call.region())).element("state", state);
  xml.element("ownerId", call.ground().owner_of(snapshot.note));
  xml.element(state == "enabled" ? "enabledTime" : "disabledTime", ec2_time(since_ms)).close();
}

// Of the snapshots that the call names: on or off, and the answer.
Status set_fast(Ec2Call& call, bool on) {
  for (const std::string& zone : call.list("AvailabilityZone")) {
    if (zone == call.zone()) continue;
    return cloud::error(cloud::kValue, "There is no zone " + zone.substr(0, 64) + ".");
  }
  const std::vector<std::string> ids = call.list("SourceSnapshotId");
  if (ids.empty()) {
    return cloud::error(cloud::kMissing, "The request must contain the parameter sourceSnapshotId");
  }
  std::vector<std::pair<std::string, Error>> failed;
  const int64_t now = call.ground().now_ms();
  call.xml.open("successful");
  for (const std::string& id : ids) {
    const auto change = [&](CloudNote& note) {
      note.fast_ms = on ? now : 0;
      return Status();
    };
    const Status done = call.snapshots.edit(call.account(), id, change);
    const auto found = call.snapshots.find(call.account(), id);
    if (done.ok() && found.ok()) {
      write_fast(call, *found, on ? "enabled" : "disabled", now);
    } else {
      failed.emplace_back(id, done.ok() ? found.error() : done.error());
    }
  }
  call.xml.close().open("unsuccessful");
  for (const auto& [id, error] : failed) {
    call.xml.open("item").element("snapshotId", id).open("fastSnapshotRestoreStateErrorSet");
    call.xml.open("item").element("availabilityZone", call.zone()).open("error");
    call.xml.element("code", error.reason).element("message", error.message);
    call.xml.close().close().close().close();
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
  TRY_ASSIGN(auto all, call.snapshots.list(call.account()));
  std::erase_if(all, [&](const CloudSnapshot& one) {
    return one.note.fast_ms == 0 ||
           !filters.hold({.values = {{"availability-zone", call.zone()},
                                     {"availability-zone-id", zone_id(call.region())},
                                     {"owner-id", call.ground().owner_of(one.note)},
                                     {"snapshot-id", one.id},
                                     {"state", "enabled"}}});
  });
  std::vector<std::string> ids;
  ids.reserve(all.size());
  for (const CloudSnapshot& one : all) ids.push_back(one.id);
  TRY_ASSIGN(const Ec2Page page, page_of_list(call, ids));
  call.xml.open("fastSnapshotRestoreSet");
  for (size_t i = page.begin; i < page.end; ++i) {
    write_fast(call, all[i], "enabled", all[i].note.fast_ms);
  }
  call.xml.close();
  write_next_token(call.xml, page.next);
  return {};
}

// There is one tier.
Status describe_snapshot_tier_status(Ec2Call& call) {
  TRY_ASSIGN(const Ec2Filters filters, Ec2Filters::parse(call, kTierFilters));
  TRY_ASSIGN(auto all, call.snapshots.list(call.account()));
  std::erase_if(all, [&](const CloudSnapshot& one) {
    return call.ground().owner_of(one.note) != call.account() ||
           !filters.hold({.values = {{"snapshot-id", one.id}, {"volume-id", one.volume}},
                          .tags = &one.note.tags});
  });
  std::vector<std::string> ids;
  ids.reserve(all.size());
  for (const CloudSnapshot& one : all) ids.push_back(one.id);
  TRY_ASSIGN(const Ec2Page page, page_of_list(call, ids));
  call.xml.open("snapshotTierStatusSet");
  for (size_t i = page.begin; i < page.end; ++i) {
    call.xml.open("item").element("snapshotId", all[i].id).element("volumeId", all[i].volume);
    call.xml.element("status", ec2_snapshot_state(all[i])).element("ownerId", call.account());
    write_tags(call.xml, all[i].note.tags);
    call.xml.element("storageTier", "standard").close();
  }
  call.xml.close();
  write_next_token(call.xml, page.next);
  return {};
}

}  // namespace strata::cloud
