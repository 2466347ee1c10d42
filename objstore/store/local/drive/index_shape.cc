// Sizes each table's memtable, levels and files from the disk, the memory and the descriptors.
#include "objstore/store/local/drive/index_shape.h"

#include <limits>

#include "objstore/store/local/drive/rocksdb_partitioner.h"

namespace strata::drive {
namespace {

// On a drive of kFullSizeBytes or more.
struct TableShape {
  size_t memtable_bytes;    // when one is full, all are flushed
  size_t base_level_bytes;  // the level that flushed files are merged into
  uint64_t flushed_files;   // the most that are gathered for that merge
};
// Flushed files of rows and places overlap all of the base level, so theirs is small. Each flushed
// file costs a look-up one more filter, but GET and PUT look nothing up in blobs.
constexpr std::array<TableShape, kFamilies> kTableShapes = {{
    {2 * kMiB, 64 * kMiB, 4},   // default
    {12 * kMiB, 32 * kMiB, 8},  // rows
    {1 * kMiB, 64 * kMiB, 4},   // data
    {4 * kMiB, 64 * kMiB, 16},  // blobs
    {4 * kMiB, 64 * kMiB, 4},   // dropped
    {6 * kMiB, 64 * kMiB, 4},   // log
    {1 * kMiB, 64 * kMiB, 4},   // gone
    {4 * kMiB, 4 * kMiB, 8},    // places
}};
// Of one level's size to that of the level above it.
constexpr int kLevelRatio = 5;
constexpr uint64_t kFlushedFilesMin = 4;
// A merge has all flushed files open. They are at most this share of the open tables.
constexpr uint64_t kFlushedFilesDivisor = 4;
// Writes are slowed when so many more have been flushed.
constexpr int kFlushedFilesOverdue = 16;
// Files are twice as large where a merge may write so many of them. Then more of a large index
// stays open.
constexpr uint64_t kLargeFilesPerMerge = 12;
// A file of rows ends with its kind of row if it has this share of the base level.
constexpr uint64_t kKindDivisor = 32;

constexpr size_t kSharedMemtableBytesMin = 512 * kKiB;
constexpr size_t kArenaBlockBytes = 128 * kKiB;
// Blocks count in full, so the first ones of all memtables must be far below the shared limit.
constexpr size_t kSharedArenaBlocksMin = 8 * kFamilies;

// What the memtables may hold together if memory is no limit.
size_t all_memtable_bytes(Scale scale) {
  size_t bytes = 0;
  for (const TableShape& shape : kTableShapes) bytes += scale(shape.memtable_bytes);
  return bytes;
}

// The less memory, the smaller the flushed files, and the more of them a merge takes.
int flushed_files_per_merge(const TableShape& shape, Scale scale, uint64_t open_tables) {
  const size_t shared = shared_memtable_bytes(scale);
  const uint64_t wanted = shared == 0 ? 0 : kFlushedFilesMin * all_memtable_bytes(scale) / shared;
  const uint64_t allowed = std::min(wanted, open_tables / kFlushedFilesDivisor);
  return static_cast<int>(std::clamp(allowed, kFlushedFilesMin, shape.flushed_files));
}

uint64_t table_file_bytes(Table table, Scale scale) {
  const uint64_t usual = scale(kTableFileBytes);
  const bool has_space = merge_bytes_max(scale) >= kLargeFilesPerMerge * 2 * usual;
  return table == Table::kRows && has_space ? 2 * usual : usual;
}

}  // namespace

// RocksDB begins a flush at 7/8 of this. If the next memtables reach 4/8 of it meanwhile, they are
// closed too, and writes wait (WriteBufferManager::ShouldFlush).
size_t shared_memtable_bytes(Scale scale) {
  constexpr size_t kEighthsAtPeak = 7 + 4;
  if (scale.write_bytes == 0) return 0;
  return std::max(scale.write_bytes / kEighthsAtPeak * 8, kSharedMemtableBytesMin);
}

void set_shape(rocksdb::ColumnFamilyOptions& options, Table table, Scale scale,
               uint64_t open_tables) {
  const TableShape& shape = kTableShapes[static_cast<size_t>(table)];
  options.write_buffer_size = scale(shape.memtable_bytes);
  options.arena_block_size = std::min(kArenaBlockBytes, options.write_buffer_size / 4);
  if (const size_t shared = shared_memtable_bytes(scale); shared != 0) {
    options.write_buffer_size = std::min(options.write_buffer_size, shared);
    options.arena_block_size = std::min(options.arena_block_size, shared / kSharedArenaBlocksMin);
  }
  options.max_write_buffer_number = 2;

  options.level0_file_num_compaction_trigger = flushed_files_per_merge(shape, scale, open_tables);
  // Writes are slowed while files wait to be merged, but never stopped: with damage or on a full
  // disk the merge may never come, and a start would hang.
  options.level0_slowdown_writes_trigger =
      options.level0_file_num_compaction_trigger + kFlushedFilesOverdue;
  options.level0_stop_writes_trigger = std::numeric_limits<int>::max();

  options.max_bytes_for_level_base = scale(shape.base_level_bytes);
  options.max_bytes_for_level_multiplier = kLevelRatio;
  options.target_file_size_base = table_file_bytes(table, scale);
  options.max_compaction_bytes = merge_bytes_max(scale);
  if (table == Table::kRows) {
    options.sst_partitioner_factory =
        std::make_shared<KindPartitionerFactory>(options.max_bytes_for_level_base / kKindDivisor);
  } else if (table == Table::kLocations) {
    options.sst_partitioner_factory = std::make_shared<EmptyKeyPartitionerFactory>();
  }
}

}  // namespace strata::drive
