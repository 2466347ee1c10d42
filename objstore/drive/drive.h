// Drive: one directory that holds an index and blob files, and knows whether it can be trusted.
//
// Invariants
//   1. Only one process has the drive open, and the drive is who its identity file says.
//   2. After a write or flush that failed the drive is out of service for the rest of its life in
//      this process: nothing is written to it or read from it any more. So it is when it waits: it
//      comes back as another Drive.
//   3. What the log holds is a prefix of the changes meant for this drive, and its rows and blobs
//      are what these changes made.
//   4. Once it is open only its committer writes to the index: all others get a const Index.
//   5. It uses the folder that was locked, whatever its path comes to mean (FolderLock).
//
// Thread rule: every method from any thread, except where it says otherwise. Calls may block unless
// they say that they do not.
#pragma once

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/base/deadline.h"
#include "common/base/mutex.h"
#include "common/io/space_ledger.h"
#include "objstore/drive/blob_check.h"
#include "objstore/drive/blob_copy.h"
#include "objstore/drive/blob_file.h"
#include "objstore/drive/committer.h"
#include "objstore/drive/identity.h"
#include "objstore/drive/index.h"
#include "objstore/drive/index_check.h"
#include "objstore/drive/reclaimer.h"
#include "objstore/drive/record_format.h"
#include "objstore/drive/reserve_file.h"
#include "objstore/drive/small_blob.h"

namespace strata::drive {

// How long a drive may take to answer before it is taken out of service.
inline constexpr Duration kDriveAnswerMax = std::chrono::seconds(30);
// Why it went: for take_out.
[[nodiscard]] std::string unanswered(Duration waited);

// A drive's folder, locked and held open. The drive uses it through files() alone: the disk can be
// unmounted at any moment, and the bare path then means the empty mount point.
struct FolderLock {
  io::PinnedFolder folder;
  std::unique_ptr<io::FileLock> file;
  io::FileInfo when_locked;  // of the folder

  [[nodiscard]] io::FileSystem& files() const noexcept { return *folder.files; }
  // files() stays valid, and fails from now on.
  void release() {
    folder.handle.reset();
    file.reset();
  }
};

// What a directory holds, before it is opened.
struct DriveFolder {
  FolderLock lock;
  std::optional<Identity> identity;  // absent: the folder is empty
};
// Makes the folder if it is missing and locks it. kConflict when somebody has it open; kUnsupported
// or kCorrupt for an identity that this program must not touch; kInvalidArgument with
// kReasonForeignFolder for a folder with other things in it.
[[nodiscard]] Result<DriveFolder> look_at_folder(io::FileSystem& unpinned, const std::string& path);
inline constexpr std::string_view kReasonForeignFolder = "foreign_folder";
// kCorrupt with kReasonIndexDamaged if the drive has been in use and has no index. A new, empty one
// would make everything read as absent, and every blob file would be swept.
[[nodiscard]] Status check_index_is_there(io::FileSystem& files, const std::string& path);
// Whether the index is missing, or was found damaged (Drive::note_index_damage).
[[nodiscard]] bool is_index_damaged(io::FileSystem& files, const std::string& path);
// For a drive whose folder is locked: corrects single flipped bits in the index's files
// (flipped_bits.h) and returns how many. If all of them are good then, the mark of
// Drive::note_index_damage goes.
[[nodiscard]] Result<size_t> repair_index(io::FileSystem& files, const std::string& path);
// Puts the index aside, so that the drive opens as one that holds nothing. For a drive whose folder
// is locked, and that others can fill.
[[nodiscard]] Status discard_index(io::FileSystem& files, const std::string& path);
inline constexpr std::string_view kIndexFolder = "index";
inline constexpr std::string_view kBlobsFolder = "blobs";
inline constexpr std::string_view kRewriteSuffix = ".new";
inline constexpr std::string_view kIndexDamagedName = "index.damaged";

class Drive {
 public:
  struct Setup {
    io::FileSystem& files;  // only to see what the path means now
    std::string path;
    IndexCache& cache;
    size_t tag = 0;  // its number, given back in PendingChange::ended
    FolderLock lock;
    Identity identity;
    Durability durability = Durability::kStrict;
    // Shared by all who write to the same filesystems; null: the drive is alone on its own.
    io::SpaceLedger* ledger = nullptr;
    uint64_t reserve_file_bytes_max = kReserveFileBytes;
  };
  // Opens the index, frees what was dropped, removes blob files that no record owns.
  [[nodiscard]] static Result<std::unique_ptr<Drive>> open(Setup setup);
  // When the start has ended, for all drives: from now on it cleans, allocates what it holds for
  // its index on a full disk, and lets writes wait for room.
  void begin_background_work();
  ~Drive();
  Drive(const Drive&) = delete;
  Drive& operator=(const Drive&) = delete;

