// The faults of RocksDB that objstore/store/local/drive/README.md lists do not reach the index's
// users.
#include <dlfcn.h>
#include <rocksdb/file_system.h>
#include <rocksdb/listener.h>
#include <rocksdb/version.h>

#include <algorithm>

#include "objstore/store/local/drive/log_head.h"
#include "objstore/store/local/drive/manifest_check.h"
#include "objstore/store/local/drive/rocksdb_env.h"
#include "tests/support/format1_index.h"
#include "tests/support/sweep.h"
#include "tests/unit/drive/index_fixture.h"

namespace strata::drive {
namespace {

class RocksdbFaults : public IndexFixture {
 protected:
  static constexpr size_t kKeys = 2'000;

  void expect_three_rows_or_a_refusal_wherever_the_manifest_ends(tests::Sweep& sweep) {
    const tests::FolderContent whole = tests::folder_content(disk_, kFolder);
    const std::string manifest = tests::paths_with(disk_, kFolder, kManifestPrefix).at(0);
    size_t refused = 0;
    for (uint64_t bytes = 0; bytes < whole.at(manifest).size(); bytes += sweep.stride(37)) {
      for (const bool zeroed : {false, true}) {
        tests::restore_folder(disk_, kFolder, whole);
        tests::cut_file(disk_, manifest, bytes);
        if (zeroed) {
          const ByteVector zeros(whole.at(manifest).size() - bytes);
          ASSERT_TRUE(disk_.open(manifest, {.write = true}).value()->write_at(bytes, zeros).ok());
        }
        const tests::FolderContent before = tests::folder_content(disk_, kFolder);
        sweep.count(before != whole);
        if (open().ok()) {
          EXPECT_EQ(count(Table::kRows).value(), 3u) << bytes;
          index_.reset();
        } else {
          ASSERT_TRUE(tests::folder_content(disk_, kFolder) == before) << "changed at " << bytes;
          ++refused;
        }
      }
    }
    EXPECT_GT(refused, 0u);
  }

