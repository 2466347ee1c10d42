// Drive: one folder with an index and blob files. It opens, connects and closes the drive's parts.
//
// Invariants
//   1. Only one process has the drive open, and its identity file says which drive it is.
//   2. After a failed write or flush the drive is out of service: nothing is written to it or read
//      from it any more. The same holds for a drive that waits; it returns as a new Drive.
//   3. The log holds a prefix of the changes meant for this drive, and its rows and blobs are the
//      result of these changes.
//   4. Once it is open, only its committer writes to the index: all others get a const Index.
//   5. It uses the folder that was locked, wherever its path leads later (FolderLock).
//
// Thread rule: any thread, unless a method says otherwise. All but the accessors may block.
#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "objstore/store/local/drive/blob_directory.h"
#include "objstore/store/local/drive/committer.h"
#include "objstore/store/local/drive/drive_folder.h"
#include "objstore/store/local/drive/drive_health.h"
#include "objstore/store/local/drive/drive_records.h"
#include "objstore/store/local/drive/drive_space.h"
#include "objstore/store/local/drive/identity.h"
#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/index_check.h"
#include "objstore/store/local/drive/reclaimer.h"

namespace strata::drive {

// How long a drive may take to respond before it is taken out of service.
inline constexpr Duration kDriveTimeout = std::chrono::seconds(30);
// The reason to give DriveHealth::take_out then.
[[nodiscard]] std::string timeout_reason(Duration waited);

class Drive {
 public:
  struct Setup {
    io::FileSystem& files;  // only to see where the path leads now
    std::string path;
    IndexCache& cache;
    size_t tag = 0;  // its number, given back in PendingChange::ended
    FolderLock lock;
    Identity identity;
    Durability durability = Durability::kStrict;
    // Shared by all that write to the same filesystems; null: the drive is alone on its own.
    io::SpaceLedger* ledger = nullptr;
    uint64_t reserve_file_bytes_max = kReserveFileBytes;
  };
  // Opens the index, frees what was dropped, removes blob files that no record owns.
  [[nodiscard]] static Result<std::unique_ptr<Drive>> open(Setup setup);
  // Once all drives have started: begins garbage collection, allocates the reserve file, and lets
  // writes wait for space.
  void begin_background_work();
  // Takes the drive out and releases its folder, so that it can be unmounted or opened again. Later
  // calls fail. kBusy if work in flight has not ended by the deadline.
  [[nodiscard]] Status close(const std::string& reason, Deadline deadline);
  ~Drive();
  Drive(const Drive&) = delete;
  Drive& operator=(const Drive&) = delete;

  // The parts.
  [[nodiscard]] const OpenFolder& folder() const noexcept { return folder_; }
  [[nodiscard]] DriveHealth& health() noexcept { return health_; }
  [[nodiscard]] const DriveHealth& health() const noexcept { return health_; }
  [[nodiscard]] DriveSpace& space() noexcept { return *space_; }
  [[nodiscard]] const DriveSpace& space() const noexcept { return *space_; }
  [[nodiscard]] BlobDirectory& blobs() noexcept { return blobs_; }
  [[nodiscard]] const BlobDirectory& blobs() const noexcept { return blobs_; }
  [[nodiscard]] DriveRecords records() const noexcept { return {*index_, seed_, health_}; }
  [[nodiscard]] const Index& index() const noexcept { return *index_; }
  [[nodiscard]] Committer& committer() noexcept { return *committer_; }
  // Scans report to it the deleted rows that they passed.
  [[nodiscard]] Reclaimer& reclaimer() const noexcept { return *reclaimer_; }

  [[nodiscard]] const Identity& identity() const noexcept { return identity_; }
  [[nodiscard]] const std::string& path() const noexcept { return folder_.path(); }
  [[nodiscard]] RecordSeed seed() const noexcept { return seed_; }
  [[nodiscard]] bool in_service() const noexcept { return health_.in_service(); }
  // A copy of the folder with an earlier position is out of date. Valid after close() too.
  [[nodiscard]] uint64_t last_sequence() const noexcept {
    return std::max(sequence_at_open_, committer_->last_sequence());
  }
  // How many damaged identity files and records open() repaired.
  [[nodiscard]] uint32_t repaired_at_open() const noexcept { return repaired_at_open_; }

  // Has the committer write and flush the batch, and leaves it empty; a failure takes the drive
  // out. The batch must own its values. May be called from a task of the committer.
  [[nodiscard]] Status write_now(Batch& batch);
  // Sets or clears a mark (drive_records.h) by write_now.
  [[nodiscard]] Status set_mark(std::string_view name, bool on);
  // Afterwards a start replays nothing that has been written so far.
  [[nodiscard]] Status checkpoint();
  // Frees the blobs that finished changes dropped. Files are removed at once, or, with
  // Durability::kRelaxed, after these changes are flushed. Small blobs go with a later write of the
  // committer, so without files the call does not block. Not on the committer's thread.
  void free_dropped(const std::vector<BlobName>& blobs);
  // Writes and flushes a new identity. One thread at a time, and none may read identity()
  // meanwhile.
  [[nodiscard]] Status change_identity(const Identity& identity) EXCLUDES(identity_mutex_);

  // Verifies the identity files, rewrites the damaged ones, and returns their number.
  [[nodiscard]] Result<uint32_t> check_identity() EXCLUDES(identity_mutex_);
  // Opens one of the index's files to verify all of it.
  [[nodiscard]] Result<IndexFileCheck> check_index_file(const IndexFile& file) const;
  // For an error with kReasonIndexDamaged: leaves a file on the drive, once, so that the next start
  // rebuilds the index from the other drives. Other errors are ignored.
  void mark_index_damaged(const Error& error);
  // Reads a little from the medium, past the page cache.
  [[nodiscard]] Status probe() const;

 private:
  explicit Drive(Setup& setup);  // takes the lock out of it
  [[nodiscard]] Status finish_open(const Setup& setup);
  [[nodiscard]] Status open_space(const Setup& setup);
  // Writes a small file of the drive's folder, on a full disk too.
  template <typename Write>
  [[nodiscard]] Status write_identity_file(Write write) {
    // In a folder that was emptied, an identity would pass for a drive that holds nothing.
    if (folder_.is_gone()) return health_.wait_for_folder();
    return space_->reserve().with_space(ReserveFile::Use::kFile, kIdentityBytesMax, write);
  }
  [[nodiscard]] Result<uint64_t> repair_log_start();
  void note_damage_at_open();
  [[nodiscard]] Status free_leftovers();
  [[nodiscard]] Status run_as_writer(std::function<Status()> work);
  [[nodiscard]] bool free_files(const std::vector<BlobName>& blobs);
  [[nodiscard]] Status start_reclaimer();

  OpenFolder folder_;
  Mutex identity_mutex_;  // held while the identity files are written, and while identity_ changes
  Identity identity_;
  const RecordSeed seed_;
  uint32_t repaired_at_open_ = 0;
  uint64_t sequence_at_open_ = 0;  // 0 too if the log could not be read
  std::atomic<bool> damage_noted_{false};
  DriveHealth health_{folder_};
  BlobDirectory blobs_{folder_, seed_, health_};
  std::unique_ptr<DriveSpace> space_;
  std::unique_ptr<Index> index_;
  std::unique_ptr<Committer> committer_;
  std::unique_ptr<Reclaimer> reclaimer_;
};

}  // namespace strata::drive