  [[nodiscard]] const Identity& identity() const noexcept { return setup_.identity; }
  [[nodiscard]] const std::string& path() const noexcept { return setup_.path; }
  [[nodiscard]] RecordSeed seed() const noexcept { return seed_; }
  [[nodiscard]] io::FileSystem& files() const noexcept { return setup_.lock.files(); }
  // For whatever is at the drive's path now.
  [[nodiscard]] io::FileSystem& unpinned_files() const noexcept { return setup_.files; }

  // Health: never blocks.
  [[nodiscard]] bool in_service() const noexcept { return !out_.load(std::memory_order_acquire); }
  [[nodiscard]] Status health() const;
  // It failed: only somebody's word brings it back.
  void take_out(const std::string& reason) { leave(reason, false); }
  // It did not fail, and what it was told to flush is there, but something hinders: it is taken
  // back by itself when it can be used again (usable.h, ReturnWatch).
  void let_wait(const std::string& reason) { leave(reason, true); }
  [[nodiscard]] bool waits() const noexcept { return waits_.load(); }
  // A write of the index failed: it takes no more, and the drive is out, or waits if nothing is
  // wrong with it.
  void index_failed(const Error& error);
  // Lets the drive wait when its folder is not there any more, as when its disk was unmounted or
  // the folder moved. May block.
  void look_for_folder();
  // For an error with kReasonIndexDamaged: leaves a mark on the drive, once, so that the next start
  // makes the index anew from the other drives. Other errors are passed over. May block.
  void note_index_damage(const Error& error);

  // Rows and small blobs. kCorrupt: the copy here is bad. kIo: it cannot be read.
  struct RowFound {
    bool would_block = false;
    std::optional<RowRecord> row;
  };
  [[nodiscard]] Result<RowFound> get_row(std::string_view key, Tier tier) const;
  // SmallRead::run on this drive.
  [[nodiscard]] Result<bool> read_small(SmallRead& read, Tier tier, MutableBytes buffer = {}) const;
  // The record of a small blob (small_blob.h), checked.
  [[nodiscard]] Result<std::string> small_record(const BlobName& blob) const;
  [[nodiscard]] Result<std::optional<BlobRecord>> blob_record(const Id128& id) const;

  // Blob files.
  [[nodiscard]] Result<BlobFileWriter> create_blob(const Id128& id);
  [[nodiscard]] Result<BlobFileReader> open_blob(const BlobName& blob) const;
  // For checking all of the blob's file, from the medium.
  [[nodiscard]] Result<BlobFileCheck> check_blob(const BlobName& blob) const;
  // What lies in one of the 256 folders of blob files.
  struct BlobEntry {
    std::string name;
    std::optional<Id128> id;  // of a blob; absent: the remains of a rewrite
  };
  [[nodiscard]] Result<std::vector<BlobEntry>> list_blobs(uint8_t folder) const;
  // When the entry's file was last written: wall time, milliseconds since 1970.
  [[nodiscard]] Result<int64_t> blob_modified_ms(uint8_t folder, const std::string& name) const;
  [[nodiscard]] Status remove_blob_entry(uint8_t folder, const std::string& name);
  // A file that no record owns; missing is fine.
  void remove_blob_file(const Id128& id);
  // The same for one of the index's files.
  [[nodiscard]] Result<IndexFileCheck> check_index_file(const IndexFile& file) const;
  // A copy of the blob, to be made or made anew in steps: kNoSpace when there is no room for it.
  [[nodiscard]] Result<BlobCopy> begin_copy(const BlobName& blob);
  // Replaces the blob's file by a copy that `from` supplies and that is verified on the way.
  [[nodiscard]] Status rewrite_blob(const BlobName& blob, BlobFileReader& from);

