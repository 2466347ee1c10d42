// What a running server does, in the order of members/: commits, returns, commands and moves.
#include <algorithm>
#include <bit>
#include <utility>

#include "tests/protocol/run.h"

namespace strata::protocol_model {

using namespace store::local;

bool Run::covers_everything() const {
  const auto lost = std::ranges::count_if(record().members, &drive::MemberRecord::is_lost);
  return cover_everything(static_cast<size_t>(std::popcount(serving())), record().members.size(),
                          static_cast<size_t>(lost), shape_.replicas);
}

bool Run::may_change(Proposal proposal) const {
  const std::vector<drive::Id128> present = ids_of(world_.server.in_service);
  give_up_replaced_twin(proposal, ids_of(serving()), present);
  return !record().switching && may_decide(proposal, present);
}

bool Run::begin(Proposal proposal) {
  Server& server = world_.server;
  if (begin_generation(proposal, server.last) != Decision::kValid) return false;
  server.record = pool_.add(proposal.record);
  if (server.has_epoch == 0) server.last = epoch_position(record().history.generation.number);
  server.has_epoch = 1;
  server.changed = 0;
  server.in_service &= disks_of(record().members) | disks_of(record().next);
  server.joining &= server.in_service;
  return true;
}

bool Run::change(Proposal proposal) {
  give_up_replaced_twin(proposal, ids_of(serving()), ids_of(world_.server.in_service));
  const auto lost = [](const drive::Identity& lists) {
    return std::ranges::count_if(lists.members, &drive::MemberRecord::is_lost);
  };
  // With one copy, commands on two sides can contradict each other without a loss.
  const bool is_partial = (disks_of(record().members) & ~world_.server.in_service) != 0;
  if (lost(proposal.record) > lost(record()) || (shape_.replicas == 1 && is_partial)) {
    if (lost(proposal.record) > 0) world_.may_be_stale = 1;
    if (world_.given_up++ > 0) world_.may_refuse = 1;
  }
  return begin(std::move(proposal));
}

bool Run::write(int number) {
  Server& server = world_.server;
  const auto quorum = static_cast<int>(write_quorum(shape_.replicas));
  const Mask now = holders_in(record().members, number);
  const Mask next = holders_in(record().next, number);
  const auto is_enough = [&] {
    return std::popcount(now & serving()) >= quorum &&
           (server.counts_next == 0 || std::popcount(next & server.in_service) >= quorum);
  };
  if (!is_enough()) return false;
  if (server.has_epoch == 0) violate("a write is taken without an epoch");
  world_.sequences[number] = ++server.last;
  server.changed = 1;
  for_disks(now | next, [&](int disk) {
    if (!step(disk)) return;
    world_.disks[disk].writes |= bit(number);
    world_.disks[disk].logged |= bit(number);
    append_entry(disk, server.last);
  });
  server.owes_receipt = 0;
  if (!is_enough()) return false;
  world_.acknowledged |= bit(number);
  const bool may_lose = shape_.spares > 0 || world_.budget.losses > 0;
  if ((now & ~serving()) != 0 && may_lose) world_.degraded |= bit(number);
  if (needs_receipts(shape_.replicas, record().members.size())) {
    for_disks(now & serving(), [&](int disk) { server.receipts |= receipt_bit(disk, number); });
  }
  // Receipts multiply the states. They decide something only with a live backup, a drive that may
  // be given up, or another write.
  const bool matters = world_.budget.live != 0 || world_.degraded != 0 ||
                       std::ranges::count(world_.sequences, 0) == 0;
  if (matters && shape_.replicas > 1) server.owes_receipt = static_cast<uint8_t>(bit(number));
  return true;
}

void Run::write_receipt() {
  Server& server = world_.server;
  if (server.owes_receipt == 0 || serving() == 0) return;
  const Mask writes = server.owes_receipt;
  const Mask holding = holders_in(record().members, std::countr_zero(writes));
  write_marker(serving(), ++server.last);
  if (std::cmp_equal(std::popcount(holding & serving()), shape_.replicas))
    world_.receipted |= writes;
  server.changed = 1;
}

bool Run::bring_back(int disk) {
  Server& server = world_.server;
  const bool only_copy = shape_.replicas == 1 && has(disks_of(record().members), disk);
  const Disk& back = world_.disks[disk];
  if (!only_copy && !covers_everything()) return false;
  if (!record().has_member(drive_id(disk)) || record().switching) return false;
  const Kinship kinship =
      kinship_of_returning(read_identity(disk), record(), identities(server.in_service));
  const bool checks = shape_.without != Without::kReturnCheck;
  if (checks && (kinship == Kinship::kOtherHistory || back.position > server.last)) return false;
  if (checks && has_diverged(disk, record(), server.has_epoch == 0)) return false;
  if (only_copy && (kinship == Kinship::kOlderCopy || back.mark == Mark::kIndexLost)) return false;
  const Mask with_it = server.in_service | bit(disk);
  if (server.has_epoch == 0 && !may_decide(keep_members(record()), ids_of(with_it))) return false;
  server.in_service = with_it;
  if (!only_copy) {
    server.joining |= bit(disk);
    if (back.mark == Mark::kIndexLost) set_mark(disk, Mark::kNone);
    set_mark(disk, Mark::kFilling);
  }
  if (!has(server.in_service, disk)) return false;
  if (!begin(keep_members(record()))) {
    if (server.has_epoch == 0) server.in_service &= ~bit(disk);
    if (has(server.in_service, disk)) {
      store_identity(disk, with_promise_of(record(), read_identity(disk)));
    }
  }
  return has(server.in_service, disk);
}

// Gives the disk what the serving drives have of its share in `list`.
void Run::fill(int disk, const std::vector<drive::MemberRecord>& list) {
  Mask theirs = 0;
  for_disks(serving(), [&](int source) {
    theirs |= world_.disks[source].writes & writes_of(source, record().members);
  });
  const Mask share = writes_of(disk, list);
  const Mask writes = (world_.disks[disk].writes & ~share) | (theirs & share);
  if (writes == world_.disks[disk].writes || !step(disk)) return;
  // A drive on its way in does not make up for a restore that has overwritten the only copy.
  if (world_.may_be_stale != 0 && shape_.replicas == 1) world_.disks[disk].writes = writes;
  set_writes(disk, writes, list);
}

// Sends the marker after which the filled disks count.
void Run::end_fill(Mask disks) {
  Server& server = world_.server;
  const Position begun_at = server.last;
  write_marker(server.in_service, ++server.last);
  server.changed = 1;
  for_disks(disks & server.in_service, [&](int disk) { world_.disks[disk].log_start = begun_at; });
}

bool Run::end_move() {
  Server& server = world_.server;
  const std::vector<drive::MemberRecord> next = record().next;
  const bool one_leaves = next.size() < record().members.size();
  const Mask incoming = disks_of(next) & ~disks_of(record().members);
  const Mask gaining = one_leaves ? disks_of(next) : incoming;
  const auto are_there = [&] { return (gaining & ~server.in_service) == 0; };
  const auto lost = std::ranges::count_if(next, &drive::MemberRecord::is_lost);
  if (!are_there() || !covers_everything() || (one_leaves && lost >= shape_.replicas)) return false;
  for_disks(gaining, [&](int disk) { fill(disk, next); });
  const bool joint = shape_.without != Without::kOldMajority;
  if (!are_there() || (joint && !may_change(begin_switch(record())))) return false;
  end_fill(gaining);
  for_disks(incoming, [&](int disk) { set_mark(disk, Mark::kNone); });
  if (!are_there() || (joint && !change(begin_switch(record())))) return false;
  server.counts_next = 1;
  if (!change(end_switch(record()))) return false;
  server.counts_next = 0;
  server.joining &= ~incoming;
  return true;
}

bool Run::resync() {
  Server& server = world_.server;
  if (record().switching || server.has_epoch == 0) return false;
  bool joined = true;
  for_disks(server.joining & disks_of(record().members), [&](int disk) {
    if (!has(server.in_service, disk)) return;
    joined = joined && covers_everything();
    if (!joined) return;
    fill(disk, record().members);
    if (!has(server.in_service, disk)) return;
    end_fill(bit(disk));
    set_mark(disk, Mark::kNone);
    server.joining &= ~bit(disk);
  });
  if (!joined || (!record().next.empty() && !end_move())) return false;
  for_disks(server.in_service, [&](int disk) {
    const Mask kept = world_.disks[disk].writes & writes_of(disk, record().members);
    if (kept != world_.disks[disk].writes && step(disk)) set_writes(disk, kept, record().members);
  });
  return true;
}

bool Run::move_to(std::vector<drive::MemberRecord> next, std::optional<int> spare) {
  Server& server = world_.server;
  Proposal proposal = begin_move(record(), std::move(next));
  if (!may_change(proposal)) return false;
  if (spare) {
    drive::Identity identity = record();
    identity.drive = drive_id(*spare);
    identity.history = {};
    server.in_service |= bit(*spare);
    server.joining |= bit(*spare);
    store_identity(*spare, identity);
    set_mark(*spare, Mark::kFilling);
    if (!has(server.in_service, *spare)) return false;
  }
  if (change(std::move(proposal))) return true;
  if (spare) server.in_service &= ~bit(*spare);
  return false;
}

bool Run::command(int disk) {
  const Server& server = world_.server;
  if (event_.action == Action::kCancel || event_.action == Action::kAcceptLoss) {
    Proposal proposal = cancel_move(record());
    if (event_.action == Action::kAcceptLoss) {
      proposal = keep_members(record());
      give_up(proposal, drive_id(disk));
    }
    return may_change(proposal) && change(proposal);
  }
  if (!record().next.empty() || (server.joining & server.in_service) != 0) return false;
  int spare = shape_.drives;
  while (world_.disks[spare].identity != 0) ++spare;
  std::vector<drive::MemberRecord> next = record().members;
  if (event_.action == Action::kAdd) {
    next.push_back({slot_id(spare), drive_id(spare), 1});
    return move_to(std::move(next), spare);
  }
  const auto leaving = std::ranges::find_if(next, [&](const drive::MemberRecord& member) {
    return member.drive == drive_id(disk) || (member.is_lost() && member.slot == slot_id(disk));
  });
  if (!leaving->is_lost() && !has(server.in_service, disk) && !covers_everything()) return false;
  if (event_.action == Action::kReplace) {
    leaving->drive = drive_id(spare);
    return move_to(std::move(next), spare);
  }
  next.erase(leaving);
  return next.size() >= shape_.replicas && move_to(std::move(next), std::nullopt);
}

void Run::stop() {
  write_receipt();
  const Server& server = world_.server;
  if (server.changed != 0 && server.has_epoch != 0 && !record().switching &&
      shape_.without != Without::kLastGeneration) {
    (void)begin(keep_members(record()));
  }
  const bool has_all = (disks_of(record().members) & ~serving()) == 0 && !record().switching;
  if (world_.budget.live != 0 && has_all && world_.may_be_stale == 0 && world_.has_backup != 0) {
    world_.sealed = static_cast<uint8_t>(serving());
  }
  world_.server = {};
}

}  // namespace strata::protocol_model
