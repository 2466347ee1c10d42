// Connects the protocol's writes of identities to the drives.
#include "objstore/store/local/drive_generation.h"

#include "common/base/log.h"

namespace strata::store::local {

std::vector<drive::Identity> identities_of(const OpenDrives& drives) {
  std::vector<drive::Identity> identities;
  identities.reserve(drives.size());
  for (const drive::Drive* drive : drives) identities.push_back(drive->identity());
  return identities;
}

std::vector<drive::Id128> ids_of(const OpenDrives& drives) {
  std::vector<drive::Id128> ids;
  ids.reserve(drives.size());
  for (const drive::Drive* drive : drives) ids.push_back(drive->identity().drive);
  return ids;
}

Decision begin_generation_on(const OpenDrives& drives, Proposal& proposal, uint64_t last_sequence,
                             uint64_t id) {
  std::vector<drive::Identity> identities = identities_of(drives);
  const drive::Generation generation{next_generation(identities, last_sequence), id};
  if (generation.number > drive::kGenerationMax) {
    log::error("drive.generations", {{"error", "the drives have used up their generations"}});
    return Decision::kRefused;
  }
  const auto store = [&](size_t number, const drive::Identity& identity) {
    return drives[number]->change_identity(identity).ok();
  };
  return begin_generation(proposal, generation, std::move(identities), store);
}

Status mark_strays_if_moved(drive::Drive& drive, const drive::Identity& record) {
  const drive::Identity& own = drive.identity();
  if (own.layout == record.layout && own.members == record.members && own.next == record.next) {
    return {};
  }
  return drive.set_mark(drive::kStraysName, true);
}

}  // namespace strata::store::local
