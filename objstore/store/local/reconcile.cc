// Copies records and blobs to a drive in recovery, or removes them, in batches.
#include "objstore/store/local/reconcile.h"

#include <algorithm>

#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "objstore/store/local/recovery.h"

namespace strata::store::local {

using drive::Table;

std::vector<size_t> Reconciler::authorities(uint64_t placement) const {
  std::vector<size_t> members = placement_.targets(placement);
  std::erase_if(members, [this](size_t member) { return !usable(member); });
  return authorities_among(log_state_, std::move(members));
}

bool Reconciler::belongs(uint64_t placement) const {
  const std::vector<size_t> targets = placement_.targets(placement);
  return std::ranges::find(targets, target_) != targets.end();
}

Status Reconciler::row(const std::string& key, uint64_t placement) {
  return row_from(key, authorities(placement));
}

Status Reconciler::row_from(const std::string& key, const std::vector<size_t>& sources) {
  if (sources.empty()) return {};
  if (std::ranges::find(sources, target_) != sources.end()) return {};
  Status unread;
  bool answered = false;
  std::optional<drive::RowRecord> truth;  // absent only if none of them has it
  for (size_t i = 0; i < sources.size() && !truth; ++i) {
    auto found = drive(sources[i]).records().get_row(key, drive::Tier::kDisk);
    if (!found.ok()) {
      log::error("corrupt", {{"drive", members_.all[sources[i]].path},
                             {"row", key},
                             {"error", found.error().to_string()}});
      if (found.error().code != Code::kCorrupt) unread = found.error();
      continue;
    }
    answered = true;
    truth = std::move(found->row);
  }
  // After a failure that is no damage the target must not count as up to date.
  if (!answered) return unread.ok() ? damaged_row(key, sources.front()) : unread;
  const auto here = drive(target_).records().get_row(key, drive::Tier::kDisk);
  const bool here_is_same = here.ok() && here->row.has_value() == truth.has_value() &&
                            (!truth || here->row->sequence == truth->sequence);
  if (here_is_same) return {};
  ++changed_;
  if (!truth) {
    batch_.remove(Table::kRows, key);
    return write_if_large();
  }
  const std::string header =
      drive::encode_row_header(drive(target_).seed(), key, truth->sequence, truth->placement,
                               digest::xxh3(as_bytes(truth->value)));
  batch_.put(Table::kRows, key, header, truth->value);
  return write_if_large();
}

// Every authoritative copy is damaged. If the row changed after the target's log position, copy the
// damaged record: a read must fail rather than return an old version or no row.
Status Reconciler::damaged_row(const std::string& key, size_t source) {
  bool changed = false;
  const Status read = drive(source).records().read_log(
      log_state_[target_].position, [&](const drive::LogRecord& entry) {
        changed = changed || std::ranges::find(entry.rows, key) != entry.rows.end();
        return Status();
      });
  if (!changed) return read.ok() || read.error().code == Code::kCorrupt ? Status() : read;
  TRY_ASSIGN(const drive::Index::Found damaged,
             drive(source).index().get(Table::kRows, key, drive::Tier::kDisk));
  ++changed_;
  batch_.put(Table::kRows, key, damaged.value);
  return write_if_large();
}

Status Reconciler::blob(const drive::Id128& id, uint64_t placement) {
  return blob_from(id, authorities(placement));
}

Status Reconciler::blob_from(const drive::Id128& id, const std::vector<size_t>& sources) {
  if (sources.empty()) return {};
  if (std::ranges::find(sources, target_) != sources.end()) return {};
  auto truth = drive(sources.front()).records().blob_record(id);
  // The blob is removed only if no source has it.
  for (size_t i = 1; i < sources.size() && !(truth.ok() && *truth); ++i) {
    auto found = drive(sources[i]).records().blob_record(id);
    if (found.ok() || !truth.ok()) truth = std::move(found);
  }
  if (!truth.ok()) return truth.error().code == Code::kCorrupt ? Status() : truth.error();
  const auto here = drive(target_).records().blob_record(id);
  if (!*truth) {
    if (here.ok() && *here) forget_blob(id, **here);
    return {};
  }
  if (here.ok() && *here) return {};
  ++changed_;
  const drive::BlobRecord& record = **truth;
  const drive::BlobName name{
      .id = id, .size_bytes = record.size_bytes, .in_index = record.in_index};
  TRY(copy_blob(name, record, sources));
  return write_if_large();
}

Status Reconciler::copy_small(const drive::BlobName& blob, size_t source) {
  TRY_ASSIGN(io::SpaceHold space_hold, drive(target_).space().hold_for_repair(blob.size_bytes));
  TRY_ASSIGN(const std::string small, drive(source).records().small_record(blob));
  batch_.put(Table::kData, blob.id.key(), small);
  space_hold_.push_back(std::move(space_hold));
  return {};
}

Status Reconciler::copy_blob(const drive::BlobName& blob, const drive::BlobRecord& record,
                             const std::vector<size_t>& sources) {
  drive::Drive& target = drive(target_);
  for (const size_t source : sources) {
    Status copied;
    if (blob.in_index) {
      copied = copy_small(blob, source);
    } else {
      auto reader = drive(source).blobs().open(blob);
      copied = reader.ok() ? target.blobs().rewrite(blob, *reader) : Status(reader.error());
    }
    TRY(target.health().check());
    if (copied.ok()) break;
    if (copied.error().code == Code::kNoSpace) {
      if (on_no_space_ == OnNoSpace::kFail) return copied;
      log::warning("drive.copy_left_out", {{"drive", members_.all[target_].path},
                                           {"blob", blob.id.to_hex()},
                                           {"reason", "no room for it: a scrub brings it later"}});
      break;
    }
    log::error("corrupt", {{"drive", members_.all[source].path},
                           {"blob", blob.id.to_hex()},
                           {"error", copied.error().to_string()}});
  }
  // Owned even if no copy could be read: a read of it must report damage, not absence.
  batch_.put(Table::kBlobs, blob.id.key(), drive::encode_blob(target.seed(), blob.id, record));
  batch_.remove(Table::kDropped, blob.id.key());
  return {};
}

void Reconciler::forget_blob(const drive::Id128& id, const drive::BlobRecord& record) {
  ++changed_;
  batch_.remove(Table::kBlobs, id.key());
  if (record.in_index) {
    batch_.remove(Table::kData, id.key());
  } else {
    unowned_files_.push_back(id);
  }
}

void Reconciler::put_log(const drive::LogRecord& entry) {
  batch_.put(Table::kLog, drive::encode_log_key(entry.sequence),
             drive::encode_log(drive(target_).seed(), entry));
}

void Reconciler::remove_log(uint64_t sequence) {
  batch_.remove(Table::kLog, drive::encode_log_key(sequence));
}

void Reconciler::reset_log(const LogState& to) {
  batch_.remove_range(Table::kLog, drive::encode_log_key(0), drive::encode_log_key(~uint64_t{0}));
  batch_.put(Table::kMeta, drive::kLogStartName,
             drive::encode_number(drive(target_).seed(), drive::kLogStartName, to.log_start));
  put_log({.sequence = to.position,
           .agreed = to.agreed,
           .placement = 0,
           .marker = true,
           .rows = {},
           .blobs = {}});
}

Status Reconciler::mark_filling() {
  if (marked_) return {};
  marked_ = true;
  drive::Batch mark = drive(target_).index().batch();
  mark.put(Table::kMeta, drive::kFillingName, drive::kFillingAtStart);
  return drive(target_).write_now(mark);
}

Status Reconciler::write_if_large() {
  if (batch_.bytes() < drive(target_).space().scaled(kRecoveryBatchBytes)) return {};
  TRY(mark_filling());
  return write();
}

Status Reconciler::write() {
  TRY(drive(target_).write_now(batch_));
  space_hold_.clear();
  return {};
}

Status Reconciler::finish() {
  batch_.remove(Table::kMeta, drive::kFillingName);
  TRY(drive(target_).write_now(batch_));
  for (const drive::Id128& id : unowned_files_) drive(target_).blobs().remove(id);
  return {};
}

}  // namespace strata::store::local
