// Sets RocksDB's format options, and detects table files of a newer version.
#include "objstore/store/local/drive/index_format.h"

#include <fmt/format.h>
#include <rocksdb/file_checksum.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/version.h>

#include <array>
#include <set>

#include "objstore/store/local/drive/index.h"

namespace strata::drive {
namespace {

constexpr uint32_t kTableVersion = 5;
constexpr int kLevels = 7;
constexpr int kRestartInterval = 16;
// One entry in so many of a table's index has its whole key, and the others what differs. The index
// must fit into the cache; a longer run saves little more, and a look-up walks along it.
constexpr int kIndexRestartInterval = 8;
constexpr double kFilterBitsPerKey = 10;

// The end of a table file (RocksDB's table/format.cc). From version 6 on it has a second mark.
using Footer = std::array<std::byte, 53>;
constexpr size_t kSecondMarkAt = 1;
constexpr size_t kTableVersionAt = 41;
constexpr size_t kTableMarkAt = 45;
constexpr uint32_t kSecondMark = 0x007a003e;
constexpr uint64_t kTableMark = 0x88e241b785f4cff7;

// Options that RocksDB 7.8 lacks; a template can ask whether they exist.
template <typename Options>
void pin_later_options(Options& options) {
  if constexpr (requires { options.write_identity_file; }) options.write_identity_file = true;
  if constexpr (requires { options.track_and_verify_wals; }) options.track_and_verify_wals = false;
  if constexpr (requires { options.async_wal_precreate; }) options.async_wal_precreate = false;
  if constexpr (requires { options.reuse_manifest_on_open; }) {
    options.reuse_manifest_on_open = false;
  }
  if constexpr (requires { options.enable_blob_direct_write; }) {
    options.enable_blob_direct_write = false;
  }
  if constexpr (requires { options.decouple_partitioned_filters; }) {
    options.decouple_partitioned_filters = false;
  }
  if constexpr (requires { options.separate_key_value_in_data_block; }) {
    options.separate_key_value_in_data_block = false;
  }
  if constexpr (requires { options.uniform_cv_threshold; }) options.uniform_cv_threshold = -1;
  if constexpr (requires { options.super_block_alignment_size; }) {
    options.super_block_alignment_size = 0;
  }
}

Result<Footer> read_table_footer(io::FileSystem& files, const std::string& path) {
  TRY_ASSIGN(const auto file, files.open(path, {}));
  TRY_ASSIGN(const uint64_t size, file->size());
  Footer footer{};
  if (size >= footer.size()) TRY(file->read_at(size - footer.size(), footer));
  return footer;
}

bool library_reads(uint32_t version) {
  if (version <= kTableVersion) return true;
  rocksdb::BlockBasedTableOptions options;
  options.format_version = version;
  const std::unique_ptr<rocksdb::TableFactory> factory(rocksdb::NewBlockBasedTableFactory(options));
  return factory->ValidateOptions(rocksdb::DBOptions(), rocksdb::ColumnFamilyOptions()).ok();
}

}  // namespace

void pin_format(rocksdb::DBOptions& options) {
  options.wal_compression = rocksdb::kNoCompression;
  options.recycle_log_file_num = 0;
  options.allow_2pc = false;
  options.atomic_flush = true;  // all tables are replayed from one point
  options.persist_stats_to_disk = false;
  options.write_dbid_to_manifest = false;
  options.track_and_verify_wals_in_manifest = true;
  options.file_checksum_gen_factory = rocksdb::GetFileChecksumGenCrc32cFactory();
  pin_later_options(options);
}

void pin_format(rocksdb::ColumnFamilyOptions& options) {
  options.comparator = rocksdb::BytewiseComparator();
  options.compaction_style = rocksdb::kCompactionStyleLevel;
  options.num_levels = kLevels;
  options.level_compaction_dynamic_level_bytes = true;
  options.compression = rocksdb::kNoCompression;
  options.bottommost_compression = rocksdb::kNoCompression;
  options.blob_compression_type = rocksdb::kNoCompression;
  pin_later_options(options);
}

void pin_format(rocksdb::BlockBasedTableOptions& options) {
  options.format_version = kTableVersion;
  options.checksum = rocksdb::kXXH3;
  options.block_align = false;
  options.use_delta_encoding = true;
  options.block_restart_interval = kRestartInterval;
  options.index_block_restart_interval = kIndexRestartInterval;
  // One key of a block is found by its hash; walks use the restart points as ever.
  options.data_block_index_type = rocksdb::BlockBasedTableOptions::kDataBlockBinaryAndHash;
  // In small pieces: a lookup reads the piece that it needs, not a whole file's index.
  options.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  options.partition_filters = true;
  options.filter_policy.reset(rocksdb::NewBloomFilterPolicy(kFilterBitsPerKey));
  options.whole_key_filtering = true;
  options.optimize_filters_for_memory = false;
  pin_later_options(options);
}

Error newer_index(std::string_view evidence) {
  return Error(Code::kUnsupported, kReasonIndexNewer,
               fmt::format("the index has a newer format than this build of strata reads with "
                           "RocksDB {}.{} ({}); its data is intact: use the build that last ran on "
                           "this drive, or a newer one",
                           ROCKSDB_MAJOR, ROCKSDB_MINOR, evidence));
}

Status check_table_versions(io::FileSystem& files, const std::string& path) {
  const auto names = files.list(path);
  if (!names.ok()) return {};
  std::set<uint32_t> unknown;
  for (const std::string& name : *names) {
    if (!name.ends_with(".sst")) continue;
    const auto footer = read_table_footer(files, io::join_path(path, name));
    if (!footer.ok() || load_little<uint64_t>(footer->data() + kTableMarkAt) != kTableMark)
      continue;
    const auto version = load_little<uint32_t>(footer->data() + kTableVersionAt);
    if (library_reads(version)) continue;
    // No checksum covers the number in version 5. But damage does not write the second mark, nor
    // the same number into two files.
    const bool marked = load_little<uint32_t>(footer->data() + kSecondMarkAt) == kSecondMark;
    if (marked || !unknown.insert(version).second) {
      return newer_index(fmt::format("{} has table format {}", name, version));
    }
  }
  return {};
}

}  // namespace strata::drive
