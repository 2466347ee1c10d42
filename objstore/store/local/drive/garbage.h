// GarbageCollector: frees space in an index by rewriting the tables and segments that hold enough
// garbage.
//
// Deleted data takes space in a table until a merge (a RocksDB compaction) combines the tombstone
// with the record, and in a segment until its live values have moved (segment_cleaner.h). Each is
// rewritten only when a fixed share of it is garbage, so the work is proportional to the garbage.
// The amount is measured from the index, so garbage from a crash or an older release is found too.
//
// Thread rule: one thread at a time, except dropped(). Every other call may block.
#pragma once

#include <array>
#include <atomic>

#include "objstore/store/local/drive/segment_cleaner.h"

namespace strata::drive {

class GarbageCollector {
 public:
  using Deps = CleanerDeps;
  explicit GarbageCollector(Deps deps) : deps_(std::move(deps)) {}

  // Reports the total size of removed small blobs. Unreported ones are assumed to be of mean size.
  void dropped(uint64_t bytes) noexcept {
    dropped_bytes_ += bytes;
    cleaner_.dropped(bytes);
  }
  // False when nothing was worth doing; kNoSpace when something was, and there is no space for it.
  [[nodiscard]] Result<bool> step(Urgency urgency);
  // Index::merge, if there is space for it; else kNoSpace.
  [[nodiscard]] Status merge_rows(std::string_view from, std::string_view to);
  // For an index that is using up its reserve file: flushes and merges each table, space allowing.
  [[nodiscard]] Status squeeze();

 private:
  [[nodiscard]] Tolerance tolerance(Urgency urgency) const;
  [[nodiscard]] Result<std::array<TableUsage, kFamilies>> survey() const;
  [[nodiscard]] uint64_t garbage_of_values(const TableUsage& data);
  [[nodiscard]] bool can_merge(const TableUsage& table) const;
  [[nodiscard]] Status merge_table(Table table);
  [[nodiscard]] Result<bool> merge_tables(Tolerance tolerated);
  [[nodiscard]] Result<bool> finish(Tolerance tolerated);
  [[nodiscard]] Status checkpoint_and_merge(uint64_t table_bytes_max);

  const Deps deps_;
  SegmentCleaner cleaner_{deps_};
  std::atomic<uint64_t> dropped_bytes_{0};  // since the table of small blobs was merged
  bool first_estimate_ = true;
  bool lacked_space_ = false;              // in this step
  uint64_t freed_bytes_ = 0;               // since the last checkpoint
  std::array<bool, kFamilies> damaged_{};  // tables that cannot be merged
};

}  // namespace strata::drive
