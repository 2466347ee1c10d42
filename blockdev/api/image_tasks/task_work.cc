// ImageTasks: copies the data of an import or export, on the job's thread.
#include <algorithm>

#include "blockdev/api/image_tasks/image_tasks.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "blockdev/api/resources/volume_types.h"
#include "common/base/log.h"
#include "common/base/zeros.h"

namespace strata::cloud {
namespace {

// The idle timeout of the snapshot upload, which this server itself writes.
constexpr std::chrono::minutes kUploadIdleTimeout{60};

// A snapshot as the disk of an image.
class SnapshotContent final : public image::DiskContent {
 public:
  SnapshotContent(std::shared_ptr<const OpenSnapshot> snapshot, CloudSnapshots& snapshots,
                  worker::JobProgress& progress)
      : snapshot_(std::move(snapshot)), snapshots_(snapshots), progress_(progress) {}
  [[nodiscard]] uint64_t disk_bytes() const override { return snapshot_->manifest->size_bytes; }
  [[nodiscard]] bool has(uint64_t piece) const override {
    return snapshot_->manifest->find(piece) != nullptr;
  }
  [[nodiscard]] Status read(uint64_t piece, MutableBytes to) override {
    TRY(snapshots_.read_block(*snapshot_, static_cast<uint32_t>(piece), to));
    progress_.done_bytes.fetch_add(to.size());
    return {};
  }

 private:
  const std::shared_ptr<const OpenSnapshot> snapshot_;
  CloudSnapshots& snapshots_;
  worker::JobProgress& progress_;
};
static_assert(image::kPieceBytes == repository::kChunkBytes);

}  // namespace

Result<std::string> ImageTasks::work(const std::string& id, const worker::PeerLock& mine,
                                     worker::JobProgress& progress) {
  // Read the task under its lock: its previous server may just have finished it.
  UniqueLock lock(mutex_);
  const bool ended_here = unstored_.contains(id) && unstored_.at(id).state != TaskState::kActive;
  lock.unlock();
  TRY_ASSIGN(const auto found, stored_.find(id));
  if (ended_here || !found || found->state != TaskState::kActive) return id + " has ended";
  ImageTask task = *found;
  const Status done = task.is_import() ? import_disk(task, progress) : export_disk(task, progress);
  // After a lost lock or a shutdown the task stays active, and restarts here or on a peer.
  TRY(worker::check_held(&mine));
  if (!done.ok() && stopping_.load()) return done.error();
  task.state = done.ok() ? TaskState::kCompleted : TaskState::kFailed;
  if (!done.ok()) task.problem = done.error().message;
  bool cancelled = false;
  const Status noted = stored_.update(id, [&](ImageTask& now) {
    cancelled = now.state == TaskState::kCancelled;
    if (now.state == TaskState::kActive) now = task;
    return Status();
  });
  if (!noted.ok()) {
    log::error("images.task_not_noted", {{"task", id}, {"error", noted.error().message}});
    keep(task);
  }
  if (!done.ok()) return done.error();
  if (cancelled && task.is_import()) (void)snapshots_.remove(task.account, task.snapshot);
  log::info("images.task_done", {{"task", id}, {"snapshot", task.snapshot}});
  return id + " is done";
}

Status ImageTasks::import_disk(ImageTask& task, worker::JobProgress& progress) {
  // An earlier attempt may have left a snapshot.
  if (!task.snapshot.empty()) {
    const auto before = snapshots_.find_own(task.account, task.snapshot);
    if (!before.ok() && before.error().code != Code::kNotFound) return before.error();
    if (before.ok() && before->complete) return {};
    if (before.ok()) TRY(snapshots_.remove(task.account, task.snapshot));
  }
  TRY_ASSIGN(const auto file, files_.open(task.file));
  TRY_ASSIGN(const auto disk, image::open_image(task.format, *file));
  const uint64_t size = gib_of(disk->disk_bytes()) * kGiB;
  // If the task has no master key, the account may have enabled default encryption since.
  const EncryptionSpec encryption{.encrypted = !task.master.empty(), .key = task.master};
  TRY_ASSIGN(const auto data_key, snapshots_.encryption().decide(task.account, encryption, ""));
  // The token finds the snapshot of a server that died before the task named it.
  TRY_ASSIGN(
      const CloudSnapshot into,
      snapshots_.begin_upload(
          task.account, size, "", kUploadIdleTimeout,
          {.description = task.description, .tags = {}, .token = task.id, .data_key = data_key}));
  task.snapshot = into.id;
  task.master = into.key;
  task.file_bytes = file->size_bytes();
  Status done = stored_.update(task.id, [&task](ImageTask& now) -> Status {
    if (now.state != TaskState::kActive) return Error(Code::kClosed, "it was cancelled");
    now = task;
    return {};
  });
  if (done.ok()) done = copy_disk(into, *disk, progress);
  if (done.ok()) return {};
  // While this server stood still, a peer may have taken the task over and completed the snapshot.
  const auto left = snapshots_.find_own(task.account, into.id);
  if (left.ok() && left->complete) return {};
  (void)snapshots_.remove(task.account, into.id);
  return done;
}

Status ImageTasks::copy_disk(const CloudSnapshot& into, image::DiskImage& disk,
                             worker::JobProgress& progress) {
  const uint64_t end = disk.disk_bytes();
  progress.total_bytes.store(end);
  snapshot::UploadSummary claim;
  ByteVector piece(image::kPieceBytes);
  for (uint64_t offset = 0; offset < end; offset += piece.size()) {
    if (progress.cancelled.load()) return Error(Code::kClosed, "it was cancelled");
    offset = round_down(disk.next_data(offset), image::kPieceBytes);
    if (offset >= end) break;
    const uint64_t there = std::min<uint64_t>(piece.size(), end - offset);
    TRY_ASSIGN(const bool any, disk.read(offset, MutableBytes(piece).first(there)));
    progress.done_bytes.store(offset + there);
    if (!any) continue;
    std::ranges::fill(MutableBytes(piece).subspan(there), std::byte{0});
    if (is_zero(piece)) continue;
    TRY(snapshots_.deps().uploads.put(into.name, offset / piece.size(), repository::chunk_id(piece),
                                      piece, static_cast<unsigned>(offset * 100 / end)));
    ++claim.blocks;
  }
  progress.done_bytes.store(end);
  return snapshots_.complete_upload(into, claim);
}

Status ImageTasks::export_disk(ImageTask& task, worker::JobProgress& progress) {
  TRY_ASSIGN(const auto open, snapshots_.open(task.account, task.snapshot));
  progress.total_bytes.store(open->manifest->chunks.size() * image::kPieceBytes);
  SnapshotContent disk(open, snapshots_, progress);
  TRY_ASSIGN(const auto image, image::write_image(task.format, disk, snapshots_.deps().random));
  std::atomic<uint64_t> written{0};
  TRY(files_.write(task.account, task.file, *image, progress.cancelled, written));
  task.file_bytes = written.load();
  return {};
}

}  // namespace strata::cloud
