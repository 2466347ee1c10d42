// A drive and the free space: what it lets in, and how it wins space back.
#include <algorithm>
#include <future>

#include "common/base/log.h"
#include "common/io/filesystem_traits.h"
#include "objstore/drive/drive.h"
#include "objstore/drive/index_options.h"

namespace strata::drive {

namespace {
// What a small change allocates beside its own bytes: the block that the log goes on in.
constexpr uint64_t kChangeSlackBytes = 16 * kKiB;
// So many eighths of the reserve file are for changes that remove something: one for their log, two
// for tables that must be written out first. The cleaner leaves more than that.
constexpr uint64_t kEighthsForDeletes = 3;
// Memory is dearer than a disk: there a drive holds this part.
constexpr uint64_t kHeldInMemoryDivisor = 4;
// With less than this many reserves free, a drive is short of space.
constexpr uint64_t kLowSpaceReserves = 2;
// How often one who waits for the committer looks whether that can go on.
constexpr Duration kWriterLookEvery = std::chrono::milliseconds(100);

uint64_t held_bytes(const std::string& path, uint64_t capacity_bytes) {
  const uint64_t bytes = Scale{capacity_bytes}(kReserveFileBytes);
  return std::max<uint64_t>(kReserveFileBytesMin,
                            io::is_in_memory(path) ? bytes / kHeldInMemoryDivisor : bytes);
}
}  // namespace

Status Drive::open_space() {
  io::SpaceLedger own;
  io::SpaceLedger& ledger = setup_.ledger != nullptr ? *setup_.ledger : own;
  TRY_ASSIGN(share_, ledger.join(files(), path(), io::SpaceLedger::User::kDrive));
  reserve_ = std::make_unique<ReserveFile>(
      ReserveFile::Wiring{.files = files(),
                          .path = io::join_path(path(), kReserveFileName),
                          .bytes = std::min(setup_.reserve_file_bytes_max,
                                            held_bytes(path(), share_->space().capacity_bytes)),
                          .share = *share_,
                          .lacking = [this] { reclaimer_->ask(); }});
  return {};
}

bool Drive::is_full() const {
  return share_->is_full();
}

size_t Drive::scaled(size_t full_bytes) const {
  return Scale{space().capacity_bytes}(full_bytes);
}

uint64_t Drive::room_beyond_reserve() {
  const uint64_t available = space().available_bytes;
  // Merging is what the reserve is for; half of it stays for deletes.
  const uint64_t beyond = available - std::min(available, share_->reserve_bytes() / 2);
  return std::max(beyond, reserve_->bytes_left() / 2);
}

// A committer that waits for room must not keep the reclaimer from making some.
Status Drive::run_as_writer(std::function<Status()> work) {
  const auto outcome = std::make_shared<std::promise<Status>>();
  std::future<Status> done = outcome->get_future();
  auto task = [this, outcome, work = std::move(work)](Index&) {
    const Status usable = health();
    outcome->set_value(usable.ok() ? work() : usable);
  };
  if (waits_for_room()) return Error(Code::kNoSpace, "the drive's writes wait for room");
  if (!committer_->run(std::move(task))) {
    return Error(Code::kBusy, "the drive takes no more work now");
  }
  while (!waits_for_room() && in_service()) {
    if (done.wait_for(kWriterLookEvery) == std::future_status::ready) return done.get();
  }
  TRY(health());
  return Error(Code::kNoSpace, "the drive's writes wait for room");
}

Status Drive::start_reclaimer() {
  const auto usable = [this] {
    look_for_folder();
    return health();
  };
  const auto short_of_space = [this] {
    return in_service() &&
           (is_full() || space().available_bytes < kLowSpaceReserves * share_->reserve_bytes());
  };
  const auto as_writer = [this](std::function<Status()> work) {
    return run_as_writer(std::move(work));
  };
  // The index itself reports a write that failed (index_failed).
  const auto failed = [this](const Error& error) {
    look_for_folder();
    if (!in_service()) return;
    log::warning("drive.reclaim", {{"path", path()}, {"error", error.message}});
    note_index_damage(error);
  };
  reclaimer_ = std::make_unique<Reclaimer>(
      Reclaimer::Wiring{.collector = {.index = *index_,
                                      .capacity_bytes = space().capacity_bytes,
                                      .room = [this] { return room_beyond_reserve(); },
                                      .usable = usable,
                                      .as_writer = as_writer,
                                      .check_value = small_record_check(seed_),
                                      .damaged = failed},
                        .short_of_space = short_of_space,
                        .failed = failed});
  return reclaimer_->start();
}

Error Drive::refused(const Error& error) const {
  return error.with_context("drive " + path());
}

Status Drive::check_space(uint64_t more_bytes) {
  const Status taken = share_->take(more_bytes);
  return taken.ok() ? taken : refused(taken.error());
}

Result<io::SpaceHold> Drive::hold_space(uint64_t more_bytes) {
  Result<io::SpaceHold> held = share_->hold(more_bytes);
  if (!held.ok()) return refused(held.error());
  return held;
}

Status Drive::check_fits(uint64_t more_bytes) {
  const Status fits = share_->fits(more_bytes);
  return fits.ok() ? fits : refused(fits.error());
}

Result<io::SpaceHold> Drive::check_claim(io::SpaceClaim& claim, uint64_t now_bytes,
                                         uint64_t later_bytes) {
  Result<io::SpaceHold> held = claim.expect(now_bytes, later_bytes);
  if (!held.ok()) return refused(held.error());
  return held;
}

Result<io::SpaceHold> Drive::hold_for_change(const Change& change) {
  const size_t weight = change.weight();
  const auto is_small = [](const Change::Adopt& adopt) { return adopt.blob.in_index; };
  if (std::ranges::any_of(change.adopts, is_small)) return hold_space(weight);
  if (reserve_->is_whole()) return share_->hold_always(weight);
  // What waits is written first: into the free space, and where that ends, into the reserve file.
  const uint64_t available = space().available_bytes;
  const uint64_t pending = share_->pending_bytes();
  const uint64_t covered = std::min(available, pending);
  const uint64_t uncovered = std::min<uint64_t>(pending - covered, committer_->waiting_weight());
  // Of what is free, others may take a part meanwhile.
  const uint64_t room = reserve_->bytes_left() + (available - covered) / 2;
  const uint64_t needed = 2 * (weight + uncovered) + kChangeSlackBytes;
  if (room < needed) {
    return Error(Code::kNoSpace,
                 "drive " + path() + " has no room left for any change; make some on its disk");
  }
  const bool removes = !change.deletes.empty() || !change.drops.empty();
  if (!removes && room < needed + reserve_->bytes_at_most() / 8 * kEighthsForDeletes) {
    return Error(
        Code::kNoSpace,
        "drive " + path() + " has room left for deletes only; delete something or add space");
  }
  return share_->hold_always(weight);
}

Result<io::SpaceHold> Drive::hold_for_repair(uint64_t bytes) {
  const uint64_t room = room_beyond_reserve();
  if (share_->pending_bytes() + bytes <= room) {
    io::SpaceHold held = share_->hold_always(bytes);
    if (share_->pending_bytes() <= room) return held;  // else another one asked in the same moment
  }
  return refused(Error(Code::kNoSpace, "the disk is too full for a repair"));
}

}  // namespace strata::drive
