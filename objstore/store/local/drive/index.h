// Index: the ordered key-value store of one drive, built on a log of segments and RocksDB. This
// header exposes no RocksDB types.
//
// A write is one record in a segment (segment_format.h), and that is what makes it durable. RocksDB
// gets it without a log of its own, and a start replays the records that its files lack. Values of
// kData are not given to RocksDB: they stay in their record, and it keeps their location.
//
// Thread rule: const methods from any thread (a cursor by one at a time). The others are the
// writer's: at first the thread that opened the index, then whichever has called take_writer. Every
// call may block, except reads with Tier::kMemory and those that say otherwise.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/deadline.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"
#include "objstore/store/local/drive/segment_format.h"

namespace strata::drive {

// kMeta: numbers by name. kRows: rows. kData: small blobs. kBlobs: owned blobs. kDropped: blobs
// that no row names any more and whose bytes are still there. kLog: recent changes. kGone: what was
// deleted while the drive is being filled.
enum class Table { kMeta, kRows, kData, kBlobs, kDropped, kLog, kGone, kLocations };
inline constexpr size_t kTables = 7;
// The number of RocksDB column families. kLocations, which locates kData's values, is valid only
// for usage() and merge(). For those two, kData means the values that format 1 stored in RocksDB.
inline constexpr size_t kFamilies = 8;

// The table's name in the index, and in docs/internals/drive-format.md.
[[nodiscard]] std::string_view table_name(Table table) noexcept;

// kMemory: read only from the index's cache or the page cache, never from the device.
enum class Tier { kMemory, kDisk };

// Memory for records and index blocks that several drives share.
class IndexCache {
 public:
  // write_bytes: the memtable budget of each drive's index; 0: sized for speed.
  explicit IndexCache(size_t bytes, size_t write_bytes = 0);
  ~IndexCache();
  IndexCache(const IndexCache&) = delete;
  IndexCache& operator=(const IndexCache&) = delete;

 private:
  friend class Index;
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Writes that become visible and durable together. Made by Index::batch.
class Batch {
 public:
  ~Batch();
  Batch(Batch&&) noexcept;
  Batch& operator=(Batch&&) noexcept;
  // The value is first followed by second.
  void put(Table table, std::string_view key, std::string_view first, std::string_view second = {});
  // A zero-copy put() into kData: both buffers must stay unchanged until the batch is written.
  // prefetch: load the value into the page cache, because reads will use this drive.
  void lend_value(std::string_view key, Bytes first, Bytes second, bool prefetch);
  void remove(Table table, std::string_view key);
  // Every key in [from, to), of kLog or kGone.
  void remove_range(Table table, std::string_view from, std::string_view to);
  void clear();
  [[nodiscard]] size_t bytes() const;
  [[nodiscard]] bool empty() const;

 private:
  friend class Index;
  struct Impl;
  Batch();
  std::unique_ptr<Impl> impl_;
};

// An iterator over a snapshot of one table.
class Cursor {
 public:
  ~Cursor();
  Cursor(Cursor&&) noexcept;
  void seek(std::string_view from);
  // Not supported for kData.
  void seek_last();
  void next();
  // False at the end and after an error: ask status() which.
  [[nodiscard]] bool valid() const;
  // The views are valid until the cursor moves.
  [[nodiscard]] std::string_view key() const;
  // Empty for a value of kData that cannot be read; read_value() says why.
  [[nodiscard]] std::string_view value() const;
  [[nodiscard]] Result<std::string_view> read_value() const;
  [[nodiscard]] Status status() const;
  // The number of deleted keys skipped. Each costs about as much as a live key until it is merged
  // away.
  [[nodiscard]] uint64_t deleted_passed() const noexcept;

