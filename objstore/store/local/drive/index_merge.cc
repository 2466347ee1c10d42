// Index: table usage statistics, and the merges (RocksDB compactions) that remove garbage.
// garbage.h decides when.
#include <rocksdb/table_properties.h>

#include <algorithm>

#include "objstore/store/local/drive/index_impl.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {
namespace {

using Property = rocksdb::DB::Properties;

// The first failure may be a transient read error.
constexpr uint32_t kMergeFailuresMax = 2;

Status merge_outcome(const rocksdb::Status& done) {
  if (done.ok()) return {};
  if (done.IsIncomplete() || done.IsShutdownInProgress()) {
    return Error(Code::kClosed, "the index is being closed");
  }
  return to_error(done, "making room in the index");
}

}  // namespace

Index::Activity Index::activity() const noexcept {
  const auto& counted = impl_->counted;
  return {.records = counted.records,
          .removals = counted.removals,
          .values_put = counted.values_put,
          .values_removed = counted.values_removed,
          .overhead_bytes = counted.overhead_bytes};
}

Result<TableUsage> Index::usage(Table table) const {
  const Use use(*impl_);
  TRY(use.status());
  rocksdb::ColumnFamilyHandle* const family = impl_->table(table);
  // Count memtables first, so that data flushed meanwhile is counted twice rather than missed.
  TableUsage usage;
  usage.records = impl_->number(family, Property::kNumEntriesActiveMemTable);
  usage.records += impl_->number(family, Property::kNumEntriesImmMemTables);
  usage.deletions = impl_->number(family, Property::kNumDeletesActiveMemTable);
  usage.deletions += impl_->number(family, Property::kNumDeletesImmMemTables);
  // Both numbers are rough, but their ratio is the mean size of a record.
  uint64_t count = 0;
  uint64_t bytes = 0;
  impl_->database->GetApproximateMemTableStats(family, {"", "\xff\xff"}, &count, &bytes);
  usage.bytes = count == 0 ? 0 : bytes / count * usage.records;
  rocksdb::TablePropertiesCollection files;
  TRY(merge_outcome(impl_->database->GetPropertiesOfAllTables(family, &files)));
  for (const auto& [name, file] : files) {
    usage.records += file->num_entries;
    usage.deletions += file->num_deletions;
    usage.bytes += file->data_size + file->index_size + file->filter_size;
  }
  return usage;
}

std::vector<ValueFile> Index::value_files() const {
  const Use use(*impl_);
  if (!use.status().ok()) return {};
  rocksdb::ColumnFamilyMetaData data;
  impl_->database->GetColumnFamilyMetaData(impl_->table(Table::kData), &data);
  std::vector<ValueFile> found;
  found.reserve(data.blob_files.size());
  for (const rocksdb::BlobMetaData& file : data.blob_files) {
    found.push_back({.name = file.blob_file_name.substr(file.blob_file_name.rfind('/') + 1),
                     .live_bytes = file.total_blob_bytes - file.garbage_blob_bytes,
                     .garbage_bytes = file.garbage_blob_bytes});
  }
  return found;
}

Status Index::merge(Table table, std::string_view from, std::string_view to) const {
  const Use use(*impl_);
  TRY(use.status());
  rocksdb::CompactRangeOptions compact;
  compact.exclusive_manual_compaction = false;
  compact.canceled = &impl_->reclaim_ends;
  // Else it first waits for other merges, which on a full disk may never end.
  compact.allow_write_stall = true;
  // Tombstones are dropped only at the bottom level, where no older version can be below them.
  compact.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  const rocksdb::Slice begin = from;
  const rocksdb::Slice end = to;
  const ReserveFile::MergeToReclaim may_use_reserve(impl_->reserve);
  impl_->merges.flush_may_be_partial = true;
  const rocksdb::Status done = impl_->database->CompactRange(
      compact, impl_->table(table), from.empty() ? nullptr : &begin, to.empty() ? nullptr : &end);
  impl_->merges.flush_may_be_partial = false;
  return merge_outcome(done);
}

Status Index::suspend_failing_merges() const {
  const Use use(*impl_);
  TRY(use.status());
  for (size_t i = 0; i < kFamilies; ++i) {
    if (impl_->merges.failures[i] < kMergeFailuresMax) continue;
    if (std::exchange(impl_->merges_suspended[i], true)) continue;
    // This also lifts the limit on unmerged files at which writes are slowed.
    TRY(merge_outcome(
        impl_->database->SetOptions(impl_->tables[i], {{"disable_auto_compactions", "true"}})));
    return Error(Code::kCorrupt, kReasonIndexDamaged,
                 std::string("a file of the table '") + kTableNames[i] +
                     "' is damaged; the table is not merged until the next start");
  }
  return {};
}

// A pause returns when the jobs that were started have ended, and its end starts the next ones.
void Index::wait_for_merges() const {
  constexpr size_t kRoundsMax = 4 * kFamilies;  // a damaged table stays due
  const Use use(*impl_);
  if (!use.status().ok()) return;
  const auto is_due = [this](rocksdb::ColumnFamilyHandle* family) {
    return impl_->number(family, Property::kCompactionPending) > 0;
  };
  bool due = true;
  for (size_t round = 0; due && round < kRoundsMax; ++round) {
    if (!impl_->database->PauseBackgroundWork().ok()) return;
    due = std::ranges::any_of(impl_->tables, is_due);
    impl_->database->ContinueBackgroundWork().PermitUncheckedError();
  }
}

Status Index::checkpoint(const AsWriter& as_writer) const {
  const auto write_nothing = [index = impl_]() -> Status {
    const Use use(*index);
    TRY(use.status());
    Batch::Impl nothing;
    return index->reported(index->write(nothing, true));
  };
  TRY(as_writer(write_nothing));
  return checkpoint();
}

Status Index::checkpoint() const {
  const Use use(*impl_);
  TRY(use.status());
  return merge_outcome(impl_->flush_tables(true));
}

void Index::stop_reclaiming() const {
  impl_->reclaim_ends = true;
}

}  // namespace strata::drive
