// Derives each kind of proposal from the valid record, and counts its majorities.
#include "objstore/store/local/protocol/proposal.h"

#include <algorithm>

namespace strata::store::local {

namespace {

// False if the drive is not in the list.
bool lose_in(std::vector<drive::MemberRecord>& list, const drive::Id128& drive) {
  const auto member = std::ranges::find(list, drive, &drive::MemberRecord::drive);
  if (member == list.end()) return false;
  member->lose();
  return true;
}

}  // namespace

Proposal keep_members(const drive::Identity& record) {
  Proposal proposal{.record = record};
  if (record.switching) proposal.undone = record.next;
  proposal.record.switching = false;
  return proposal;
}

Proposal begin_move(const drive::Identity& record, std::vector<drive::MemberRecord> next) {
  Proposal proposal = keep_members(record);
  proposal.record.next = std::move(next);
  ++proposal.record.layout;
  proposal.commanded = true;
  return proposal;
}

Proposal cancel_move(const drive::Identity& record) {
  return begin_move(record, {});
}

Proposal begin_switch(const drive::Identity& record) {
  Proposal proposal{.record = record};
  proposal.record.switching = true;
  return proposal;
}

Proposal end_switch(const drive::Identity& record) {
  Proposal proposal{.record = record};
  proposal.record.members = record.next;
  proposal.record.next.clear();
  proposal.record.switching = false;
  ++proposal.record.layout;
  return proposal;
}

Proposal finish_switch(const drive::Identity& record) {
  Proposal proposal = end_switch(record);
  proposal.undone = record.next;  // no start without them
  return proposal;
}

void give_up(Proposal& proposal, const drive::Id128& drive) {
  drive::Identity& record = proposal.record;
  const bool was_member = lose_in(record.members, drive);
  if (lose_in(record.next, drive) && !was_member) record.next.clear();
  lose_in(proposal.undone, drive);
  ++record.layout;
  proposal.commanded = true;
}

void give_up_replaced_twin(Proposal& proposal, DriveIds complete, DriveIds present) {
  const drive::Identity& record = proposal.record;
  if (record.replicas != 2 || record.members.size() != 2 || record.next.empty()) return;
  if (!is_read_quorum(record.members, record.replicas, complete)) return;
  for (const drive::MemberRecord member : record.members) {
    const bool stays = std::ranges::find(record.next, member) != record.next.end();
    const bool absent = std::ranges::find(present, member.drive) == present.end();
    if (absent && !stays && !member.is_lost()) give_up(proposal, member.drive);
  }
}

bool may_decide(const Proposal& proposal, DriveIds drives) {
  const drive::Identity& record = proposal.record;
  const auto has_majority = [&](MemberSpan list) {
    return is_majority(list, record.replicas, drives);
  };
  if (record.switching) return has_majority(record.members) && has_majority(record.next);
  if (!proposal.undone.empty()) {
    const bool all_lost = std::ranges::all_of(proposal.undone, &drive::MemberRecord::is_lost);
    return has_majority(record.members) &&
           (all_lost || (has_majority(proposal.undone) &&
                         is_read_quorum(proposal.undone, record.replicas, drives)));
  }
  // With one copy a command need not wait for absent drives: no data moves until the switch.
  if (record.replicas == 1 && proposal.commanded) {
    const auto is_present = [&](const drive::MemberRecord& member) {
      return std::ranges::find(drives, member.drive) != drives.end();
    };
    return std::ranges::any_of(record.members, is_present);
  }
  return has_majority(record.members);
}

}  // namespace strata::store::local
