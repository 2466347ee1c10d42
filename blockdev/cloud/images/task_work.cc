// ImageTasks: what a task does, on the thread of its job.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/cloud/disks/cloud_errors.h"
#include "blockdev/cloud/disks/volume_types.h"
#include "blockdev/cloud/images/image_tasks.h"
#include "common/base/log.h"

namespace strata::cloud {
namespace {

// How long a snapshot waits for its next piece: its writer is this server.
constexpr std::chrono::minutes kPiecePatience{60};

// A snapshot as the disk of an image.
class SnapshotContent final : public image::DiskContent {
 public:
  SnapshotContent(std::shared_ptr<const OpenSnapshot> snapshot, CloudSnapshots& snapshots,
                  snapshot::JobProgress& progress)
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
  snapshot::JobProgress& progress_;
};
static_assert(image::kPieceBytes == chunks::kChunkBytes);

bool is_zero(Bytes bytes) {
  return std::ranges::all_of(bytes, [](std::byte one) { return one == std::byte{0}; });
}

}  // namespace

Result<std::string> ImageTasks::work(const std::string& id, snapshot::JobProgress& progress) {
  ImageTask task;
  {
    const std::lock_guard lock(mutex_);
    task = tasks_.at(id);
  }
  const Status done = task.is_import() ? import_disk(task, progress) : export_disk(task, progress);
  // One that a stop of the server ended begins again at the next start.
  if (!done.ok() && stopping_.load()) return done.error();
  std::string unwanted;
  end(id, [&](ImageTask& now) {
    if (now.state != TaskState::kActive) {
      // Cancelled when it was nearly done.
      if (done.ok() && now.is_import()) unwanted = now.snapshot;
      return;
    }
    now.state = done.ok() ? TaskState::kCompleted : TaskState::kFailed;
    if (!done.ok()) now.problem = done.error().message;
  });
  if (!unwanted.empty()) (void)snapshots_.remove(task.account, unwanted);
  if (!done.ok()) return done.error();
  log::info("images.task_done", {{"task", id}, {"snapshot", task.snapshot}});
  return id + " is done";
}

Status ImageTasks::import_disk(const ImageTask& task, snapshot::JobProgress& progress) {
  // What a server before this one began.
  if (!task.snapshot.empty()) {
    const auto before = snapshots_.find_own(task.account, task.snapshot);
    if (!before.ok() && before.error().code != Code::kNotFound) return before.error();
    if (before.ok() && before->complete) return {};
    if (before.ok()) TRY(snapshots_.remove(task.account, task.snapshot));
  }
  TRY_ASSIGN(const auto file, files_.open(task.file));
  TRY_ASSIGN(const auto disk, image::open_image(task.format, *file));
  const uint64_t size = gib_of(disk->disk_bytes()) * kGiB;
  // Where none was chosen, the account may have set one since.
  const EncryptionWish encryption{.encrypted = !task.master.empty(), .key = task.master};
  TRY_ASSIGN(const auto data_key, snapshots_.encryption().decide(task.account, encryption, ""));
  TRY_ASSIGN(
      const CloudSnapshot into,
      snapshots_.begin_upload(task.account, size, "", kPiecePatience,
                              {.description = task.description, .tags = {}, .data_key = data_key}));
  Status done = edit(task.id, [&](ImageTask& now) {
    now.snapshot = into.id;
    now.master = into.key;
    now.file_bytes = file->size_bytes();
  });
  if (done.ok()) done = copy_disk(into, *disk, progress);
  if (!done.ok()) (void)snapshots_.remove(task.account, into.id);
  return done;
}

Status ImageTasks::copy_disk(const CloudSnapshot& into, image::DiskImage& disk,
                             snapshot::JobProgress& progress) {
  const uint64_t end = disk.disk_bytes();
  progress.total_bytes.store(end);
  snapshot::UploadClaim claim;
  ByteVector piece(image::kPieceBytes);
  for (uint64_t offset = 0; offset < end; offset += piece.size()) {
    if (progress.cancelled.load()) return Error(Code::kClosed, "it was cancelled");
    const uint64_t there = std::min<uint64_t>(piece.size(), end - offset);
    TRY_ASSIGN(const bool any, disk.read(offset, MutableBytes(piece).first(there)));
    progress.done_bytes.store(offset + there);
    if (!any) continue;
    std::ranges::fill(MutableBytes(piece).subspan(there), std::byte{0});
    if (is_zero(piece)) continue;
    TRY(snapshots_.ground().uploads.put(into.name, offset / piece.size(), chunks::chunk_id(piece),
                                        piece));
    ++claim.blocks;
    snapshots_.note_progress(into.name, static_cast<unsigned>(offset * 100 / end));
  }
  return snapshots_.complete_upload(into, claim);
}

Status ImageTasks::export_disk(const ImageTask& task, snapshot::JobProgress& progress) {
  TRY_ASSIGN(const auto open, snapshots_.open(task.account, task.snapshot));
  progress.total_bytes.store(open->manifest->chunks.size() * image::kPieceBytes);
  SnapshotContent disk(open, snapshots_, progress);
  TRY_ASSIGN(const auto image, image::write_image(task.format, disk, snapshots_.ground().random));
  std::atomic<uint64_t> written{0};
  TRY(files_.write(task.account, task.file, *image, progress.cancelled, written));
  return edit(task.id, [&](ImageTask& now) { now.file_bytes = written.load(); });
}

}  // namespace strata::cloud