 private:
  friend class Index;
  struct Impl;
  explicit Cursor(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

class ReserveFile;

// The reason of errors that say that files of the index are damaged, not a single record.
inline constexpr std::string_view kReasonIndexDamaged = "index_damaged";
// kUnsupported with this reason: the index is whole, and in a format that this build cannot read.
inline constexpr std::string_view kReasonIndexNewer = "index_newer";
[[nodiscard]] Error newer_index(std::string_view evidence);

// A file that holds tables or values, and the checksum of all of it.
struct IndexFile {
  uint64_t number = 0;  // never given twice
  std::string name;     // in the index's folder
  uint64_t size_bytes = 0;
  std::string checksum;  // CRC32C, as RocksDB keeps it
};

// A table's size in files and memtables, excluding value files. Tombstones count as records.
struct TableUsage {
  uint64_t bytes = 0;
  uint64_t records = 0;
  uint64_t deletions = 0;
};

// A segment, and the values of kData that are in it.
struct SegmentUsage {
  uint32_t number = 0;
  bool complete = true;  // nothing more is written to it
  uint64_t bytes = 0;
  bool lost_values = false;  // it is missing, or truncated before some live values
  uint64_t values = 0;
  uint64_t value_bytes = 0;
  std::string first_key{};
  std::string last_key{};
};

// A file in which format 1 keeps values of kData. A removed value counts as live until the table
// has been merged.
struct ValueFile {
  std::string name;  // in the index's folder
  uint64_t live_bytes = 0;
  uint64_t garbage_bytes = 0;
};

class Index {
 public:
  // Opens the index for writing. kCorrupt with kReasonIndexDamaged if its files or segments are
  // damaged: flushed data is never skipped. failed: called from any thread, possibly repeatedly,
  // when a background write fails; no more writes are possible then, whatever the error code.
  // reserve: space for a full disk; if null, a full disk fails the index. All arguments outlive it.
  [[nodiscard]] static Result<std::unique_ptr<Index>> open(io::FileSystem& files,
                                                           const std::string& path,
                                                           IndexCache& cache,
                                                           std::function<void(const Error&)> failed,
                                                           ReserveFile* reserve = nullptr);
  // Opens a read-only snapshot without locking, even while another process is writing. A table that
  // does not exist yet reads as empty. kIo or kCorrupt may also mean that the writer has just
  // removed a file: try again.
  [[nodiscard]] static Result<std::unique_ptr<Index>> open_to_read(io::FileSystem& files,
                                                                   const std::string& path,
                                                                   IndexCache& cache);
  // The state recorded in the manifest and the tables, as far as readable. It needs no segment.
  struct Outline {
    std::vector<IndexFile> files;
    std::optional<SegmentPoint> replay_from;  // absent if the table that has it is damaged
  };
  [[nodiscard]] static Result<Outline> outline(io::FileSystem& files, const std::string& path);
  ~Index();
  Index(const Index&) = delete;
  Index& operator=(const Index&) = delete;

  // The non-fatal damage found by open(). kReasonIndexDamaged: the newest segment has lost records
  // that the tables include, and their values. Any other damage has been repaired.
  [[nodiscard]] const std::vector<Error>& damage_at_open() const noexcept;

  // The writer gives up its role, or a thread takes it up while nobody has it.
  void release_writer();
  void take_writer();
  [[nodiscard]] bool is_writer() const noexcept;

  struct Found {
    enum class State { kFound, kAbsent, kWouldBlock };
    State state = State::kAbsent;
    std::string value;
  };
  [[nodiscard]] Result<Found> get(Table table, std::string_view key, Tier tier) const;
  // A value of kData, to be read in parts. It stays readable while this lives.
  class Value;
  // Absent with Tier::kMemory: it would need disk I/O. kCorrupt: there is no such value.
  [[nodiscard]] Result<std::optional<Value>> find_value(std::string_view key, Tier tier) const;
  // kNoCache is for full scans, which must not evict hot data. Such a cursor reads kData's values
  // from the medium, and confirms the end of the table with a second seek.
  enum class Keep { kCache, kNoCache };
  // end: an exclusive upper bound, beyond which no key is read; empty: the end of the table.
  [[nodiscard]] Cursor cursor(Table table, Keep keep = Keep::kCache,
                              std::string_view end = {}) const;
  [[nodiscard]] Batch batch() const;
  // About how many keys the table has.
  [[nodiscard]] uint64_t estimated_keys(Table table) const;
  // synced: durable when it returns. After a failure nothing more may be written.
  [[nodiscard]] Status write(Batch& batch, bool synced);

  // Staging splits a synced write into non-blocking steps; only write() may block. can_stage()
  // returns whether a batch of up to `bytes` can be staged now.
  [[nodiscard]] bool can_stage(size_t bytes) const;
  // The I/O that the caller must do, as by File::write_stable_at. If absent, call write() instead.
  struct Staged {
    io::File* file = nullptr;
    uint64_t offset = 0;
    Bytes bytes;
  };
  [[nodiscard]] std::optional<Staged> stage(Batch& batch);
  // True: the batch is durable and visible. False: write() has to do the rest.
  [[nodiscard]] Result<bool> staged_was_written(Batch& batch, const Status& outcome);

  // Saves the segments' flushed position in the file `head` (log_head.h). One thread at a time,
  // which need not be the writer.
  [[nodiscard]] Status update_head() const;
  // The last write before a clean shutdown. Flushes the memtables if there is space, so that the
  // next start has nothing to replay.
  void seal();
  // Verify, on the medium, CURRENT and the manifest, and the records that a start would replay.
  // Damage is kCorrupt with kReasonIndexDamaged. verify_replay() returns the records' size.
  [[nodiscard]] Status verify_manifest() const;
  [[nodiscard]] Result<uint64_t> verify_replay() const;
  // Reads every byte of every table file and compares its checksum; long. kCorrupt with
  // kReasonIndexDamaged.
  [[nodiscard]] Status verify() const;
  // The files that verify() reads, ordered by number, for incremental checks (index_check.h).
  [[nodiscard]] Result<std::vector<IndexFile>> files() const;

  // Counted since it was opened. Does not block.
  struct Activity {
    uint64_t records = 0;   // written
    uint64_t removals = 0;  // writes that removed some, or began a segment
    uint64_t values_put = 0;
    uint64_t values_removed = 0;
    uint64_t overhead_bytes = 0;  // written to segments, and not values
  };
  [[nodiscard]] Activity activity() const noexcept;
  [[nodiscard]] Result<TableUsage> usage(Table table) const;
  [[nodiscard]] std::vector<ValueFile> value_files() const;

  // The segments by number, including missing ones with live values. Scans all value locations.
  [[nodiscard]] Result<std::vector<SegmentUsage>> segments() const;

  // Has the writer run a function.
  using AsWriter = std::function<Status(std::function<Status()>)>;
  // Whether a value of kData matches the checksum that it holds. Null: values have none.
  using ValueCheck = std::function<Status(std::string_view key, std::string_view value)>;
  // The following calls free space, and may take long. One thread at a time; reads and writes go
  // on. After kNoSpace or kCorrupt the index works as before.
  //
  // Rewrites the table's files with keys from `from` to `to` (empty: to the last), without what was
  // deleted. Value files with no live value go.
  [[nodiscard]] Status merge(Table table, std::string_view from, std::string_view to) const;
  // Moves the file's live values to the newest segment. A file with a bad one stays: kCorrupt.
  [[nodiscard]] Status empty_value_file(const std::string& name, const AsWriter& as_writer,
                                        const ValueCheck& check = {}) const;
  // Moves a complete segment's live values likewise. Removes it only if an independent check agrees
  // with `segment` on which values were live.
  [[nodiscard]] Status remove_segment(const SegmentUsage& segment, const AsWriter& as_writer,
                                      const ValueCheck& check = {}) const;
  // Completes the newest segment.
  [[nodiscard]] Status end_segment(const AsWriter& as_writer) const;
  // Stops RocksDB from trying again and again to merge a damaged table, which would stall writes in
  // the end. Returns the damage, once for each table.
  [[nodiscard]] Status suspend_failing_merges() const;
  // Waits for the merges that RocksDB has begun or means to begin. For tests.
  void wait_for_merges() const;
  // Flushes the memtables, so that a start replays only from the last record. Any thread.
  [[nodiscard]] Status checkpoint() const;
  // The same after an empty record, so that no earlier one is replayed.
  [[nodiscard]] Status checkpoint(const AsWriter& as_writer) const;
  // Permanently cancels merges, which end early with kClosed. Any thread.
  void stop_reclaiming() const;

  // From any thread: closes the files, so that the index can be reopened; from then on every call
  // fails with kClosed. Waits for reads and cursors in progress: kBusy, and a later call may
  // succeed, when they have not ended by the deadline. No batch may live and no write may be in
  // flight.
  [[nodiscard]] Status close(Deadline deadline);

 private:
  friend class Cursor;
  friend class Batch;
  struct Impl;
  class Use;
  class Mover;
  class Evacuation;
  explicit Index(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;  // cursors and values hold it too
};

class Index::Value {
 public:
  [[nodiscard]] uint64_t size() const noexcept { return file_ ? location_.bytes : bytes_.size(); }
  // The range lies inside the value. False with Tier::kMemory: it would need disk I/O.
  [[nodiscard]] Result<bool> read(uint64_t offset, MutableBytes out, Tier tier) const;
  // For callers that do their own disk I/O: read_from_memory() copies the tail of the range that is
  // still buffered, and returns the file range left to read.
  struct Rest {
    std::shared_ptr<io::File> file;
    uint64_t offset = 0;
    MutableBytes out;
  };
  [[nodiscard]] Rest read_from_memory(uint64_t offset, MutableBytes out) const;

 private:
  friend class Index;
  std::shared_ptr<const Impl> index_;
  std::shared_ptr<io::File> file_;  // null: it is in bytes_
  ValueLocation location_;
  std::string bytes_;
};

}  // namespace strata::drive
