// The private state of Index, shared by the files that implement it (index*.cc).
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/utilities/write_batch_with_index.h>
#include <rocksdb/write_batch.h>

#include <array>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <memory>
#include <string>
#include <utility>

#include "common/base/log.h"
#include "common/base/mutex.h"
#include "common/runtime/io/read_only_file_system.h"
#include "objstore/store/local/drive/index.h"
#include "objstore/store/local/drive/index_options.h"
#include "objstore/store/local/drive/log_head.h"
#include "objstore/store/local/drive/record_cache.h"
#include "objstore/store/local/drive/reserve_file.h"
#include "objstore/store/local/drive/segment_replay.h"
#include "objstore/store/local/drive/segment_writer.h"

namespace strata::drive {

// Turns off RocksDB's per-thread performance counters, which cost a twentieth of its time.
void disable_perf_counters();

// Returns an unused range of RecordCache key spaces, with one for each table.
[[nodiscard]] uint64_t new_cache_space();

[[nodiscard]] constexpr bool has_range_removals(Table table) {
  return table == Table::kLog || table == Table::kGone;
}

struct IndexCache::Impl {
  std::shared_ptr<rocksdb::Cache> cache;
  std::shared_ptr<RecordCache> records;
  size_t write_bytes = 0;
};

struct Batch::Impl {
  std::string operations;
  std::vector<std::string_view> values;  // parts of those of kData, in order
  std::deque<std::string> copies;        // of those that are not lent
  uint64_t value_bytes = 0;
  bool prefetch = false;
  std::optional<SegmentPoint> appended_at;  // while it is being written
};

struct Index::Impl : std::enable_shared_from_this<Index::Impl> {
  Impl(io::FileSystem& files, std::string folder, size_t open_max)
      : path(std::move(folder)), read_only_files(files), segments(files, path, open_max) {}

  const std::string path;
  io::ReadOnlyFileSystem read_only_files;  // used by RocksDB if the index is read-only
  mutable SegmentFiles segments;
  std::optional<SegmentWriter> writer;  // absent if the index is read-only
  LogHeadFile head;
  std::vector<Error> damage_at_open;
  std::unique_ptr<rocksdb::Env> env;
  ReserveFile* reserve = nullptr;
  std::function<void(const Error&)> failed;
  std::atomic<bool> reclaim_ends{false};
  MergeState merges;
  // Touched by the thread that frees space.
  std::array<bool, kFamilies> merges_suspended{};
  struct {
    std::atomic<uint64_t> records{0};
    std::atomic<uint64_t> removals{0};
    std::atomic<uint64_t> values_put{0};
    std::atomic<uint64_t> values_removed{0};
    std::atomic<uint64_t> overhead_bytes{0};
  } counted;
  std::unique_ptr<rocksdb::DB> database;
  // Under its empty key kMeta has the ReplayPoint. kLocations has a point there too, in the same
  // segment or an earlier one: the one that older programs read and write.
  std::array<rocksdb::ColumnFamilyHandle*, kFamilies> tables{};
  // The highest key of the values that format 1 wrote; absent if there are none.
  std::optional<std::string> last_old_key;
  // For a read-only index: the replayed records that RocksDB's files lack.
  std::unique_ptr<rocksdb::WriteBatchWithIndex> overlay;
  // Caches rows and locations that requests have read or are likely to; null if read-only.
  std::shared_ptr<RecordCache> records;
  const uint64_t cache_space = new_cache_space();
  mutable std::atomic<bool> has_cached{false};
  // Touched by the writer only.
  struct Touched {
    Table table;
    std::string_view key;
    std::optional<std::string_view> row{};
    std::optional<EncodedLocation> location{};
  };
  std::vector<Touched> touched;    // by the operations that were translated last
  rocksdb::WriteBatch writes;      // its memory is used again
  SegmentPoint replay_from{0, 0};  // as RocksDB was last told
  uint32_t checkpointed = 0;       // the segment at whose beginning a checkpoint was last begun
  // Counts active reads, writes and cursors. New ones back out once `closing` is set.
  std::atomic<size_t> uses{0};
  std::atomic<bool> closing{false};
  Mutex mutex;  // only for the wait on `unused`
  std::condition_variable unused;

