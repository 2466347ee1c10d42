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
// RocksDB's tables. kLocations, the locations of kData's values, is for usage() and merge() only.
// To these two kData is what format 1 wrote: values that RocksDB holds.
inline constexpr size_t kFamilies = 8;

// The table's name in the index, and in docs/internals/drive-format.md.
[[nodiscard]] std::string_view table_name(Table table) noexcept;

// kMemory: read only from the index's cache or the page cache, never from the device.
enum class Tier { kMemory, kDisk };

// Memory for records and index blocks that several drives share.
class IndexCache {
 public:
  // write_bytes: what the index of each drive may hold of changes that are in its segments and not
  // yet in its tables; 0: as much as is good for speed.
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
  // The same for kData without a copy: both stay as they are until the batch has been written.
  // prefetch: it will be read from this drive, so the page cache is to have it.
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

// A walk over a table as it was when the cursor was made.
class Cursor {
 public:
  ~Cursor();
  Cursor(Cursor&&) noexcept;
  void seek(std::string_view from);
  // Not in kData.
  void seek_last();
  void next();
  // False at the end and after an error: ask status() which.
  [[nodiscard]] bool valid() const;
  // Views that the next move ends.
  [[nodiscard]] std::string_view key() const;
  // Empty for a value of kData that cannot be read; read_value() says why.
  [[nodiscard]] std::string_view value() const;
  [[nodiscard]] Result<std::string_view> read_value() const;
  [[nodiscard]] Status status() const;
  // Deleted keys that it has walked over: each costs about as much as one that is there, until it
  // is merged away.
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

// What a table holds in its files and in memory, without value files. Deletions are records too.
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
  bool lost_values = false;  // it is missing, or ends in front of some of them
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
  // kCorrupt with kReasonIndexDamaged when its files are damaged, its segments too: nothing that
  // had been flushed is skipped. failed: called from any thread, more than once maybe, when a write
  // in the background failed; nothing more can be written then, whatever the code. reserve: space
  // for when the disk is full; null: the index fails then. All that is handed in outlives the
  // index.
  [[nodiscard]] static Result<std::unique_ptr<Index>> open(io::FileSystem& files,
                                                           const std::string& path,
                                                           IndexCache& cache,
                                                           std::function<void(const Error&)> failed,
                                                           ReserveFile* reserve = nullptr);
  // For reading only, without a lock and beside a process that has it open for writing: what it
  // held at this moment. Nothing may be written. A table that it does not have yet is empty. kIo or
  // kCorrupt may also mean that the other process has just removed a file: try again.
  [[nodiscard]] static Result<std::unique_ptr<Index>> open_to_read(io::FileSystem& files,
                                                                   const std::string& path,
                                                                   IndexCache& cache);
  // What the manifest and the tables say without any segment, and as far as they can be read.
  struct Outline {
    std::vector<IndexFile> files;
    std::optional<SegmentPoint> replay_from;  // absent if the table that has it is damaged
  };
  [[nodiscard]] static Result<Outline> outline(io::FileSystem& files, const std::string& path);
  ~Index();
  Index(const Index&) = delete;
  Index& operator=(const Index&) = delete;

  // Damage that did not keep it from opening. With kReasonIndexDamaged: the newest segment has
  // lost records that the tables have, and values with them. Else it has been repaired.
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
  // kNoCache: a walk over everything, which must not push out what readers want. It reads the
  // values of kData from the medium, and confirms its end by a second search.
  enum class Keep { kCache, kNoCache };
  // end: where the walk ends, exclusive, so that it does not look at what lies behind; empty: the
  // end of the table.
  [[nodiscard]] Cursor cursor(Table table, Keep keep = Keep::kCache,
                              std::string_view end = {}) const;
  [[nodiscard]] Batch batch() const;
  // About how many keys the table has.
  [[nodiscard]] uint64_t estimated_keys(Table table) const;
  // synced: durable when it returns. After a failure nothing more may be written.
  [[nodiscard]] Status write(Batch& batch, bool synced);

  // A synced write in steps, for a writer that must not block; only write() may. Whether a
  // batch of at most so many bytes can be written in this way now.
  [[nodiscard]] bool can_stage(size_t bytes) const;
  // What the caller is to write, as by File::write_stable_at; absent: write() does it all.
  struct Staged {
    io::File* file = nullptr;
    uint64_t offset = 0;
    Bytes bytes;
  };
  [[nodiscard]] std::optional<Staged> stage(Batch& batch);
  // True: the batch is durable and visible. False: write() has to do the rest.
  [[nodiscard]] Result<bool> staged_was_written(Batch& batch, const Status& outcome);

  // Notes in the file `head` how far the segments are flushed (log_head.h). By one thread at a
  // time, which need not be the writer.
  [[nodiscard]] Status note_flushed() const;
  // The last write before it is closed in order. Writes the tables out if there is space for them,
  // so that the next start has nothing to replay.
  void seal();
  // Read from the medium what a start needs beside the tables: CURRENT and the manifest, and the
  // records that it would replay. kCorrupt with kReasonIndexDamaged. The second returns their
  // bytes.
  [[nodiscard]] Status verify_manifest() const;
  [[nodiscard]] Result<uint64_t> verify_replay() const;
  // Reads every byte of every table file and compares its checksum; long. kCorrupt with
  // kReasonIndexDamaged.
  [[nodiscard]] Status verify() const;
  // The files that verify() reads, by number: for reading them by and by (index_check.h).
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

  // By number, missing ones with live values too; walks over the locations of all values.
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
  // The same for a complete segment. It is removed if a second source agrees with `segment` on
  // what was live in it.
  [[nodiscard]] Status remove_segment(const SegmentUsage& segment, const AsWriter& as_writer,
                                      const ValueCheck& check = {}) const;
  // Completes the newest segment.
  [[nodiscard]] Status end_segment(const AsWriter& as_writer) const;
  // Stops RocksDB from trying again and again to merge a damaged table, which would stall writes in
  // the end. Returns the damage, once for each table.
  [[nodiscard]] Status suspend_failing_merges() const;
  // Waits for the merges that RocksDB has begun or means to begin. For tests.
  void wait_for_merges() const;
  // Writes out what is in memory: a start replays from the last record on. From any thread.
  [[nodiscard]] Status checkpoint() const;
  // The same after an empty record, so that no earlier one is replayed.
  [[nodiscard]] Status checkpoint(const AsWriter& as_writer) const;
  // From any thread, and for good: merges end early, with kClosed.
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
  // For a reader that asks the device by itself: copies the end of the range if that is in memory,
  // and says where the rest is.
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
