// A start, in the order of membership.cc, rebuild.cc and recovery.cc.
#include <algorithm>
#include <bit>
#include <utility>

#include "tests/protocol/run.h"

namespace strata::protocol_model {

using namespace store::local;

struct Run::Start {
  Proposal proposal;
  Mask older = 0;
  Mask closed = 0;         // given, but not opened
  std::vector<int> disks;  // by member; a lost one has that of its slot
  std::vector<LogState> logs;
  uint64_t epoch = 0;
  StartMode mode = StartMode::kRefused;
  bool unites = false;
  bool overrules = false;  // without the named drives, the others are no majority

  [[nodiscard]] const std::vector<drive::MemberRecord>& members() const {
    return proposal.record.members;
  }
};

// Finds the valid lists, and opens the drives that they name. False for two histories.
bool Run::examine(Start& start, Mask disks) {
  start = {};
  world_.server = {};
  if (disks == 0) return false;
  const std::vector<drive::Identity> given = identities(disks);
  const Lineage lineage = trace_history(given);
  if (std::ranges::count(lineage.kinship, Kinship::kOtherHistory) > 0) return false;
  start.proposal =
      start_proposal(given[lineage.newest], ids_of(event_.named), ids_of(event_.disks));
  if (shape_.without == Without::kNewMajority) start.proposal.undone.clear();
  Server& server = world_.server;
  size_t number = 0;
  for_disks(disks, [&](int disk) {
    const Kinship kinship = lineage.kinship[number++];
    if (!start.proposal.record.has_member(drive_id(disk)) || kinship == Kinship::kGivenUp) return;
    if (kinship == Kinship::kOlderCopy) start.older |= bit(disk);
    const bool closed =
        world_.disks[disk].mark == Mark::kIndexLost ||
        (kinship == Kinship::kOlderCopy && shape_.replicas == 1 && !has(event_.named, disk));
    (closed ? start.closed : server.in_service) |= bit(disk);
  });
  for (const drive::MemberRecord& member : start.members()) {
    start.disks.push_back(disk_of(member.drive));
  }
  bool diverged = false;
  for_disks(server.in_service, [&](int disk) {
    diverged = diverged || has_diverged(disk, start.proposal.record, false);
  });
  return !diverged;
}

bool Run::open_members(Start& start) {
  const Mask named = event_.named;
  if (!examine(start, event_.disks) && (named == 0 || !examine(start, event_.disks & ~named)))
    return false;
  if (named == 0) return true;
  Server& server = world_.server;
  start.overrules = !may_decide(start.proposal, ids_of(server.in_service));
  if (accept_losses(start.proposal, ids_of(named), ids_of(server.in_service), ids_of(start.older)))
    return false;
  server.in_service &= disks_of(start.members()) | disks_of(start.proposal.record.next);
  if (shape_.replicas == 1 || shape_.without == Without::kIncompleteCopy) start.older &= ~named;
  return true;
}

void Run::rebuild_indexes(Start& start) {
  Server& server = world_.server;
  const Mask members = disks_of(start.members());
  size_t sound = 0;
  for_disks(server.in_service & members & ~start.older, [&](int disk) {
    if (world_.disks[disk].mark == Mark::kNone) ++sound;
  });
  if (!is_read_quorum(sound, start.members().size() - sound, shape_.replicas)) return;
  for_disks(start.closed & members, [&](int disk) {
    start.closed &= ~bit(disk);
    server.in_service |= bit(disk);
    set_mark(disk, Mark::kNone);
    set_mark(disk, Mark::kFilling);
  });
}

void Run::survey(Start& start) {
  start.logs.assign(start.disks.size(), {});
  for (size_t i = 0; i < start.disks.size(); ++i) {
    if (start.members()[i].is_lost() || !has(world_.server.in_service, start.disks[i])) continue;
    const Disk& disk = world_.disks[start.disks[i]];
    const bool marked = disk.mark != Mark::kNone;
    const bool needed = disk.mark == Mark::kOlderCopy || (disk.mark == Mark::kFillingAtStart &&
                                                          shape_.replicas < start.disks.size());
    start.logs[i] = {.usable = true,
                     .filling = marked,
                     .excused = marked && disk.position > 0 && !needed,
                     .position = sequence_of(disk.position),
                     // The first marker of an epoch leaves it in the epoch before.
                     .agreed = std::max<uint64_t>(sequence_of(disk.position), 1) - 1};
    if (marked && shape_.without == Without::kLastHolder) {
      start.logs[i].position = start.logs[i].agreed = 1;
    }
    if (has(start.older, start.disks[i]))
      distrust_older_copy(start.logs[i], has(event_.named, start.disks[i]));
  }
  if (shape_.without != Without::kEmptyLogCheck) distrust_empty_logs(start.logs, shape_.replicas);
}

// Also brings the reports up to date.
bool Run::knows_everything(Start& start) const {
  for (size_t i = 0; i < start.logs.size(); ++i) {
    start.logs[i].lost = start.members()[i].is_lost();
    start.logs[i].usable = !start.logs[i].lost && has(world_.server.in_service, start.disks[i]);
  }
  if (shape_.without == Without::kReadQuorum) return true;
  return store::local::knows_everything(start.logs, shape_.replicas);
}

bool Run::meets_receipts(const Start& start) {
  const drive::Identity& lists = start.proposal.record;
  Receipts receipts;
  for_disks(world_.server.in_service & disks_of(lists.members), [&](int disk) {
    add_last_receipts(receipts, log_of(disk), sequence_of(world_.disks[disk].position), lists);
    if (!receipts.empty()) world_.server.receipts |= world_.disks[disk].receipts;
  });
  return !must_wait_for_absent(short_of_receipts(receipts, lists, start.logs), start.logs,
                               shape_.replicas);
}

bool Run::has_named_enough(const Start& start) const {
  return shape_.without == Without::kDrivesToName ||
         drives_to_name(start.logs, shape_.replicas).empty();
}

void Run::note_cost_of_losses(const Start& start) {
  // If drives that were a majority come back after all, they have a history of their own.
  if (start.overrules) world_.may_refuse = 1;
  const Mask copies = event_.named & world_.server.in_service;
  Mask displaced = 0;
  Mask elsewhere = 0;
  for (int disk = 0; disk < kDisksMax; ++disk) {
    (has(event_.named, disk) ? displaced : elsewhere) |= world_.backup[disk].writes;
    if (!has(event_.named & ~copies, disk)) elsewhere |= world_.disks[disk].writes;
  }
  world_.forfeited |= static_cast<uint8_t>(displaced & ~elsewhere);
  // A drive on its way in does not make up for the loss of all holders.
  for (int write = 0; write < kWritesMax && !start.proposal.record.next.empty(); ++write) {
    if (holders_in(start.members(), write) == 0)
      world_.forfeited |= static_cast<uint8_t>(bit(write));
  }
}

void Run::settle_members(Start& start) {
  Server& server = world_.server;
  Mask complete = 0;
  for (size_t i = 0; i < start.logs.size(); ++i) {
    if (start.logs[i].is_complete()) complete |= bit(start.disks[i]);
  }
  give_up_replaced_twin(start.proposal, ids_of(complete), ids_of(server.in_service));
  if (std::exchange(start.proposal.commanded, false) || event_.named != 0) {
    world_.may_be_stale = 1;
    if (world_.given_up++ > 0) world_.may_refuse = 1;
  }
  if (event_.named != 0) note_cost_of_losses(start);
  if (shape_.without != Without::kOlderCopyMark) {
    for_disks(start.older & disks_of(start.members()),
              [&](int disk) { set_mark(disk, Mark::kOlderCopy); });
  }
  begin_epoch(start);
}

void Run::begin_epoch(Start& start) {
  const Server& server = world_.server;
  (void)knows_everything(start);
  // An older copy that none of the others exposes begins a second history.
  const bool some_absent = (disks_of(start.members()) & ~server.in_service) != 0;
  if ((world_.restored & server.in_service & ~start.older) != 0 &&
      (some_absent || event_.disks != drives_of(world_.disks))) {
    world_.may_refuse = 1;
  }
  // So may a start without a drive that has shared writes with a lost one.
  if (some_absent && world_.degraded != 0 && std::ranges::any_of(start.logs, &LogState::lost))
    world_.may_refuse = 1;
  Position last = 0;
  for_disks(server.in_service,
            [&](int disk) { last = std::max(last, world_.disks[disk].position); });
  if (!start.unites && shape_.without != Without::kBranches) {
    add_branch(start.proposal.record,
               next_generation(identities(server.in_service), sequence_of(last)), start.logs);
  }
  const Decision decision = begin_generation(start.proposal, last);
  start.epoch = decision == Decision::kValid
                    ? start.proposal.record.history.generation.number
                    : next_generation(identities(server.in_service), sequence_of(last));
  // The copy of a running server's drive is not exposed by a generation, and must catch up first.
  if (decision == Decision::kValid && world_.budget.live == 0)
    world_.restored &= ~server.in_service;
  start.mode = start_mode(start.proposal, decision);
}

bool Run::recount(Start& start) {
  while (knows_everything(start)) {
    if (start.unites || shape_.without == Without::kRecount ||
        !is_branch_outdated(start.proposal.record, start.logs)) {
      return start.mode != StartMode::kReadOnly || shape_.without == Without::kSkippedWrite ||
             !may_skip_a_write(start.logs, shape_.replicas);
    }
    start.proposal = keep_members(start.proposal.record);
    begin_epoch(start);
  }
  return false;
}

bool Run::unite(Start& start) {
  const Mask disks = disks_of(start.members());
  const auto has_all = [&] { return (disks & ~world_.server.in_service) == 0; };
  Mask writes = 0;
  Position furthest = 0;
  for_disks(disks, [&](int disk) {
    writes |= world_.disks[disk].writes;
    furthest = std::max(furthest, world_.disks[disk].position);
  });
  for_disks(disks, [&](int disk) {
    if (has_all() && step(disk))
      world_.disks[disk].writes |= writes & writes_of(disk, start.members());
  });
  for_disks(disks, [&](int disk) {
    if (!has_all() || !step(disk)) return;
    world_.disks[disk].position = furthest;
    world_.disks[disk].log_start = furthest;
    world_.disks[disk].mark = Mark::kNone;
  });
  start.older = 0;
  survey(start);
  return has_all();
}

// Makes the disk agree with the authorities in one batch, which also takes its mark off.
void Run::catch_up(const Start& start, int disk, Position at_least) {
  Mask writes = world_.disks[disk].writes;
  Position position = std::max(world_.disks[disk].position, at_least);
  for (int write = 0; write < kWritesMax; ++write) {
    const Mask holding = holders_in(start.members(), write);
    if (!has(holding, disk)) continue;
    std::vector<size_t> members;
    for (size_t i = 0; i < start.disks.size(); ++i) {
      if (!start.logs[i].lost && has(holding, start.disks[i])) members.push_back(i);
    }
    Mask sources = 0;
    for (const size_t i : authorities_among(start.logs, members)) sources |= bit(start.disks[i]);
    if (sources == 0 || has(sources, disk)) continue;
    writes &= ~bit(write);
    for_disks(sources, [&](int source) { writes |= world_.disks[source].writes & bit(write); });
    if (has(writes, write)) position = std::max(position, world_.sequences[write]);
  }
  if (writes == world_.disks[disk].writes && at_least == 0) return;
  if (!step(disk)) return;
  Disk& target = world_.disks[disk];
  const Mask gained = writes & ~target.writes;
  set_writes(disk, writes, start.members());
  target.logged = at_least == 0 ? (target.logged | gained) & writes : 0;
  target.ended &= target.logged;
  target.position = position;
  if (at_least != 0) target.log_start = at_least;
  target.mark = Mark::kNone;
}

// Whether the log of each complete drive names all that the target may have missed.
bool Run::logs_reach(const Start& start, int target) {
  if (event_.fault == Fault::kLogsAreShort) return false;
  Position log_start = 0;
  for (size_t i = 0; i < start.logs.size(); ++i) {
    if (start.logs[i].is_complete())
      log_start = std::max(log_start, world_.disks[start.disks[i]].log_start);
  }
  // The program compares with the target's agreed point, which the model lacks. That is below the
  // position unless the log ends with a start's last marker, so equal values may go either way.
  if (log_start == world_.disks[target].position) is_certain_ = false;
  return log_start <= world_.disks[target].position;
}

void Run::bring_up(Start& start) {
  Position furthest = 0;
  for (size_t i = 0; i < start.logs.size(); ++i) {
    if (!start.logs[i].is_complete()) continue;
    furthest = std::max(furthest, world_.disks[start.disks[i]].position);
  }
  std::vector<size_t> lagging = lagging_members(start.logs);
  if (shape_.without == Without::kLaggardsFirst) std::ranges::sort(lagging);
  std::vector<size_t> to_compare;
  for (const size_t i : lagging) {
    if (shape_.replicas == 1 || !recount(start)) return;
    if (!start.logs[i].is_complete()) continue;
    if (logs_reach(start, start.disks[i])) {
      catch_up(start, start.disks[i], 0);
    } else {
      to_compare.push_back(i);
    }
  }
  for (const size_t i : to_compare) {
    if (!recount(start)) return;
    if (!start.logs[i].is_complete()) continue;
    const int disk = start.disks[i];
    if (can_do_without(start.logs, shape_.replicas, i)) {
      start.logs[i].filling = true;
      set_mark(disk, Mark::kFilling);
    } else {
      set_mark(disk, Mark::kFillingAtStart);
      catch_up(start, disk, furthest);
    }
  }
}

bool Run::start() {
  Server& server = world_.server;
  const auto refuse = [&server] {
    server = {};
    return false;
  };
  Start start;
  if (!open_members(start)) return refuse();
  rebuild_indexes(start);
  survey(start);
  const bool knows = knows_everything(start);
  start.unites = needs_union(start.logs, shape_.replicas);
  if (!start.unites && (!knows || !has_named_enough(start) || !meets_receipts(start)))
    return refuse();
  settle_members(start);
  if (start.mode == StartMode::kRefused) return refuse();
  if (start.unites && !unite(start)) return refuse();
  if (!knows_everything(start)) return refuse();
  bring_up(start);
  if (!recount(start)) return refuse();
  const Mask members = disks_of(start.members());
  server.joining = server.in_service & ~members;
  for (size_t i = 0; i < start.logs.size(); ++i) {
    if (start.logs[i].usable && start.logs[i].filling) server.joining |= bit(start.disks[i]);
  }
  for_disks(server.joining, [&](int disk) { set_mark(disk, Mark::kFilling); });
  server.last = epoch_position(start.epoch);
  for (int marker = 0; start.mode == StartMode::kWrites && marker < (shape_.replicas > 1 ? 2 : 1);
       ++marker) {
    server.last = static_cast<Position>(epoch_position(start.epoch) + marker);
    write_marker(members, server.last);
    if (!knows_everything(start)) return refuse();
  }
  if (start.mode == StartMode::kWrites) world_.restored &= ~server.in_service;
  start.proposal.record.drive = {};
  server.record = pool_.add(start.proposal.record);
  server.has_epoch = start.mode == StartMode::kWrites ? 1 : 0;
  return true;
}

}  // namespace strata::protocol_model
