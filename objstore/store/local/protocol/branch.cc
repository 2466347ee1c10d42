// Compares the entries of a log with the positions at which a start found the drives.
#include "objstore/store/local/protocol/branch.h"

#include <algorithm>
#include <deque>
#include <optional>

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
    positions.push_back(log.lost ? drive::kLostPosition : log.is_complete() ? log.position : 0);
  }
  return positions;
}

bool is_counted(uint64_t position) {
  return position != 0 && position != drive::kLostPosition;
}

// Every drive that counted had its changes up to here.
uint64_t lowest_position(std::span<const uint64_t> positions) {
  uint64_t lowest = epoch_start(drive::kGenerationMax);
  for (const uint64_t position : positions) {
    if (is_counted(position)) lowest = std::min(lowest, position);
  }
  return lowest;
}

// What a start knew of the holders of one change.
struct Holding {
  std::vector<size_t> lacking;
  bool one_has_it = false;
  bool one_is_lost = false;

  [[nodiscard]] bool allows_quorum(size_t replicas) const {
    return replicas - lacking.size() >= write_quorum(replicas);
  }
};

Holding holding_of(uint64_t sequence, const std::vector<size_t>& holders,
                   std::span<const uint64_t> positions) {
  Holding holding;
  for (const size_t holder : holders) {
    holding.one_is_lost = holding.one_is_lost || positions[holder] == drive::kLostPosition;
    if (!is_counted(positions[holder])) continue;
    holding.one_has_it = holding.one_has_it || positions[holder] >= sequence;
    if (positions[holder] < sequence) holding.lacking.push_back(holder);
  }
  return holding;
}

struct LoggedChange {
  uint64_t sequence = 0;
  uint64_t placement = 0;
};

// The first change after `after` that matches, and of which a later entry says that it succeeded.
std::optional<LoggedChange> find_acknowledged(const ChangeLog& log, uint64_t after,
                                              const std::function<bool(LoggedChange)>& matches) {
  std::optional<LoggedChange> found;
  std::deque<LoggedChange> under_way;
  log.read(after, [&](const drive::LogRecord& entry) {
    for (; !under_way.empty() && under_way.front().sequence <= entry.agreed;
         under_way.pop_front()) {
      const uint64_t ended = under_way.front().sequence;
      // A later epoch does not know how it ended.
      const bool succeeded = epoch_of(ended) == epoch_of(entry.sequence) && ended > entry.failed;
      if (succeeded && !found) found = under_way.front();
    }
    const LoggedChange change{entry.sequence, entry.placement};
    if (!entry.marker && matches(change)) under_way.push_back(change);
  });
  return found;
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
    if (is_counted(noted[i]) && !logs[i].usable && noted[i] > lowest) return true;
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
    size_t changes = 0;
    const auto is_left_behind = [&](LoggedChange change) {
      if (epoch_of(change.sequence) >= branch.epoch) return false;
      const Holding holding =
          holding_of(change.sequence, log.holders(list, change.placement), branch.positions);
      if (holding.one_has_it || holding.lacking.empty()) return false;
      divergence.changes = std::max(divergence.changes, ++changes);
      if (holding.one_is_lost && holding.allows_quorum(record.replicas))
        divergence.acknowledged = true;
      return true;
    };
    if (find_acknowledged(log, lowest_position(branch.positions), is_left_behind)) {
      divergence.acknowledged = true;
    }
  }
  return divergence;
}

std::vector<size_t> contradicted_by(const ChangeLog& log, const drive::Identity& record,
                                    LogStates logs) {
  const auto is_absent = [](const LogState& one) { return !one.lost && !one.usable; };
  const size_t replicas = record.replicas;
  if (replicas == 1 || replicas == logs.size() || std::ranges::none_of(logs, is_absent)) return {};
  const std::vector<uint64_t> positions = positions_of(logs);
  const auto holding = [&](LoggedChange change) {
    const std::vector<size_t> holders = log.holders(record.members, change.placement);
    return holding_of(change.sequence, holders, positions);
  };
  const auto found = find_acknowledged(log, lowest_position(positions), [&](LoggedChange change) {
    return !holding(change).allows_quorum(replicas);
  });
  return found ? holding(*found).lacking : std::vector<size_t>();
}

}  // namespace strata::store::local