  // For new data that is written at once: kNoSpace when it would touch what is kept free.
  [[nodiscard]] Status check_space(uint64_t more_bytes);
  // The same for new data that waits to be written.
  [[nodiscard]] Result<io::SpaceHold> hold_space(uint64_t more_bytes);
  // The same question ahead of time: nothing is counted as written.
  [[nodiscard]] Status check_fits(uint64_t more_bytes);
  // The same for a blob that is on its way (io::SpaceClaim::expect).
  [[nodiscard]] Result<io::SpaceHold> check_claim(io::SpaceClaim& claim, uint64_t now_bytes,
                                                  uint64_t later_bytes);
  // For a change, until it has ended here. Small blobs are new data. Any other change gets kNoSpace
  // only when the log has next to no room left, and one that removes something gets it last.
  [[nodiscard]] Result<io::SpaceHold> hold_for_change(const Change& change);
  // For a small blob that a repair writes: it leaves half of what is kept for deletes.
  [[nodiscard]] Result<io::SpaceHold> hold_for_repair(uint64_t bytes);
  // The part of a limit that suits the size of the drive's disk (index_options.h).
  [[nodiscard]] size_t scaled(size_t full_bytes) const;
  // Whether new data is refused for lack of space. It is no fault of the drive.
  [[nodiscard]] bool is_full() const;
  // Whether a write waits until there is room: then the drive is not to be blamed for being slow.
  [[nodiscard]] bool waits_for_room() const noexcept { return reserve_->is_waited_for(); }
  // Writes wait no more, and those that do fail. Before the committer is stopped.
  void stop_waiting_for_room() { reserve_->end(); }
  [[nodiscard]] io::Space space() const { return share_->space(); }
  // What the drive has to do with its filesystem.
  [[nodiscard]] const io::SpaceShare& share() const noexcept { return *share_; }

  [[nodiscard]] Committer& committer() noexcept { return *committer_; }
  [[nodiscard]] const Index& index() const noexcept { return *index_; }
  // Who scans rows tells it what it walked over.
  [[nodiscard]] Reclaimer& reclaimer() const noexcept { return *reclaimer_; }
  // Frees the bytes of blobs that were dropped, by changes that have ended. Files go at once, or,
  // if these changes are not flushed (Durability::kRelaxed), when they have been; what lies in the
  // index goes with a later write of the committer, and without files the call does not block. Not
  // on the committer's thread.
  void free_dropped(const std::vector<BlobName>& blobs);

  // The last sequence in the log and what that entry says was agreed; both 0 for an empty log.
  struct Position {
    uint64_t sequence = 0;
    uint64_t agreed = 0;
  };
  [[nodiscard]] Result<Position> position() const;
  // A copy of its folder with an earlier position is out of date. Never blocks; also after close.
  [[nodiscard]] uint64_t last_sequence() const noexcept {
    return std::max(sequence_at_open_, committer_->last_sequence());
  }
  // Entries after `after`, in order; stops early when the function returns an error.
  [[nodiscard]] Status read_log(uint64_t after,
                                const std::function<Status(const LogRecord&)>& each) const;
  // Log entries up to this one may be missing.
  [[nodiscard]] Result<uint64_t> stored_log_start() const;
  // Set while the drive is being filled from others: what it holds is not yet a state of its own.
  [[nodiscard]] Result<bool> filling() const;
  // Whether it is set because a start was cut short that compared the drive with others.
  [[nodiscard]] Result<bool> is_filled_at_start() const;
  // Marks under a name, in kMeta; written by write_now.
  [[nodiscard]] Status set_mark(std::string_view name, bool on);
  [[nodiscard]] Result<bool> has_mark(std::string_view name) const;
  // Reads a little from the medium, past the page cache.
  [[nodiscard]] Status probe() const;
  // Who it is now; flushed. By one thread at a time, which nobody reads identity() beside.
  [[nodiscard]] Status change_identity(const Identity& identity);
  // Compares the files of the identity with what they should be: how many were damaged, and have
  // been written anew.
  [[nodiscard]] Result<uint32_t> check_identity();
  // The same, when the drive was opened; the note of the log's start counts too.
  [[nodiscard]] uint32_t repaired_at_open() const noexcept { return repaired_at_open_; }
  // Takes the drive out and lets go of its folder, so that it can be unmounted or opened anew. What
  // is asked of it afterwards fails. kBusy when something under way has not ended by the deadline.
  [[nodiscard]] Status close(const std::string& reason, Deadline deadline);

