#include "objstore/drive/drive.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/log.h"

namespace strata::drive {

std::string unanswered(Duration waited) {
  return fmt::format("it did not answer within {} ms",
                     std::chrono::duration_cast<std::chrono::milliseconds>(waited).count());
}

Drive::Drive(Setup setup)
    : setup_(std::move(setup)), seed_(RecordSeed::of_cluster(setup_.identity.cluster)) {}

Drive::~Drive() {
  if (reserve_) reserve_->end();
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
  std::unique_ptr<Drive> drive(new Drive(std::move(setup)));
  const Status opened = drive->finish_open();
  if (opened.ok()) return drive;
  if (drive->reserve_) drive->note_index_damage(opened.error());
  return opened.error().with_context("drive " + drive->path());
}

Status Drive::finish_open() {
  TRY(check_index_is_there(files(), path()));
  TRY(open_space());
  // Before the first segment is written, which an older program would pass over.
  setup_.identity.format = kDriveFormat;
  TRY_ASSIGN(repaired_at_open_, check_identity());
  const std::string blobs = io::join_path(path(), kBlobsFolder);
  TRY(io::create_directories(files(), blobs));
  const std::string index_path = io::join_path(path(), kIndexFolder);
  const auto failed = [this](const Error& error) { index_failed(error); };
  TRY_ASSIGN(index_, Index::open(files(), index_path, setup_.cache, failed, reserve_.get()));
  note_damage_at_open();
  TRY(free_leftovers());
  TRY(sweep());
  TRY_ASSIGN(const uint64_t log_start, repair_log_start());
  if (const Result<Position> at = position(); at.ok()) sequence_at_open_ = at->sequence;
  committer_ = std::make_unique<Committer>(
      Committer::Wiring{.index = *index_,
                        .seed = seed_,
                        .drive_tag = setup_.tag,
                        .log_start = log_start,
                        .durability = setup_.durability,
                        .health = [this] { return health(); },
                        .failed = failed,
                        .freed = [this](uint64_t bytes) { reclaimer_->dropped(bytes); },
                        .group_bytes_max = scaled(kGroupBytesMax)});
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
  reserve_->begin();
  reserve_->hold();
  reclaimer_->begin();
}

Status Drive::health() const {
  if (in_service()) return {};
  const MutexLock lock(mutex_);
  return Error(Code::kIo, fmt::format("drive {} is out of service: {}", path(), reason_));
}

void Drive::leave(const std::string& reason, bool waits) {
  {
    const MutexLock lock(mutex_);
    if (out_.load(std::memory_order_relaxed)) return;
    reason_ = reason;
    waits_ = waits;
    out_.store(true, std::memory_order_release);
  }
  log::error("drive.out", {{"path", path()}, {"reason", reason}});
}

bool Drive::has_moved() const {
  const auto there = unpinned_files().info(path());
  if (!there.ok()) {
    return there.error().code == Code::kNotFound || there.error().code == Code::kInvalidArgument;
  }
  // Some filesystems renumber a folder, so it is asked again. A dead disk cannot answer.
  const auto now = files().info(path());
  if (!now.ok() && now.error().code == Code::kNotFound) return true;
  const io::FileInfo& own = now.ok() ? *now : setup_.lock.when_locked;
  return own.device != there->device || own.inode != there->inode;
}

bool Drive::is_folder_gone() const {
  if (has_moved()) return true;
  const auto identity = read_identity(files(), path());
  return !identity.ok() && identity.error().code == Code::kNotFound;
}

Error Drive::wait_for_folder() {
  Error gone(Code::kNotFound, "its folder is gone");
  let_wait(gone.message);
  return gone;
}

void Drive::look_for_folder() {
  if (in_service() && is_folder_gone()) (void)wait_for_folder();
}

void Drive::note_index_damage(const Error& error) {
  if (error.reason != kReasonIndexDamaged || damage_noted_.exchange(true)) return;
  // Tables are also missing when the whole folder is gone, which is no damage.
  if (is_folder_gone()) {
    (void)wait_for_folder();
    return;
  }
  log::error("drive.index_damaged", {{"path", path()}, {"error", error.to_string()}});
  const Status noted = write_identity_file([&] {
    return io::write_file_atomic(files(), io::join_path(path(), kIndexDamagedName),
                                 as_bytes(std::string_view(error.message)));
  });
  if (!noted.ok()) (void)write_failed(noted.error());
}

void Drive::index_failed(const Error& error) {
  // A file that could not be made: the folder may be gone, and then nothing has been lost.
  if (error.code == Code::kNotFound || error.code == Code::kInvalidArgument ||
      error.reason == kReasonIndexDamaged) {
    look_for_folder();
  }
  // Too many open files, or no space left: the index can be opened again when that has passed.
  if (error.code == Code::kBusy || error.code == Code::kNoSpace) {
    let_wait(error.message);
  } else {
    take_out(error.message);
  }
}

Error Drive::write_failed(const Error& error) {
  if (error.code == Code::kNoSpace || error.code == Code::kBusy) return error;
  // A file that could not be made because there is no folder for it any more: nothing was written
  // that could have been lost.
  const bool no_folder = error.code == Code::kNotFound || error.code == Code::kInvalidArgument;
  if (no_folder) look_for_folder();
  take_out(error.to_string());  // if it is not out already
  return error;
}

Status Drive::write_now(Batch& batch) {
  TRY(health());
  const auto owned = std::make_shared<Batch>(std::exchange(batch, index_->batch()));
  const auto write = [this, owned] {
    Status written = index_->write(*owned, true);
    if (!written.ok()) index_failed(written.error());
    return written;
  };
  const bool is_writer = !committer_ || committer_->is_own_thread();
  return is_writer ? write() : run_as_writer(write);
}

Status Drive::checkpoint() {
  return index_->checkpoint(
      [this](std::function<Status()> work) { return run_as_writer(std::move(work)); });
}

Result<Drive::RowFound> Drive::get_row(std::string_view key, Tier tier) const {
  TRY(health());
  TRY_ASSIGN(Index::Found found, index_->get(Table::kRows, key, tier));
  RowFound out;
  if (found.state == Index::Found::State::kWouldBlock) out.would_block = true;
  if (found.state == Index::Found::State::kFound) {
    TRY_ASSIGN(out.row, decode_row(seed_, key, found.value));
  }
  return out;
}

Result<bool> Drive::read_small(SmallRead& read, Tier tier, MutableBytes buffer) const {
  TRY(health());
  return read.run(*index_, seed_, tier, buffer);
}

Result<std::string> Drive::small_record(const BlobName& blob) const {
  TRY(health());
  TRY_ASSIGN(Index::Found found, index_->get(Table::kData, blob.id.key(), Tier::kDisk));
  if (found.state != Index::Found::State::kFound) {
    return Error(Code::kCorrupt, "a small blob is missing from the index");
  }
  TRY(decode_small(seed_, blob, found.value));
  return std::move(found.value);
}

Result<std::optional<BlobRecord>> Drive::blob_record(const Id128& id) const {
  TRY_ASSIGN(Index::Found found, index_->get(Table::kBlobs, id.key(), Tier::kDisk));
  if (found.state != Index::Found::State::kFound) return std::optional<BlobRecord>();
  TRY_ASSIGN(BlobRecord record, decode_blob(seed_, id, found.value));
  return std::optional<BlobRecord>(record);
}

Result<Drive::Position> Drive::position() const {
  Cursor cursor = index_->cursor(Table::kLog);
  cursor.seek_last();
  if (!cursor.valid()) {
    TRY(cursor.status());
    return Position{};
  }
  TRY_ASSIGN(const uint64_t sequence, decode_log_key(cursor.key()));
  TRY_ASSIGN(const LogRecord last, decode_log(seed_, sequence, cursor.value()));
  return Position{.sequence = sequence, .agreed = last.agreed};
}

Status Drive::read_log(uint64_t after, const std::function<Status(const LogRecord&)>& each) const {
  Cursor cursor = index_->cursor(Table::kLog);
  for (cursor.seek(encode_log_key(after + 1)); cursor.valid(); cursor.next()) {
    TRY_ASSIGN(const uint64_t sequence, decode_log_key(cursor.key()));
    TRY_ASSIGN(const LogRecord entry, decode_log(seed_, sequence, cursor.value()));
    TRY(each(entry));
  }
  return cursor.status();
}

Result<uint64_t> Drive::stored_log_start() const {
  TRY_ASSIGN(const Index::Found found, index_->get(Table::kMeta, kLogStartName, Tier::kDisk));
  if (found.state != Index::Found::State::kFound) return uint64_t{0};
  return decode_number(seed_, kLogStartName, found.value);
}

// Where the note of it is damaged nobody may rely on the log; all else that the drive holds is as
// good as ever.
Result<uint64_t> Drive::repair_log_start() {
  Result<uint64_t> stored = stored_log_start();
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

Result<bool> Drive::filling() const {
  return has_mark(kFillingName);
}

Result<bool> Drive::is_filled_at_start() const {
  TRY_ASSIGN(const Index::Found found, index_->get(Table::kMeta, kFillingName, Tier::kDisk));
  return found.state == Index::Found::State::kFound && found.value == kFillingAtStart;
}

Result<bool> Drive::has_mark(std::string_view name) const {
  TRY_ASSIGN(const Index::Found found, index_->get(Table::kMeta, name, Tier::kDisk));
  return found.state == Index::Found::State::kFound;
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
  TRY(health());
  const MutexLock lock(identity_mutex_);
  uint32_t repaired = 0;
  const Status done = write_identity_file([&]() -> Status {
    TRY_ASSIGN(repaired, repair_identity(files(), path(), setup_.identity));
    return {};
  });
  if (!done.ok()) return write_failed(done.error());
  return repaired;
}

Status Drive::change_identity(const Identity& identity) {
  TRY(health());
  const MutexLock lock(identity_mutex_);
  Status written = write_identity_file([&] { return write_identity(files(), path(), identity); });
  if (!written.ok()) {
    index_failed(Error(written.error().code,
                       "its identity could not be written: " + written.error().message));
    return written.error().with_context("drive " + path());
  }
  setup_.identity = identity;
  return {};
}

Status Drive::close(const std::string& reason, Deadline deadline) {
  take_out(reason);
  reserve_->end();
  TRY(committer_->stop_by(deadline));
  TRY(index_->close(deadline));
  setup_.lock.release();
  return {};
}

std::string Drive::blob_path(const Id128& id) const {
  const std::string hex = id.to_hex();
  return fmt::format("{}/{}/{}/{}", path(), kBlobsFolder, hex.substr(kBlobFolderDigitAt), hex);
}

Status Drive::make_blob_folder(const Id128& id) {
  if (has_moved()) return wait_for_folder();
  const std::string folder = io::parent_path(blob_path(id));
  const MutexLock lock(mutex_);
  if (folders_.contains(folder)) return {};
  // This one only: where those above it are gone, the drive is gone.
  Status made = files().create_directory(folder);
  if (!made.ok() && made.error().code != Code::kAlreadyExists) return made;
  TRY(files().sync_directory(io::parent_path(folder)));
  folders_.insert(folder);
  return {};
}

Result<BlobFileWriter> Drive::create_blob(const Id128& id) {
  TRY(health());
  const Status folder = make_blob_folder(id);
  if (!folder.ok()) return write_failed(folder.error());
  auto writer = BlobFileWriter::create(files(), blob_path(id), seed_, id, std::nullopt);
  if (!writer.ok()) return write_failed(writer.error());
  return writer;
}

Result<BlobFileReader> Drive::open_blob(const BlobName& blob) const {
  TRY(health());
  return BlobFileReader::open(files(), blob_path(blob.id), seed_, blob.id, blob.size_bytes);
}

void Drive::remove_blob_file(const Id128& id) {
  if (!in_service()) return;  // swept when the drive is next opened
  const Status removed = files().remove_file(blob_path(id));
  if (!removed.ok() && removed.error().code != Code::kNotFound) {
    log::warning("drive.remove", {{"path", blob_path(id)}, {"error", removed.error().to_string()}});
  }
}

Result<BlobCopy> Drive::begin_copy(const BlobName& blob) {
  TRY(health());
  const Status folder = make_blob_folder(blob.id);
  if (!folder.ok()) return write_failed(folder.error());
  const std::string target = blob_path(blob.id);
  const std::string fresh = target + std::string(kRewriteSuffix);
  auto writer = BlobFileWriter::create(files(), fresh, seed_, blob.id, blob.size_bytes);
  if (!writer.ok()) {
    (void)files().remove_file(fresh);  // it may have got a part of its space
    return write_failed(writer.error());
  }
  return BlobCopy(*this, blob, target, fresh, std::move(writer).value());
}

Status Drive::rewrite_blob(const BlobName& blob, BlobFileReader& from) {
  TRY_ASSIGN(BlobCopy copy, begin_copy(blob));
  TRY(copy.step(from, blob.size_bytes + kRunBytesMax));
  return {};
}

}  // namespace strata::drive
