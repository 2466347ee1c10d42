// Compares the entries of a log with the positions at which a start found the drives.
#include "objstore/store/local/protocol/branch.h"

#include <algorithm>
#include <deque>

#include "common/base/digest/checksum.h"
#include "objstore/store/local/protocol/history.h"
#include "objstore/store/local/protocol/sequence.h"

namespace strata::store::local {

namespace {

uint64_t hash_of_slots(MemberSpan list) {
  uint64_t hash = 0;
  for (const drive::MemberRecord& member : list) {
    hash = digest::xxh3(Bytes(member.slot.bytes), hash);
  }
  return hash;
}

std::vector<uint64_t> positions_of(LogStates logs) {
  std::vector<uint64_t> positions;
  positions.reserve(logs.size());
  for (const LogState& log : logs) {
    positions.push_back(log.is_complete() ? log.position : 0);
  }
  return positions;
}

// Every drive that counted had its changes up to here.
uint64_t lowest_position(std::span<const uint64_t> positions) {
  uint64_t lowest = epoch_start(drive::kGenerationMax);
  for (const uint64_t position : positions) {
    if (position > 0) lowest = std::min(lowest, position);
  }
  return lowest;
}

// Whether the start had holders of the change, and none of them had it.
bool is_left_behind(uint64_t sequence, const std::vector<size_t>& holders,
                    const drive::Branch& branch) {
  uint64_t furthest = 0;
  for (const size_t holder : holders) furthest = std::max(furthest, branch.positions[holder]);
  return furthest > 0 && furthest < sequence && epoch_of(sequence) < branch.epoch;
}

Divergence divergence_from(const drive::Branch& branch, MemberSpan list, const ChangeLog& log) {
  Divergence divergence;
  std::deque<uint64_t> in_flight;
  log.read(lowest_position(branch.positions), [&](const drive::LogRecord& entry) {
    for (; !in_flight.empty() && in_flight.front() <= entry.agreed; in_flight.pop_front()) {
      // A later epoch does not know how it ended.
      const bool same_epoch = epoch_of(in_flight.front()) == epoch_of(entry.sequence);
      if (same_epoch && in_flight.front() > entry.failed) divergence.acknowledged = true;
    }
    if (entry.marker || !is_left_behind(entry.sequence, log.holders(list, entry.placement), branch))
      return;
    in_flight.push_back(entry.sequence);
    ++divergence.changes;
  });
  return divergence;
}

// Whether the branch could lack changes of a member that has been absent ever since.
bool is_awaited(const drive::Branch& branch, const drive::Identity& record) {
  return std::ranges::any_of(record.members, [&](const drive::MemberRecord& member) {
    const uint64_t attended = last_attended(record, member.drive).number;
    if (member.is_lost() || attended >= branch.epoch) return false;
    const auto first_missed = std::ranges::find_if(
        record.history.branches, [&](const drive::Branch& one) { return one.epoch > attended; });
    return epoch_of(lowest_position(branch.positions)) < first_missed->epoch;
  });
}

}  // namespace

void add_branch(drive::Identity& record, uint64_t epoch, LogStates logs) {
  if (record.replicas == 1) return;  // no drive is overwritten from another
  std::vector<drive::Branch>& branches = record.history.branches;
  if (branches.size() == drive::kBranchesMax) {
    const auto spare = std::ranges::find_if_not(
        branches, [&](const drive::Branch& one) { return is_awaited(one, record); });
    branches.erase(spare == branches.end() ? branches.begin() : spare);
  }
  branches.push_back({epoch, hash_of_slots(record.members), positions_of(logs)});
}

bool is_branch_outdated(const drive::Identity& record, LogStates logs) {
  if (record.history.branches.empty()) return false;
  const std::vector<uint64_t>& noted = record.history.branches.back().positions;
  const uint64_t lowest = lowest_position(positions_of(logs));
  for (size_t i = 0; i < std::min(noted.size(), logs.size()); ++i) {
    if (!logs[i].usable && noted[i] > lowest) return true;
  }
  return false;
}

Divergence divergence_of(const drive::Identity& drive, const ChangeLog& log,
                         const drive::Identity& record) {
  Divergence divergence;
  for (const drive::Branch& branch : record.history.branches) {
    if (branch.epoch <= drive.history.confirmed.number) continue;
    const MemberSpan list =
        hash_of_slots(drive.members) == branch.slots ? drive.members : record.members;
    if (hash_of_slots(list) != branch.slots || list.size() != branch.positions.size()) continue;
    const Divergence found = divergence_from(branch, list, log);
    if (found.acknowledged) return found;
    divergence.changes = std::max(divergence.changes, found.changes);
  }
  return divergence;
}

bool is_of_other_history(const Divergence& divergence, const drive::Identity& record,
                         bool read_only) {
  const bool has_lost = std::ranges::any_of(record.members, &drive::MemberRecord::is_lost);
  return divergence.acknowledged || (divergence.changes > 0 && read_only && has_lost);
}

}  // namespace strata::store::local