  // Has the committer write it, flushed, and leaves it empty; a failure takes the drive out. It has
  // no lent values. From a task of the committer too.
  [[nodiscard]] Status write_now(Batch& batch);
  // Afterwards a start replays nothing that has been written so far.
  [[nodiscard]] Status checkpoint();

  // A failure of a write on this drive, from wherever: out of service unless it is kNoSpace or
  // kBusy (too many open files), which say nothing of the drive.
  Error write_failed(const Error& error);

 private:
  Drive(Setup setup);
  [[nodiscard]] Status finish_open();
  [[nodiscard]] Status open_space();
  // Small files of the drive's folder find room on a full disk too.
  template <typename Write>
  [[nodiscard]] Status write_identity_file(Write write) {
    // In a folder that was emptied, an identity would pass for a drive that holds nothing.
    if (is_folder_gone()) return wait_for_folder();
    return reserve_->with_room(ReserveFile::Use::kFile, kIdentityBytesMax, write);
  }
  void leave(const std::string& reason, bool waits);
  // Whether its path no longer leads to its folder.
  [[nodiscard]] bool has_moved() const;
  // The same, or the folder has been emptied.
  [[nodiscard]] bool is_folder_gone() const;
  // let_wait for a folder that is gone; returns that as an error.
  Error wait_for_folder();
  [[nodiscard]] Result<uint64_t> repair_log_start();
  void note_damage_at_open();
  // Whether two different reads of the index agree that the blob has no record.
  [[nodiscard]] Result<bool> is_unowned(const Id128& id) const;
  [[nodiscard]] Status sweep();
  [[nodiscard]] Status free_leftovers();
  [[nodiscard]] Status run_as_writer(std::function<Status()> work);
  [[nodiscard]] std::string blob_path(const Id128& id) const;
  [[nodiscard]] std::string blob_folder(uint8_t folder) const;
  [[nodiscard]] Status make_blob_folder(const Id128& id);
  [[nodiscard]] bool free_files(const std::vector<BlobName>& blobs);
  [[nodiscard]] Status start_reclaimer();
  [[nodiscard]] Error refused(const Error& error) const;
  [[nodiscard]] uint64_t room_beyond_reserve();

  Setup setup_;
  // Held while the files of the identity are written, and while setup_.identity changes.
  Mutex identity_mutex_ ACQUIRED_BEFORE(mutex_);
  uint32_t repaired_at_open_ = 0;
  uint64_t sequence_at_open_ = 0;  // 0 too if the log could not be read
  RecordSeed seed_;
  std::unique_ptr<io::SpaceShare> share_;
  std::unique_ptr<ReserveFile> reserve_;
  std::unique_ptr<Index> index_;
  std::unique_ptr<Committer> committer_;
  std::unique_ptr<Reclaimer> reclaimer_;
  std::atomic<bool> out_{false};
  std::atomic<bool> waits_{false};
  std::atomic<bool> damage_noted_{false};
  mutable Mutex mutex_;
  std::string reason_ GUARDED_BY(mutex_);
  std::set<std::string> folders_ GUARDED_BY(mutex_);  // blob folders known to be flushed
};

// Marks. filling: the drive is being filled, what it holds is no state of its own. strays: there
// may be rows and blobs whose placement is not this drive's.
inline constexpr std::string_view kFillingName = "filling";
inline constexpr std::string_view kFillingAtStart = "2";  // its value then; else "1"
inline constexpr std::string_view kStraysName = "strays";

}  // namespace strata::drive