  // One level of several files, whose paths it returns.
  std::vector<std::string> fill_level(Table table) {
    for (size_t i = 0; i < kKeys; ++i) put(table, key(i), std::string(500, 'r'));
    EXPECT_TRUE(index_->checkpoint(here).ok());
    EXPECT_TRUE(index_->merge(table, {}, {}).ok());
    const std::vector<IndexFile> files = index_->files().value();
    std::vector<std::string> large;
    for (const IndexFile& file : files) {
      if (file.size_bytes > 64 * kKiB) large.push_back(io::join_path(kFolder, file.name));
    }
    EXPECT_GT(large.size(), 2u);
    return large;
  }
};

TEST_F(RocksdbFaults, a_walk_reports_a_bad_first_block_of_a_later_file) {
  for (const Table table : {Table::kRows, Table::kLog}) {
    const std::string file = fill_level(table).back();
    put(table, "z", "in memory, so that the walk goes on");
    stop();
    tests::flip_in_file(disk_, file, 100);
    ASSERT_TRUE(open().ok());
    const Result<size_t> walked = count(table);
    ASSERT_FALSE(walked.ok()) << *walked << " keys";
    EXPECT_EQ(walked.error().reason, kReasonIndexDamaged);
    tests::flip_in_file(disk_, file, 100);
    EXPECT_EQ(count(table, Index::Keep::kNoCache).value(), kKeys + 1);
  }
}

TEST_F(RocksdbFaults, a_merge_reports_a_bad_first_block_of_a_later_file) {
  for (const Table table : {Table::kRows, Table::kLog}) {
    const std::string file = fill_level(table).back();
    put(table, key(0), "so that the merge spans all files");
    put(table, "z", "and goes on behind them");
    stop();
    tests::flip_in_file(disk_, file, 100);
    ASSERT_TRUE(open().ok());
    ASSERT_FALSE(index_->merge(table, {}, {}).ok());
    stop();
    tests::flip_in_file(disk_, file, 100);
    ASSERT_TRUE(open().ok());
    EXPECT_EQ(count(table).value(), kKeys + 1);
  }
}

TEST_F(RocksdbFaults, a_removed_range_stays_removed_in_both_directions) {
  for (size_t i = 0; i < 10; ++i) put(Table::kLog, key(i), "entry");
  ASSERT_TRUE(index_->checkpoint().ok());
  Batch batch = index_->batch();
  batch.remove_range(Table::kLog, key(0), key(3));
  batch.remove_range(Table::kLog, key(7), key(10));
  ASSERT_TRUE(index_->write(batch, true).ok());
  for (int life = 0; life < 2; ++life) {
    EXPECT_EQ(count(Table::kLog).value(), 4u);
    {
      Cursor last = index_->cursor(Table::kLog);
      last.seek_last();
      EXPECT_EQ(last.key(), key(6));
    }
    ASSERT_TRUE(open().ok());
  }
}

TEST_F(RocksdbFaults, a_reader_beside_the_writer_keeps_to_the_end_of_its_walk) {
  for (const char* name : {"a", "y", "z"}) put(Table::kRows, name, "row");
  const auto reader = Index::open_to_read(disk_, kFolder, *cache_).value();
  std::string keys;
  Cursor walk = reader->cursor(Table::kRows, Index::Keep::kCache, "m");
  for (walk.seek(""); walk.valid(); walk.next()) keys += walk.key();
  EXPECT_EQ(keys, "a");
}

TEST_F(RocksdbFaults, a_manifest_whose_end_is_cut_or_zeroed_costs_no_table) {
  for (size_t i = 0; i < 3; ++i) {
    put(Table::kRows, key(i), "row");
    ASSERT_TRUE(index_->end_segment(here).ok());
    ASSERT_TRUE(index_->remove_segment(index_->segments().value().front(), here).ok());
  }
  stop();
  tests::Sweep sweep;
  expect_three_rows_or_a_refusal_wherever_the_manifest_ends(sweep);
}

TEST_F(RocksdbFaults, a_cut_manifest_does_not_lose_what_the_log_of_format_1_held) {
  stop();
  tests::restore_folder(disk_, kFolder, {});
  {
    tests::Format1Index old(disk_, kFolder);
    for (size_t i = 0; i < 3; ++i) old.put(Table::kRows, key(i), "row");
  }
  ASSERT_TRUE(open().ok());
  index_.reset();
  tests::FolderContent upgraded = tests::folder_content(disk_, kFolder);
  tests::Sweep sweep;
  expect_three_rows_or_a_refusal_wherever_the_manifest_ends(sweep);
  // As a kill leaves it just before the head is written.
  ASSERT_EQ(upgraded.erase(io::join_path(kFolder, kLogHeadName)), 1u);
  tests::restore_folder(disk_, kFolder, upgraded);
  expect_three_rows_or_a_refusal_wherever_the_manifest_ends(sweep);
}

TEST_F(RocksdbFaults, the_manifest_that_is_in_use_is_never_removed) {
  stop();
  const std::string manifest = tests::paths_with(disk_, kFolder, kManifestPrefix).at(0);
  const std::string old = io::join_path(kFolder, "MANIFEST-000000");
  ASSERT_TRUE(io::write_file_atomic(disk_, old, as_bytes("old")).ok());
  const auto env = make_rocksdb_env(disk_, nullptr, [] { return Status(); });
  EXPECT_TRUE(env->DeleteFile(manifest).ok());
  EXPECT_TRUE(env->DeleteFile(old).ok());
  EXPECT_EQ(tests::paths_with(disk_, kFolder, kManifestPrefix), std::vector{manifest});
}

TEST_F(RocksdbFaults, a_bit_in_the_properties_of_a_table_is_an_error) {
  put(Table::kRows, "row", "value");
  stop();
  const std::string table = tests::paths_with(disk_, kFolder, ".sst").back();
  const ByteVector bytes = io::read_file(disk_, table, kMiB).value();
  // The last bytes of that block say how to parse it, and the metaindex follows.
  const size_t metaindex = as_text(Bytes(bytes)).rfind("partitionedfilter.");
  for (size_t at = metaindex - 16; at < metaindex; ++at) {
    tests::flip_in_file(disk_, table, at, 7);
    expect_damaged();
    tests::flip_in_file(disk_, table, at, 7);
  }
  EXPECT_TRUE(open().ok());
}

TEST_F(RocksdbFaults, a_table_that_cannot_be_merged_does_not_stop_writes) {
  const std::string file = fill_level(Table::kRows).front();
  stop();
  tests::flip_in_file(disk_, file, 20'000);
  ASSERT_TRUE(open().ok());
  for (int i = 0; i < 2; ++i) {
    put(Table::kRows, key(0), "new");
    EXPECT_EQ(index_->merge(Table::kRows, {}, {}).error().code, Code::kCorrupt);
  }
  EXPECT_EQ(index_->suspend_failing_merges().error().reason, kReasonIndexDamaged);
  // More files than RocksDB lets pile up before it stops writes.
  for (size_t i = 0; i < 50; ++i) {
    put(Table::kRows, key(0), "first");
    put(Table::kRows, key(kKeys), key(i));
    ASSERT_TRUE(index_->checkpoint().ok());
  }
  ASSERT_TRUE(open().ok());
  put(Table::kRows, key(0), "after a start");
  EXPECT_EQ(get(Table::kRows, key(kKeys)), key(49));
  EXPECT_EQ(get(Table::kRows, key(kKeys - 1)), std::string(500, 'r'));
}

// Runs on the thread that calls CompactRange, when that has picked the families to write out.
std::function<void()> before_flush_of_merge;

TEST_F(RocksdbFaults, a_write_survives_a_flush_that_leaves_its_table_out) {
  put(Table::kData, "value", "so that the places are written out");
  bool written = false;
  before_flush_of_merge = [&] {
    put(Table::kRows, "row", "acknowledged");
    put(Table::kData, "pad", std::string(300 * kKiB, 'p'));
    put(Table::kData, "last", "value");
    written = true;
  };
  ASSERT_TRUE(index_->merge(Table::kLocations, {}, {}).ok());
  // Only 7.8 has both the fault and the function that is replaced below.
  EXPECT_EQ(written, ROCKSDB_MAJOR == 7);
  if (const auto late = std::exchange(before_flush_of_merge, nullptr)) late();
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(get(Table::kRows, "row"), "acknowledged");
}

}  // namespace
}  // namespace strata::drive

#if ROCKSDB_MAJOR == 7
// The shared library calls DBImpl::AtomicFlushMemTables through the dynamic linker, which finds
// this one first.
#define STRATA_ATOMIC_FLUSH                                                                       \
  "_ZN7rocksdb6DBImpl20AtomicFlushMemTablesERKNS_10autovectorIPNS_16ColumnFamilyDataELm8EEERKNS_" \
  "12FlushOptionsENS_11FlushReasonEb"
rocksdb::Status atomic_flush(void* database, const void* families, const void* options,
                             rocksdb::FlushReason reason,
                             bool writes_stopped) __asm__(STRATA_ATOMIC_FLUSH);
rocksdb::Status atomic_flush(void* database, const void* families, const void* options,
                             rocksdb::FlushReason reason, bool writes_stopped) {
  if (reason == rocksdb::FlushReason::kManualCompaction && strata::drive::before_flush_of_merge) {
    std::exchange(strata::drive::before_flush_of_merge, nullptr)();
  }
  const auto real =
      reinterpret_cast<decltype(&atomic_flush)>(dlsym(RTLD_NEXT, STRATA_ATOMIC_FLUSH));
  return real(database, families, options, reason, writes_stopped);
}
#endif
