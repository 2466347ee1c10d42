// Applies the operator's word to the proposal and to the reports of a start.
#include "objstore/store/local/protocol/loss.h"

#include <algorithm>

namespace strata::store::local {

namespace {

bool is_among(const drive::Id128& drive, DriveIds drives) {
  return std::ranges::find(drives, drive) != drives.end();
}

}  // namespace

Proposal start_proposal(const drive::Identity& record, DriveIds named, DriveIds found) {
  const auto leaves_and_is_gone = [&](const drive::MemberRecord& member) {
    return std::ranges::count(record.next, member) == 0 && is_among(member.drive, named) &&
           !is_among(member.drive, found);
  };
  const bool finishes = record.switching && record.replicas == 1 &&
                        std::ranges::any_of(record.members, leaves_and_is_gone);
  return finishes ? finish_switch(record) : keep_members(record);
}

std::optional<drive::Id128> accept_losses(Proposal& proposal, DriveIds named, DriveIds in_service,
                                          DriveIds older) {
  for (const drive::Id128& drive : named) {
    if (!proposal.record.has_member(drive)) continue;
    if (!is_among(drive, in_service)) {
      give_up(proposal, drive);
    } else if (!is_among(drive, older)) {
      return drive;
    }
  }
  return std::nullopt;
}

void distrust_older_copy(LogState& log, bool named) {
  log.filling = true;
  log.excused = false;
  log.doubtful = !named;
  log.unnamed_copy = !named;
}

std::vector<size_t> drives_to_name(LogStates logs, size_t replicas) {
  std::vector<size_t> awaited;
  for (size_t i = 0; i < logs.size(); ++i) {
    if (logs[i].needs_operator()) awaited.push_back(i);
  }
  if (awaited.empty() || has_last_holder(logs, replicas)) return awaited;
  std::vector<LogState> if_named(logs.begin(), logs.end());
  for (LogState& log : if_named) {
    if (!log.unnamed_copy) continue;
    distrust_older_copy(log, /*named=*/true);
    log.agreed = 0;  // an older copy is no witness against the drives that expose it
  }
  if (!needs_union(if_named, replicas)) awaited.clear();
  return awaited;
}

}  // namespace strata::store::local
