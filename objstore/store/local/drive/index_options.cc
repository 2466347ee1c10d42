// Builds RocksDB's options, and forwards its log messages and background errors.
#include "objstore/store/local/drive/index_options.h"

#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>

#include <atomic>
#include <bit>
#include <cstdarg>
#include <cstdio>
#include <cstring>

#include "common/base/descriptors.h"
#include "common/base/log.h"
#include "objstore/store/local/drive/index_format.h"
#include "objstore/store/local/drive/index_shape.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

static_assert(ROCKSDB_MAJOR * 100 + ROCKSDB_MINOR < 709 ||
                  ROCKSDB_MAJOR * 100 + ROCKSDB_MINOR > 806,
              "RocksDB 7.9 to 8.6 may drop records when a merge meets a bad block: use 7.8, or 8.7 "
              "and later");

namespace {

// The share of each memtable used for its Bloom filter. Most lookups are for older rows and blobs,
// and the filter saves them a memtable search.
constexpr double kNewestFilterShare = 0.02;
// Files that stay open: beyond, a lookup may have to open one, which reads its ends. A segment
// holds some thousands of small objects, so this is about ten million of them. A drive takes this
// share of the files that the process may have open; where these are few, a larger share. Tables
// get half of them up to kOpenTablesFew, and at least a quarter. The segments get the rest.
constexpr uint64_t kOpenFilesMax = 4096;
constexpr uint64_t kOpenFilesShare = 32;
constexpr uint64_t kOpenFilesFew = 256;
constexpr uint64_t kOpenFilesShareOfFew = 16;
constexpr uint64_t kOpenFilesMin = 6;
constexpr uint64_t kOpenTablesDivisor = 4;
constexpr uint64_t kOpenTablesFew = 64;
// RocksDB keeps max_open_files less this many tables open.
constexpr int kRocksdbOtherFiles = 10;
// Each shard of the table cache rounds its share up, so the default of 64 shards keeps 64 tables
// open under any limit.
constexpr uint64_t kOpenTablesPerShard = 16;
constexpr size_t kTableBlockBytes = 8 * kKiB;
// A lookup of a value wants one key of a block.
constexpr size_t kValueTableBlockBytes = 4 * kKiB;
constexpr size_t kMetadataBlockBytes = 4 * kKiB;
// A part of a merge takes this share of the disk, a quarter of what is kept free, within bounds.
constexpr uint64_t kMergeDivisor = 64;
constexpr uint64_t kMergeFilesMin = 4;
constexpr uint64_t kMergeFilesMax = 25;
// The manifest grows with every merge; from this size on it is rewritten.
constexpr size_t kManifestBytesMax = 64 * kMiB;

// In the text of RocksDB's errors for a full disk.
constexpr const char* kNoSpaceText = "No space left on device";

// Hands RocksDB's warnings to our log and drops the rest.
class ForwardingLogger final : public rocksdb::Logger {
 public:
  explicit ForwardingLogger(std::string path)
      : rocksdb::Logger(rocksdb::InfoLogLevel::ERROR_LEVEL), path_(std::move(path)) {}
  using rocksdb::Logger::Logv;
  void Logv(const char* format, va_list arguments) override {
    std::array<char, 512> line{};
    std::vsnprintf(line.data(), line.size(), format, arguments);
    // A merge that waits for space logs this every second.
    if (std::strstr(line.data(), kNoSpaceText) != nullptr) return;
    log::warning("drive.index", {{"path", path_}, {"text", std::string_view(line.data())}});
  }

 private:
  std::string path_;
};

class FailureListener final : public rocksdb::EventListener {
 public:
  FailureListener(MergeState& merges, std::function<void(const Error&)> failed)
      : merges_(merges), failed_(std::move(failed)) {}
  // Both are called on the thread that then does the job.
  void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo&) override { thread_flushes = true; }
  void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo& job) override {
    thread_flushes = thread_failed_for_good = false;
    if (job.compaction_reason == rocksdb::CompactionReason::kManualCompaction) {
      merges_.flush_may_be_partial = false;
    }
  }
  void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo& job) override {
    for (size_t i = 0; i < kFamilies && job.status.IsCorruption(); ++i) {
      if (job.cf_name == kTableNames[i]) ++merges_.failures[i];
    }
  }
  void OnBackgroundError(rocksdb::BackgroundErrorReason reason, rocksdb::Status* status) override {
    if (status->IsShutdownInProgress()) return;
    // Nothing is lost: what was to be merged is still there, and RocksDB tries again. The error of
    // a flush is never cleared: later flushes would wait for that one for ever.
    const bool harmless = status->IsNoSpace() || status->IsCorruption();
    if (reason == rocksdb::BackgroundErrorReason::kCompaction && harmless) {
      *status = rocksdb::Status::OK();
      return;
    }
    thread_failed_for_good = true;
    if (!failure_reported_.exchange(true))
      failed_(to_error(*status, "the index could not be written"));
  }
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status,
                            bool* auto_recovery) override {
    *auto_recovery = false;  // a drive that failed once stays out
  }

 private:
  MergeState& merges_;
  std::function<void(const Error&)> failed_;
  std::atomic<bool> failure_reported_{false};
};

