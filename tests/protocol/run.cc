// The steps of an event, the events that no server takes part in, and the promises that are
// checked.
#include "tests/protocol/run.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

#include "objstore/store/local/protocol/sequence.h"

namespace strata::protocol_model {

using namespace store::local;

uint64_t sequence_of(Position position) {
  return epoch_start(position >> 8) + (position & 0xff);
}

World Run::create(const Shape& shape, IdentityPool& pool, Budget budget) {
  drive::Identity identity;
  identity.replicas = shape.replicas;
  for (int disk = 0; disk < shape.drives; ++disk) {
    identity.members.push_back({slot_id(disk), drive_id(disk), 1});
  }
  World world;
  world.budget = budget;
  world.server = {.record = pool.add(identity),
                  .in_service = disks_of(identity.members),
                  .last = epoch_position(1) + 1,
                  .has_epoch = 1};
  for (int disk = 0; disk < shape.drives; ++disk) {
    identity.drive = drive_id(disk);
    world.disks[disk] = {.identity = pool.add(identity), .position = world.server.last};
  }
  return world;
}

void Run::violate(const std::string& promise) {
  if (violation_.empty()) violation_ = promise;
}

// Comes before each write to a disk, and says whether that has an effect.
bool Run::step(int disk, bool at_identity) {
  if (!has(world_.server.in_service, disk)) return false;
  if (keeps_cuts_) cuts_.push_back({world_, steps_, identities_written_, at_identity});
  const bool fails = event_.fault == Fault::kFails || event_.fault == Fault::kFailsAfter;
  if (steps_++ != event_.fault_step || !fails) return true;
  world_.server.in_service &= ~bit(disk);
  failed_ |= bit(disk);
  return event_.fault == Fault::kFailsAfter;
}

bool Run::is_left_out(const drive::Identity& now, const drive::Identity& next) const {
  const drive::History& history = next.history;
  const bool same_generation = now.history.generation == history.generation;
  switch (shape_.without) {
    case Without::kPromise:
      return same_generation && history.promised > history.generation.number;
    case Without::kConfirmation:
      return same_generation && history.confirmed != now.history.confirmed;
    case Without::kWithdrawal:
      return history.generation.number < now.history.generation.number;
    default:
      return false;
  }
}

bool Run::store_identity(int disk, const drive::Identity& identity) {
  if (is_left_out(pool_[world_.disks[disk].identity], identity)) return true;
  if (step(disk, true)) {
    world_.disks[disk].identity = pool_.add(identity);
    if (shape_.without == Without::kSeparateRounds) {
      drive::Identity confirmed = identity;
      confirmed.history.confirmed = identity.history.generation;
      world_.disks[disk].identity = pool_.add(confirmed);
    }
    ++identities_written_;
  }
  return has(world_.server.in_service, disk);
}

drive::Identity Run::read_identity(int disk) const {
  drive::Identity identity = pool_[world_.disks[disk].identity];
  if (shape_.without == Without::kAttendance) identity.history.attended.clear();
  return identity;
}

std::vector<drive::Identity> Run::identities(Mask disks) const {
  std::vector<drive::Identity> all;
  all.reserve(kDisksMax);
  for_disks(disks, [&](int disk) { all.push_back(read_identity(disk)); });
  return all;
}

Decision Run::begin_generation(Proposal& proposal, Position last) {
  const Mask in_service = world_.server.in_service;
  // In the order of the lists, as the program writes them.
  std::vector<int> disks;
  std::vector<drive::Identity> drives;
  const drive::Identity& before = world_.server.record != 0 ? record() : proposal.record;
  Mask left = in_service;
  for (const auto* list : {&before.members, &before.next, &std::as_const(proposal.record.next)}) {
    for (const drive::MemberRecord& member : *list) {
      const int disk = disk_of(member.drive);
      if (member.is_lost() || !has(left, disk)) continue;
      left &= ~bit(disk);
      disks.push_back(disk);
      drives.push_back(read_identity(disk));
    }
  }
  const auto id = static_cast<uint16_t>(world_.generations + 1);
  const drive::Generation generation{next_generation(drives, sequence_of(last)),
                                     shape_.without == Without::kRandomIds ? uint64_t{1} : id};
  const Mask absent = disks_of(proposal.record.members) & ~in_service;
  if (shape_.without == Without::kTrueMajority &&
      2 * std::popcount(absent) == static_cast<int>(proposal.record.members.size())) {
    drives.push_back(proposal.record);  // one more that agrees to everything
    drives.back().drive = drive_id(std::countr_zero(absent));
  }
  const Decision decision = store::local::begin_generation(
      proposal, generation, std::move(drives), [&](size_t number, const drive::Identity& identity) {
        const bool stored = number >= disks.size() || store_identity(disks[number], identity);
        if (identity.history.generation == generation) world_.generations = id;
        return stored;
      });
  if (decision == Decision::kValid) return decision;
  // Only a drive that failed may be left with the lists of a proposal that is not valid.
  for_disks(decision == Decision::kRefused ? in_service : world_.server.in_service, [&](int disk) {
    if (pool_[world_.disks[disk].identity].history.generation != generation) return;
    violate("a refused change is stored on " + letters(bit(disk)));
  });
  return decision;
}

void Run::set_mark(int disk, Mark mark) {
  if (world_.disks[disk].mark != mark && step(disk)) world_.disks[disk].mark = mark;
}

void Run::append_entry(int disk, Position position) {
  Disk& one = world_.disks[disk];
  for (int write = 0; write < kWritesMax; ++write) {
    const Position sequence = world_.sequences[write];
    if (sequence >> 8 == position >> 8 && sequence < position) one.ended |= one.logged & bit(write);
  }
  one.position = std::max(one.position, position);
}

// Only its receipts.
drive::LogRecord Run::last_marker_of(int disk) const {
  drive::LogRecord marker;
  marker.marker = true;
  for (int write = 0; write < kWritesMax; ++write) {
    for (int holder = 0; holder < kDisksMax; ++holder) {
      if ((world_.disks[disk].receipts & receipt_bit(holder, write)) == 0) continue;
      add_receipt(marker.receipts, {drive_id(holder), sequence_of(world_.sequences[write])});
    }
  }
  return marker;
}

ChangeLog Run::log_of(int disk) const {
  const auto read = [this, disk](uint64_t after, const ChangeLog::Each& each) {
    std::array<int, kWritesMax> writes{};
    std::iota(writes.begin(), writes.end(), 0);
    std::ranges::sort(writes, {}, [this](int write) { return world_.sequences[write]; });
    for (const int write : writes) {
      drive::LogRecord entry;
      entry.sequence = sequence_of(world_.sequences[write]);
      entry.placement = static_cast<uint64_t>(write);
      if (!has(world_.disks[disk].logged, write) || entry.sequence <= after) continue;
      each(entry);
      if (!has(world_.disks[disk].ended, write)) continue;
      const bool failed = !has(world_.acknowledged, write) && shape_.without != Without::kFailures;
      entry.agreed = entry.sequence++;
      entry.failed = failed ? entry.agreed : 0;
      entry.marker = true;
      each(entry);
    }
    each(last_marker_of(disk));
  };
  const auto holders = [this](MemberSpan list, uint64_t write) {
    // By slot, so that those of lost drives are included.
    std::vector<drive::MemberRecord> slots(list.begin(), list.end());
    for (size_t i = 0; i < slots.size(); ++i) slots[i].drive = drive_id(static_cast<int>(i));
    std::vector<size_t> members;
    for_disks(holders_in(slots, static_cast<int>(write)),
              [&](int member) { members.push_back(static_cast<size_t>(member)); });
    return members;
  };
  return {read, holders};
}

bool Run::has_diverged(int disk, const drive::Identity& record, bool read_only) const {
  const drive::Identity& own = pool_[world_.disks[disk].identity];
  return is_of_other_history(divergence_of(own, log_of(disk), record), record, read_only);
}

// The acknowledged writes on the disk, but for those that the operator has given up with a drive,
// or by putting a live backup over it. One without a receipt then looks like a write that was under
// way. And a drive to which one is only being moved does not make up for its holders.
Mask Run::protected_on(int disk) const {
  const Disk& one = world_.disks[disk];
  const Mask writes = one.writes & world_.acknowledged & ~world_.forfeited;
  if (world_.may_be_stale == 0) return writes;
  const Mask exposed = world_.budget.live != 0 ? writes : world_.given_up > 0 ? world_.degraded : 0;
  const Mask proven = (one.ended | world_.receipted) & writes_of(disk, pool_[one.identity].members);
  return writes & (~exposed | proven);
}

void Run::write_marker(Mask disks, Position position) {
  world_.server.owes_receipt = 0;
  for_disks(disks, [&](int disk) {
    if (!step(disk)) return;
    append_entry(disk, position);
    if (shape_.without != Without::kReceipts)
      world_.disks[disk].receipts = static_cast<uint16_t>(world_.server.receipts);
  });
}

Mask Run::holders_in(const std::vector<drive::MemberRecord>& list, int write) const {
  return holders(list, shape_.replicas, write, shape_.drives);
}

// The writes that belong on the disk.
Mask Run::writes_of(int disk, const std::vector<drive::MemberRecord>& list) const {
  Mask writes = 0;
  for (int write = 0; write < kWritesMax; ++write) {
    if (has(holders_in(list, write), disk)) writes |= bit(write);
  }
  return writes;
}

// The program may remove an acknowledged write only from a drive on which it no longer belongs,
// and only if another has it.
void Run::set_writes(int disk, Mask writes, const std::vector<drive::MemberRecord>& list) {
  const Mask removed = protected_on(disk) & ~writes;
  world_.disks[disk].writes = writes;
  Mask kept = 0;
  for (const Disk& other : world_.disks) kept |= other.writes;
  if ((removed & (writes_of(disk, list) | ~kept)) != 0) {
    violate("an acknowledged write is erased from " + letters(bit(disk)));
  }
}

Mask Run::serving() const {
  return world_.server.in_service & ~world_.server.joining & disks_of(record().members);
}

// Every drive that serves has the acknowledged writes that belong on it. Where it may be stale,
// that holds for those which it could know of: the ones on the members that the server was given.
void Run::check_reads(Mask given, bool may_be_stale) {
  Mask known = may_be_stale ? 0 : world_.acknowledged;
  for_disks(given & disks_of(record().members),
            [&](int disk) { known |= protected_on(disk) & writes_of(disk, record().members); });
  for_disks(serving(), [&](int disk) {
    if ((known & writes_of(disk, record().members) & ~world_.disks[disk].writes) == 0) return;
    violate(letters(bit(disk)) + " serves without an acknowledged write");
  });
}

bool Run::dispatch() {
  const int disk = std::countr_zero(event_.disks);
  switch (event_.action) {
    case Action::kStart:
      return start();
    case Action::kStop:
      stop();
      return true;
    case Action::kKill:
      world_.server = {};
      return true;
    case Action::kWrite:
      return write(disk);
    case Action::kReceipt:
      write_receipt();
      return true;
    case Action::kOutage:
      world_.server.in_service &= ~event_.disks;
      return true;
    case Action::kReturn:
      return bring_back(disk);
    case Action::kResync:
      return resync();
    case Action::kLoseIndex:
      world_.disks[disk] = {.identity = world_.disks[disk].identity, .mark = Mark::kIndexLost};
      return true;
    case Action::kBackup:
      world_.backup = world_.disks;
      world_.has_backup = 1;
      return true;
    case Action::kRestore:  // the folders that were there are kept, and can be put back in turn
      for_disks(event_.disks, [&](int one) { std::swap(world_.disks[one], world_.backup[one]); });
      world_.may_refuse |= world_.may_be_stale;
      world_.may_be_stale = 1;
      world_.restored |= event_.disks;
      return true;
    default:
      return command(disk);
  }
}

bool Run::carry_out() {
  const bool starts = event_.action == Action::kStart;
  // After a clean stop, each drive knows that the others' copies are older.
  const Mask knowing = starts ? std::exchange(world_.sealed, 0) & ~world_.restored : 0;
  const bool done = dispatch();
  if (world_.server.record != 0) {
    check_reads(starts ? event_.disks & ~failed_ : world_.server.in_service,
                world_.may_be_stale != 0 && ((knowing & serving()) == 0 || event_.named != 0));
  }
  return done;
}

}  // namespace strata::protocol_model
