// Opens and closes a drive, connects its parts, and makes the writes that are not commits.
#include "objstore/store/local/drive/drive.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "common/base/buffer_pool.h"
#include "common/base/log.h"
#include "objstore/store/local/drive/drive_error.h"

namespace strata::drive {
namespace {

// How often a caller that waits for the committer checks that it can still make progress.
constexpr Duration kWriterPollInterval = std::chrono::milliseconds(100);

}  // namespace

std::string timeout_reason(Duration waited) {
  return fmt::format("it did not answer within {} ms",
                     std::chrono::duration_cast<std::chrono::milliseconds>(waited).count());
}

Drive::Drive(Setup& setup)
    : folder_(setup.files, setup.path, std::move(setup.lock)),
      identity_(setup.identity),
      seed_(RecordSeed::of_cluster(identity_.cluster)) {}

Drive::~Drive() {
  if (space_) space_->stop_waiting();
  if (committer_) committer_->stop();  // each of the two uses the other
  reclaimer_.reset();
  const bool was_open = committer_ != nullptr;
  committer_.reset();
  if (was_open && in_service()) {
    if (!index_->is_writer()) index_->take_writer();
    index_->seal();
  }
  index_.reset();  // its threads may report a failure until they have ended
}

Result<std::unique_ptr<Drive>> Drive::open(Setup setup) {
  std::unique_ptr<Drive> drive(new Drive(setup));
  const Status opened = drive->finish_open(setup);
  if (opened.ok()) return drive;
  if (drive->space_) drive->mark_index_damaged(opened.error());
  return with_drive_path(opened.error(), drive->path());
}

Status Drive::open_space(const Setup& setup) {
  io::SpaceLedger own;
  io::SpaceLedger& ledger = setup.ledger != nullptr ? *setup.ledger : own;
  TRY_ASSIGN(auto share, ledger.join(folder_.files(), path(), io::SpaceLedger::User::kDrive));
  space_ = std::make_unique<DriveSpace>(
      DriveSpace::Deps{.folder = folder_,
                       .reclaim = [this] { reclaimer_->request_squeeze(); },
                       .queued_weight = [this] { return committer_->waiting_weight(); }},
      std::move(share), setup.reserve_file_bytes_max);
  return {};
}

Status Drive::finish_open(const Setup& setup) {
  TRY(check_index_is_there(folder_.files(), path()));
  TRY(open_space(setup));
  // Upgrade before writing the first segment, which an older release would ignore.
  identity_.format = std::max(identity_.format, kSegmentsFormat);
  TRY_ASSIGN(repaired_at_open_, check_identity());
  const std::string blobs = io::join_path(path(), kBlobsFolder);
  TRY(io::create_directories(folder_.files(), blobs));
  const std::string index_path = io::join_path(path(), kIndexFolder);
  const auto failed = [this](const Error& error) { health_.index_failed(error); };
  TRY_ASSIGN(index_,
             Index::open(folder_.files(), index_path, setup.cache, failed, &space_->reserve()));
  note_damage_at_open();
  TRY(free_leftovers());
  TRY(blobs_.sweep(records()));
  TRY_ASSIGN(const uint64_t log_start, repair_log_start());
  if (const auto at = records().position(); at.ok()) sequence_at_open_ = at->sequence;
  committer_ = std::make_unique<Committer>(
      Committer::Deps{.index = *index_,
                      .seed = seed_,
                      .drive_tag = setup.tag,
                      .log_start = log_start,
                      .durability = setup.durability,
                      .health = [this] { return health_.check(); },
                      .failed = failed,
                      .freed = [this](uint64_t bytes) { reclaimer_->dropped(bytes); },
                      .group_bytes_max = space_->scaled(kGroupBytesMax)});
  TRY(committer_->start());
  return start_reclaimer();
}

void Drive::note_damage_at_open() {
  for (const Error& damage : index_->damage_at_open()) {
    log::error("corrupt", {{"drive", path()}, {"error", damage.to_string()}});
    if (damage.reason != kReasonIndexDamaged) ++repaired_at_open_;
  }
}

void Drive::begin_background_work() {
  space_->reserve().begin();
  space_->reserve().hold();
  reclaimer_->begin();
}

void Drive::mark_index_damaged(const Error& error) {
  if (error.reason != kReasonIndexDamaged || damage_noted_.exchange(true)) return;
  // Tables are also missing when the whole folder is gone, which is no damage.
  if (folder_.is_gone()) {
    (void)health_.wait_for_folder();
    return;
  }
  log::error("drive.index_damaged", {{"path", path()}, {"error", error.to_string()}});
  const Status noted = write_identity_file([&] {
    return io::write_file_atomic(folder_.files(), io::join_path(path(), kIndexDamagedName),
                                 as_bytes(std::string_view(error.message)));
  });
  if (!noted.ok()) (void)health_.write_failed(noted.error());
}

Status Drive::write_now(Batch& batch) {
  TRY(health_.check());
  const auto owned = std::make_shared<Batch>(std::exchange(batch, index_->batch()));
  const auto write = [this, owned] {
    Status written = index_->write(*owned, true);
    if (!written.ok()) health_.index_failed(written.error());
    return written;
  };
  const bool is_writer = !committer_ || committer_->is_own_thread();
  return is_writer ? write() : run_as_writer(write);
}

Status Drive::checkpoint() {
  return index_->checkpoint(
      [this](std::function<Status()> work) { return run_as_writer(std::move(work)); });
}

// If the stored start of the log is damaged, the whole log counts as trimmed. Rows and blobs are
// not affected.
Result<uint64_t> Drive::repair_log_start() {
  Result<uint64_t> stored = records().stored_log_start();
  if (stored.ok() || stored.error().code != Code::kCorrupt ||
      stored.error().reason == kReasonIndexDamaged) {
    return stored;
  }
  uint64_t last = 0;
  Cursor cursor = index_->cursor(Table::kLog);
  cursor.seek_last();
  TRY(cursor.status());
  if (cursor.valid()) {
    TRY_ASSIGN(last, decode_log_key(cursor.key()));
  }
  log::error("corrupt", {{"drive", path()}, {"error", stored.error().to_string()}});
  Batch batch = index_->batch();
  batch.put(Table::kMeta, kLogStartName, encode_number(seed_, kLogStartName, last));
  TRY(write_now(batch));
  ++repaired_at_open_;
  return last;
}

Status Drive::set_mark(std::string_view name, bool on) {
  Batch batch = index_->batch();
  if (on) {
    batch.put(Table::kMeta, name, "1");
  } else {
    batch.remove(Table::kMeta, name);
  }
  return write_now(batch);
}

Result<uint32_t> Drive::check_identity() {
  TRY(health_.check());
  const MutexLock lock(identity_mutex_);
  uint32_t repaired = 0;
  const Status done = write_identity_file([&]() -> Status {
    TRY_ASSIGN(repaired, repair_identity(folder_.files(), path(), identity_));
    return {};
  });
  if (!done.ok()) return health_.write_failed(done.error());
  return repaired;
}

Status Drive::change_identity(const Identity& identity) {
  TRY(health_.check());
  const MutexLock lock(identity_mutex_);
  Status written =
      write_identity_file([&] { return write_identity(folder_.files(), path(), identity); });
  if (!written.ok()) {
    health_.index_failed(Error(written.error().code,
                               "its identity could not be written: " + written.error().message));
    return with_drive_path(written.error(), path());
  }
  identity_ = identity;
  return {};
}

Status Drive::close(const std::string& reason, Deadline deadline) {
  health_.take_out(reason);
  space_->stop_waiting();
  TRY(committer_->stop_by(deadline));
  TRY(index_->close(deadline));
  folder_.release();
  return {};
}

// A committer that waits for space must not keep the reclaimer from making some.
Status Drive::run_as_writer(std::function<Status()> work) {
  const auto outcome = std::make_shared<std::promise<Status>>();
  std::future<Status> done = outcome->get_future();
  auto task = [this, outcome, work = std::move(work)](Index&) {
    const Status usable = health_.check();
    outcome->set_value(usable.ok() ? work() : usable);
  };
  if (space_->has_waiting_write()) return Error(Code::kNoSpace, "the drive's writes wait for room");
  if (!committer_->run(std::move(task))) {
    return Error(Code::kBusy, "the drive takes no more work now");
  }
  while (!space_->has_waiting_write() && in_service()) {
    if (done.wait_for(kWriterPollInterval) == std::future_status::ready) return done.get();
  }
  TRY(health_.check());
  return Error(Code::kNoSpace, "the drive's writes wait for room");
}

Status Drive::start_reclaimer() {
  const auto usable = [this] {
    health_.check_folder();
    return health_.check();
  };
  const auto short_of_space = [this] { return in_service() && space_->is_low(); };
  const auto as_writer = [this](std::function<Status()> work) {
    return run_as_writer(std::move(work));
  };
  // The index itself reports a write that failed (index_failed).
  const auto failed = [this](const Error& error) {
    health_.check_folder();
    if (!in_service()) return;
    log::warning("drive.reclaim", {{"path", path()}, {"error", error.message}});
    mark_index_damaged(error);
  };
  reclaimer_ = std::make_unique<Reclaimer>(
      Reclaimer::Deps{.collector = {.index = *index_,
                                    .capacity_bytes = space_->usage().capacity_bytes,
                                    .usable_bytes = [this] { return space_->maintenance_bytes(); },
                                    .usable = usable,
                                    .as_writer = as_writer,
                                    .check_value = small_record_check(seed_),
                                    .damaged = failed},
                      .short_of_space = short_of_space,
                      .failed = failed});
  return reclaimer_->start();
}

// Files are removed only once the change that dropped them is flushed: a crash could still undo it.
// False if the flush failed; the files and their records then stay until the next start.
bool Drive::free_files(const std::vector<BlobName>& blobs) {
  const auto is_file = [](const BlobName& blob) { return !blob.in_index; };
  if (std::ranges::none_of(blobs, is_file)) return true;
  if (!committer_->flush_ended(Deadline::after(kDriveTimeout)).ok()) return false;
  for (const BlobName& blob : blobs) {
    if (is_file(blob)) blobs_.remove(blob.id);
  }
  space_->reserve().refill();
  return true;
}

void Drive::free_dropped(const std::vector<BlobName>& blobs) {
  if (!blobs.empty() && free_files(blobs)) committer_->free_dropped(blobs);
}

Status Drive::free_leftovers() {
  Batch batch = index_->batch();
  Cursor cursor = index_->cursor(Table::kDropped);
  for (cursor.seek(""); cursor.valid(); cursor.next()) {
    if (const auto id = Id128::from_key(cursor.key())) {
      const Result<bool> unowned = records().is_unowned(*id);
      if (!unowned.ok()) continue;
      if (*unowned) {
        batch.remove(Table::kData, id->key());
        blobs_.remove(*id);
      }
    }
    batch.remove(Table::kDropped, cursor.key());
  }
  // Entries that index damage hides only leak space, which is no reason to keep the drive closed.
  Status walked = cursor.status();
  if (!walked.ok() && walked.error().reason != kReasonIndexDamaged) return walked;
  if (!walked.ok()) mark_index_damaged(walked.error());
  return batch.empty() ? Status() : write_now(batch);
}

Result<IndexFileCheck> Drive::check_index_file(const IndexFile& file) const {
  TRY(health_.check());
  return IndexFileCheck::open(folder_.files(), io::join_path(path(), kIndexFolder), file);
}

Status Drive::probe() const {
  TRY(health_.check());
  BufferPool pool(kBlobAlignment, 0);
  const BufferPool::Buffer buffer = pool.take();
  TRY_ASSIGN(const auto file, folder_.files().open(io::join_path(path(), kIdentityName),
                                                   io::OpenOptions{.direct = true}));
  TRY_ASSIGN(const size_t got, file->read_at(0, buffer.bytes()));
  return got > 0 ? Status() : Status(Error(Code::kCorrupt, "the identity file is empty"));
}

}  // namespace strata::drive