uint64_t open_files_max() {
  const uint64_t allowed = descriptors_max();
  const uint64_t few = std::min(kOpenFilesFew, allowed / kOpenFilesShareOfFew);
  const uint64_t share = std::max(allowed / kOpenFilesShare, few);
  return std::clamp(share, kOpenFilesMin, kOpenFilesMax);
}

uint64_t open_tables_max() {
  const uint64_t files = open_files_max();
  return std::max(files / kOpenTablesDivisor, std::min(files / 2, kOpenTablesFew));
}

int table_cache_shard_bits() {
  const uint64_t shards = std::max<uint64_t>(1, open_tables_max() / kOpenTablesPerShard);
  return std::countr_zero(std::bit_floor(shards));
}

}  // namespace

size_t open_segments_max() {
  return open_files_max() - open_tables_max();
}

Status limit_open_tables(rocksdb::DB& database, const rocksdb::DBOptions& options) {
  if (database.GetDBOptions().max_open_files <= options.max_open_files) return {};
  const rocksdb::Status set =
      database.SetDBOptions({{"max_open_files", std::to_string(options.max_open_files)}});
  return set.ok() ? Status() : to_error(set, "limiting the open files of the index");
}

uint64_t merge_bytes_max(Scale scale) {
  const uint64_t file = scale(kTableFileBytes);
  return std::clamp(scale.capacity_bytes / kMergeDivisor, kMergeFilesMin * file,
                    kMergeFilesMax * file);
}

rocksdb::ColumnFamilyOptions table_options(size_t table, Scale scale,
                                           const std::shared_ptr<rocksdb::Cache>& cache) {
  rocksdb::ColumnFamilyOptions options;
  set_shape(options, static_cast<Table>(table), scale, open_tables_max());
  options.periodic_compaction_seconds = 0;
  options.paranoid_file_checks = true;  // a new file is read back before its sources go
  pin_format(options);
  rocksdb::BlockBasedTableOptions blocks;
  pin_format(blocks);
  blocks.block_cache = cache;
  const bool values =
      table == static_cast<size_t>(Table::kData) || table == static_cast<size_t>(Table::kLocations);
  if (values || table == static_cast<size_t>(Table::kRows)) {
    options.memtable_prefix_bloom_size_ratio = kNewestFilterShare;
    options.memtable_whole_key_filtering = true;
  }
  blocks.block_size = values ? kValueTableBlockBytes : kTableBlockBytes;
  blocks.cache_index_and_filter_blocks = true;
  blocks.cache_index_and_filter_blocks_with_high_priority = true;
  blocks.metadata_block_size = kMetadataBlockBytes;
  blocks.pin_top_level_index_and_filter = true;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(blocks));
  // Blob lookups are for ids that exist, so the last level needs no filter.
  options.optimize_filters_for_hits = values;
  return options;
}

rocksdb::DBOptions database_options(rocksdb::Env* env, const std::string& path, Scale scale,
                                    MergeState& merges, std::function<void(const Error&)> failed) {
  rocksdb::DBOptions options;
  options.env = env;
  options.create_if_missing = true;
  options.create_missing_column_families = true;
  options.paranoid_checks = true;
  options.info_log = std::make_shared<ForwardingLogger>(path);
  options.listeners.push_back(std::make_shared<FailureListener>(merges, std::move(failed)));
  options.max_bgerror_resume_count = 0;
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  // One thread writes at a time, and keys that grow are then inserted without a search.
  options.allow_concurrent_memtable_write = false;
  options.db_write_buffer_size = shared_memtable_bytes(scale);
  options.avoid_flush_during_shutdown = true;  // it may leave families out: Index::seal does it
  options.max_manifest_file_size = scale(kManifestBytesMax);
  options.max_open_files = static_cast<int>(open_tables_max()) + kRocksdbOtherFiles;
  options.table_cache_numshardbits = table_cache_shard_bits();
  options.max_file_opening_threads = 1;
  options.max_background_jobs = 2;
  options.max_subcompactions = 1;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  options.skip_stats_update_on_db_open = true;
  options.allow_fallocate = false;
  options.writable_file_max_buffer_size = 256 * kKiB;
  pin_format(options);
  return options;
}

}  // namespace strata::drive
