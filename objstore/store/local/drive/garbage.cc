// Estimates each table's garbage, and runs the merges and segment cleaning that pay off.
#include "objstore/store/local/drive/garbage.h"

#include <algorithm>
#include <utility>

#include "objstore/store/local/drive/index_options.h"
#include "objstore/store/local/drive/small_blob.h"

namespace strata::drive {
namespace {

constexpr auto kDataTable = static_cast<size_t>(Table::kData);
// A rough upper bound on the data merged as a result of one memtable flush.
constexpr uint64_t kUpperLevelsBytes = 64 * kMiB;

// The part of `bytes` that the table's deletions remove, if they hit records of the mean size.
uint64_t deleted_part(const TableUsage& table, uint64_t bytes) {
  if (table.deletions == 0) return 0;
  if (table.records <= 2 * table.deletions) return bytes;
  return bytes / (table.records - table.deletions) * table.deletions;
}

Error no_space_to_merge() {
  return Error(Code::kNoSpace, "there is no room to rewrite files of the index");
}

}  // namespace

Tolerance GarbageCollector::tolerance(Urgency urgency) const {
  const Scale scale{deps_.capacity_bytes};
  if (urgency == Urgency::kBusy)
    return {.urgency = urgency, .divisor = 3, .bytes_min = scale(32 * kMiB)};
  if (urgency == Urgency::kIdle) return {.urgency = urgency, .divisor = 8, .bytes_min = kMiB};
  return {.urgency = urgency, .divisor = 32, .bytes_min = 64 * kKiB};
}

Result<std::array<TableUsage, kFamilies>> GarbageCollector::survey() const {
  std::array<TableUsage, kFamilies> tables;
  for (size_t i = 0; i < kFamilies; ++i) {
    if (damaged_[i]) continue;
    TRY_ASSIGN(tables[i], deps_.index.usage(static_cast<Table>(i)));
  }
  return tables;
}

// What a merge of the small blobs of format 1 would turn into garbage of value files.
uint64_t GarbageCollector::garbage_of_values(const TableUsage& data) {
  const bool first = std::exchange(first_estimate_, false);
  if (data.deletions == 0) return 0;
  uint64_t live = 0;
  for (const ValueFile& file : deps_.index.value_files()) live += file.live_bytes;
  if (first) {
    // The sizes of what was dropped before the start are not known. This guess has the table merged
    // if the garbage may be as large as the table.
    const Tolerance idle = tolerance(Urgency::kIdle);
    dropped(std::min(data.deletions * kWholeBlobBytesMax / idle.divisor, live + idle.bytes_min));
  }
  return std::max(deleted_part(data, live), dropped_bytes_.load());
}

bool GarbageCollector::can_merge(const TableUsage& table) const {
  const uint64_t stays = table.bytes - deleted_part(table, table.bytes);
  return std::min(stays, merge_bytes_max(Scale{deps_.capacity_bytes})) < deps_.usable_bytes();
}

Status GarbageCollector::merge_table(Table table) {
  TRY(deps_.usable());
  const uint64_t dropped_before = dropped_bytes_;
  Status merged = deps_.index.merge(table, {}, {});
  if (merged.ok() && table == Table::kData) dropped_bytes_ -= dropped_before;
  if (!merged.ok() && merged.error().code == Code::kCorrupt) {
    damaged_[static_cast<size_t>(table)] = true;
  }
  return merged;
}

Result<bool> GarbageCollector::merge_tables(Tolerance tolerated) {
  const uint64_t dropped_before = dropped_bytes_;
  TRY_ASSIGN(const auto tables, survey());
  if (tables[kDataTable].deletions == 0 && dropped_before >= tolerated.bytes_min) {
    dropped_bytes_ -= dropped_before;  // RocksDB has merged them by itself
    freed_bytes_ += dropped_before;
  }
  std::vector<std::pair<uint64_t, size_t>> worth;  // garbage, table
  uint64_t total = 0;
  for (size_t i = 0; i < kFamilies; ++i) {
    uint64_t garbage = deleted_part(tables[i], tables[i].bytes);
    if (i == kDataTable) garbage = std::max(garbage, garbage_of_values(tables[i]));
    if (garbage == 0 || garbage * tolerated.divisor < tables[i].bytes) continue;
    worth.emplace_back(garbage, i);
    total += garbage;
  }
  if (total < tolerated.bytes_min) return false;
  std::ranges::sort(worth, std::greater());  // the first make space for the others
  bool merged = false;
  for (const auto& [garbage, i] : worth) {
    const Status done =
        can_merge(tables[i]) ? merge_table(static_cast<Table>(i)) : no_space_to_merge();
    if (!done.ok() && done.error().code == Code::kNoSpace) {
      lacked_space_ = true;
      continue;
    }
    TRY(done);
    freed_bytes_ += garbage;
    merged = true;
  }
  return merged;
}

// Overwritten rows are garbage that the deletion counts miss. Collect it only if the space freed so
// far justifies the cost: flushing every memtable causes merges of the upper levels.
Result<bool> GarbageCollector::finish(Tolerance tolerated) {
  if (freed_bytes_ == 0) return false;
  TRY_ASSIGN(const auto tables, survey());
  uint64_t cost = 0;
  for (const TableUsage& table : tables) cost += std::min<uint64_t>(table.bytes, kUpperLevelsBytes);
  if (freed_bytes_ * tolerated.divisor < cost) return false;
  TRY(checkpoint_and_merge(2 * std::exchange(freed_bytes_, 0)));
  return true;
}

Status GarbageCollector::checkpoint_and_merge(uint64_t table_bytes_max) {
  TRY(deps_.usable());
  TRY(deps_.index.checkpoint());
  TRY_ASSIGN(const auto tables, survey());
  for (size_t i = 0; i < kFamilies; ++i) {
    if (tables[i].records == 0 || tables[i].bytes > table_bytes_max) continue;
    if (can_merge(tables[i])) TRY(merge_table(static_cast<Table>(i)));
  }
  return {};
}

Result<bool> GarbageCollector::step(Urgency urgency) {
  const Tolerance tolerated = tolerance(urgency);
  // Segments first: those without a live value make space for all else.
  const Result<uint64_t> cleaned = cleaner_.step(tolerated);
  lacked_space_ = !cleaned.ok() && cleaned.error().code == Code::kNoSpace;
  if (!cleaned.ok() && !lacked_space_) {
    // Damage to the locations keeps every segment, but not the garbage of the other tables.
    if (cleaned.error().code == Code::kCorrupt) (void)merge_tables(tolerated);
    return cleaned.error();
  }
  const bool emptied = cleaned.ok() && *cleaned > 0;
  if (emptied) freed_bytes_ += *cleaned;
  TRY_ASSIGN(const bool merged, merge_tables(tolerated));
  if (merged || emptied) return true;
  if (urgency != Urgency::kBusy) {
    TRY_ASSIGN(const bool finished, finish(tolerated));
    if (finished) return true;
  }
  if (lacked_space_) return no_space_to_merge();
  return false;
}

Status GarbageCollector::merge_rows(std::string_view from, std::string_view to) {
  TRY(deps_.usable());
  TRY_ASSIGN(const TableUsage rows, deps_.index.usage(Table::kRows));
  if (!can_merge(rows)) return no_space_to_merge();
  return deps_.index.merge(Table::kRows, from, to);
}

Status GarbageCollector::squeeze() {
  return checkpoint_and_merge(deps_.usable_bytes() / 2);
}

}  // namespace strata::drive