  ~Impl() { close_files(); }
  void close_files() {
    if (!database) return;
    overlay.reset();
    for (rocksdb::ColumnFamilyHandle* table : tables) {
      if (table) database->DestroyColumnFamilyHandle(table);
    }
    const rocksdb::Status closed = database->Close();
    if (!closed.ok()) {
      log::warning("drive.index_close", {{"path", path}, {"text", closed.ToString()}});
    }
    database.reset();
    env.reset();
    // From here on another owner may use the folder.
    if (writer) writer->close();
    head.close();
    segments.close_all();
  }
  [[nodiscard]] rocksdb::ColumnFamilyHandle* table(Table which) const {
    return tables[static_cast<size_t>(which)];
  }
  // Reports the failure of a write that no commit waits for, and returns the outcome.
  Status reported(Status outcome) const {
    if (!outcome.ok() && outcome.error().code != Code::kClosed) failed(outcome.error());
    return outcome;
  }
  [[nodiscard]] bool may_be_old(std::string_view key) const {
    return last_old_key && key <= *last_old_key;
  }

  // index_open.cc. lenient: an unreadable table causes an error only when it is accessed.
  [[nodiscard]] Status open_tables_to_read(const std::shared_ptr<rocksdb::Cache>& cache,
                                           const std::optional<LogHead>& found, bool keep_open,
                                           bool lenient);
  // index.cc. What RocksDB holds under the key.
  [[nodiscard]] Result<Found> look_up(Table which, std::string_view key, Tier tier) const;
  // look_up() through the record cache, for kRows and kLocations. Tier::kDisk bypasses the cache,
  // because comparisons and repairs use it.
  [[nodiscard]] Result<Found> look_up_cached(Table which, std::string_view key, Tier tier) const;
  [[nodiscard]] RecordCache::Key cache_key(Table which, std::string_view key) const {
    return {cache_space + static_cast<uint64_t>(which), key};
  }
  // Absent if there is no such value, or with `blocked` set.
  [[nodiscard]] Result<std::optional<Value>> find(std::string_view key, Tier tier,
                                                  bool& blocked) const;
  [[nodiscard]] Result<Found> get_value(std::string_view key, Tier tier) const;
  // index_cursor.cc
  [[nodiscard]] std::unique_ptr<rocksdb::Iterator> iterator(
      Table which, const rocksdb::ReadOptions& options) const;
  // index_replay.cc. What a start has to replay, by the tables and by the head.
  [[nodiscard]] Result<std::optional<ReplayPoint>> stored_point(rocksdb::ReadTier tier) const;
  [[nodiscard]] Status check_replay_is_possible(const std::optional<LogHead>& found) const;
  // Give RocksDB, or the overlay, the records that its files lack.
  [[nodiscard]] Status replay(const std::optional<LogHead>& found);
  [[nodiscard]] Status replay_into_overlay(const std::optional<LogHead>& found);
  [[nodiscard]] Result<SegmentPoint> replay_into_tables(const std::optional<ReplayPoint>& point,
                                                        const std::optional<LogHead>& found,
                                                        uint64_t& replayed_bytes);
  [[nodiscard]] Result<bool> has_space_for_tables(uint64_t bytes) const;
  // index_write.cc. Returns where the record ends.
  [[nodiscard]] Result<SegmentPoint> translate(std::string_view operations, SegmentPoint values,
                                               rocksdb::WriteBatchBase& into);
  // Adds the point to `writes`, and gives them to RocksDB.
  [[nodiscard]] rocksdb::Status write_tables(const ReplayPoint& point, bool may_block);
  // keep: cache the new records, because they are likely to be read from this drive.
  void update_cache(bool keep);
  [[nodiscard]] Status append(Batch::Impl& batch);
  // Makes an appended batch visible. Returns false if that would block and may_block is false.
  [[nodiscard]] Result<bool> apply(Batch::Impl& batch, bool may_block);
  [[nodiscard]] Status write(Batch::Impl& batch, bool synced);
  [[nodiscard]] rocksdb::Status flush_tables(bool wait) const;
  // A property that is a number; 0 if it is not known.
  [[nodiscard]] uint64_t number(rocksdb::ColumnFamilyHandle* of, const std::string& name) const {
    uint64_t value = 0;
    return database->GetIntProperty(of, name, &value) ? value : 0;
  }
};

// Keeps the files open while it lives.
class Index::Use {
 public:
  explicit Use(Impl& impl) : impl_(&impl) {
    impl.uses.fetch_add(1);
    if (impl.closing.load()) release();
  }
  ~Use() { release(); }
  Use(const Use&) = delete;
  Use& operator=(const Use&) = delete;
  [[nodiscard]] Status status() const {
    if (impl_ != nullptr) return {};
    return Error(Code::kClosed, "the index has been closed");
  }

 private:
  void release() EXCLUDES(impl_->mutex) {
    if (impl_ == nullptr) return;
    Impl& impl = *std::exchange(impl_, nullptr);
    if (impl.uses.fetch_sub(1) == 1 && impl.closing.load()) {
      const MutexLock lock(impl.mutex);
      impl.unused.notify_all();
    }
  }
  Impl* impl_;
};

}  // namespace strata::drive
