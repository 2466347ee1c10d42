// RocksDB tuning for an index: column families, buffer and file sizes, and background writes.
//
// It needs RocksDB's headers, so only .cc files of this folder include it.
#pragma once

#include <rocksdb/options.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "common/base/bytes.h"
#include "objstore/store/local/drive/index.h"

namespace strata::drive {

inline constexpr std::array<const char*, kFamilies> kTableNames = {
    "default", "rows", "data", "blobs", "dropped", "log", "gone", "places"};

// A full segment, on a drive of kFullSizeBytes or more. Half of a drive's reserve (reserve_file.h)
// holds its values, so any one can be emptied on a full disk.
inline constexpr size_t kSegmentBytes = 16 * kMiB;
// Memtables are flushed at least once per this many segments, which bounds the replay at startup.
inline constexpr uint32_t kSegmentsPerCheckpoint = 8;
// So many segments stay open for reading.
[[nodiscard]] size_t open_segments_max();

// A small drive gets smaller buffers, segments and files, so that they do not fill it by
// themselves.
inline constexpr uint64_t kFullSizeBytes = 4 * kGiB;
inline constexpr uint64_t kSmallestShare = 64;
struct Scale {
  uint64_t capacity_bytes;
  size_t write_bytes = 0;  // the budget of all memtables; 0: sized for speed
  [[nodiscard]] size_t operator()(size_t full) const {
    const uint64_t share = std::max(kFullSizeBytes / kSmallestShare, capacity_bytes);
    if (share >= kFullSizeBytes) return full;
    return static_cast<size_t>(full / (kFullSizeBytes / share));
  }
};

// About the most that a merge writes before it removes files: RocksDB does a large one in parts.
[[nodiscard]] uint64_t merge_bytes_max(Scale scale);

[[nodiscard]] rocksdb::ColumnFamilyOptions table_options(
    size_t table, Scale scale, const std::shared_ptr<rocksdb::Cache>& cache);

// Merge state shared between the index and RocksDB's background threads.
struct MergeState {
  // From the call of CompactRange until its merge begins. In that time RocksDB before 8.1 may write
  // out some families without the others.
  std::atomic<bool> flush_may_be_partial{false};
  // By family: merges that met damage.
  std::array<std::atomic<uint32_t>, kFamilies> failures{};
};

// merges: outlives the database.
// failed: called once, from any thread, when a write in the background failed.
[[nodiscard]] rocksdb::DBOptions database_options(rocksdb::Env* env, const std::string& path,
                                                  Scale scale, MergeState& merges,
                                                  std::function<void(const Error&)> failed);
// An opening raises max_open_files to 20. This lowers it again to the value in `options`.
[[nodiscard]] Status limit_open_tables(rocksdb::DB& database, const rocksdb::DBOptions& options);

}  // namespace strata::drive
