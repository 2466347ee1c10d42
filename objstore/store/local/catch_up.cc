// Walks the drives' logs, or their tables, for the keys that a lagging drive must reconcile.
#include "objstore/store/local/catch_up.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/base/log.h"
#include "objstore/store/local/recovery.h"

namespace strata::store::local {

using drive::LogRecord;
using drive::Table;

bool is_damaged_record(const Error& error) {
  return error.code == Code::kCorrupt && error.reason != drive::kReasonIndexDamaged;
}

bool CatchUp::logs_reach(size_t target) const {
  for (size_t i = 0; i < log_state_.size(); ++i) {
    if (usable(i) && !log_state_[i].filling &&
        log_state_[i].log_start > log_state_[target].agreed) {
      return false;
    }
  }
  return true;
}

Result<bool> CatchUp::by_log(size_t target, OnNoSpace on_no_space) {
  const uint64_t after = log_state_[target].agreed;
  Reconciler reconciler(members_, placement_, log_state_, target, on_no_space);
  std::map<std::string, uint64_t> rows;
  std::map<drive::Id128, uint64_t> blobs;
  std::set<uint64_t> true_entries;
  bool too_many = false;
  const auto remember = [&](const LogRecord& entry) {
    for (const std::string& key : entry.rows) rows.emplace(key, entry.placement);
    for (const drive::BlobName& blob : entry.blobs) blobs.emplace(blob.id, entry.placement);
    too_many = rows.size() + blobs.size() > kReconcileKeysMax;
  };
  std::vector<size_t> sources;
  for (size_t source = 0; source < log_state_.size(); ++source) {
    if (source != target && usable(source) && !log_state_[source].filling)
      sources.push_back(source);
  }
  for (const size_t source : sources) {
    const Status read =
        drive(source).records().read_log(after, [&](const LogRecord& entry) -> Status {
          if (too_many || (!entry.marker && !reconciler.belongs(entry.placement))) return {};
          if (!entry.marker) {
            const std::vector<size_t> authorities = reconciler.authorities(entry.placement);
            if (std::ranges::find(authorities, source) != authorities.end()) {
              if (true_entries.insert(entry.sequence).second) reconciler.put_log(entry);
            }
          }
          remember(entry);
          return {};
        });
    // The target is not to blame for the damage of another drive.
    if (!read.ok() && read.error().code == Code::kCorrupt) {
      drive(source).mark_index_damaged(read.error());
      return false;
    }
    TRY(read);
  }
  const Status own = drive(target).records().read_log(after, [&](const LogRecord& entry) -> Status {
    // Data outside the target's placements is left to the move that put it there.
    if (too_many || entry.marker || !reconciler.belongs(entry.placement)) return {};
    const std::vector<size_t> authorities = reconciler.authorities(entry.placement);
    const bool is_authoritative = std::ranges::find(authorities, target) != authorities.end();
    if (!is_authoritative && !true_entries.contains(entry.sequence))
      reconciler.remove_log(entry.sequence);
    remember(entry);
    return {};
  });
  if (!own.ok() && is_damaged_record(own.error())) return false;
  TRY(own);
  if (too_many) return false;
  for (const auto& [id, placement] : blobs) TRY(reconciler.blob(id, placement));
  for (const auto& [key, placement] : rows) TRY(reconciler.row(key, placement));
  // The batch has the log entries of a source that has failed since, but perhaps not its rows.
  if (!std::ranges::all_of(sources, [this](size_t source) { return usable(source); })) return false;
  TRY(reconciler.finish());
  if (reconciler.changed() > 0) {
    log::info("drive.caught_up",
              {{"path", members_.all[target].path}, {"changes", reconciler.changed()}});
  }
  return true;
}

Status CatchUp::compare_table(size_t target, size_t source, Table table, Reconciler& reconciler) {
  drive::Cursor cursor = drive(source).index().cursor(table);
  for (cursor.seek(""); cursor.valid(); cursor.next()) {
    const std::string key(cursor.key());
    if (table == Table::kRows) {
      const auto row = drive::decode_row(drive(source).seed(), key, cursor.value());
      if (!row.ok()) continue;  // met again, and healed, by a read
      if (reconciler.belongs(row->placement)) {
        TRY(reconciler.row(key, row->placement));
      } else if (source == target) {
        reconciler.batch().remove(Table::kRows, key);
      }
      continue;
    }
    const auto id = drive::Id128::from_key(key);
    if (!id) continue;
    const auto blob = drive::decode_blob(drive(source).seed(), *id, cursor.value());
    if (blob.ok() && reconciler.belongs(blob->placement)) {
      TRY(reconciler.blob(*id, blob->placement));
    }
  }
  return cursor.status();
}

Status CatchUp::by_comparison(size_t target) {
  log::warning("drive.compare", {{"path", members_.all[target].path}});
  Reconciler reconciler(members_, placement_, log_state_, target, OnNoSpace::kSkip);
  std::vector<size_t> sources;
  uint64_t furthest = 0;
  for (size_t source = 0; source < log_state_.size(); ++source) {
    if (!usable(source) || (log_state_[source].filling && source != target)) continue;
    sources.push_back(source);
    furthest = std::max(furthest, log_state_[source].position);
  }
  TRY(reconciler.mark_filling());
  for (const Table table : {Table::kBlobs, Table::kRows}) {
    for (const size_t source : sources) TRY(compare_table(target, source, table, reconciler));
  }
  for (const size_t source : sources) TRY(drive(source).health().check());
  // The start may still fail. So the target gets no further than its sources, and its agreed point
  // stays: a later start without it may take its state from a drive that is absent now.
  reconciler.reset_log(
      {.position = furthest, .agreed = log_state_[target].agreed, .log_start = furthest});
  TRY(reconciler.finish());
  log::info("drive.filled",
            {{"path", members_.all[target].path}, {"changes", reconciler.changed()}});
  return {};
}

}  // namespace strata::store::local
