// Reads a drive's log entries, and finds the members that their changes belong to.
#include "objstore/store/local/drive_log.h"

#include "common/base/log.h"
#include "objstore/store/local/placement.h"
#include "objstore/store/local/protocol/history.h"

namespace strata::store::local {

ChangeLog change_log_of(drive::Drive& drive) {
  const auto read = [&drive](uint64_t after, const ChangeLog::Each& each) {
    drive::Cursor cursor = drive.index().cursor(drive::Table::kLog);
    for (cursor.seek(drive::encode_log_key(after + 1)); cursor.valid(); cursor.next()) {
      const auto sequence = drive::decode_log_key(cursor.key());
      if (!sequence.ok()) continue;
      const auto entry = drive::decode_log(drive.seed(), *sequence, cursor.value());
      if (entry.ok()) each(*entry);
    }
    const Status walked = cursor.status();
    if (walked.ok() || walked.error().code == Code::kCorrupt) return;
    drive.health().take_out("its log cannot be read: " + walked.error().to_string());
  };
  const auto holders = [replicas = drive.identity().replicas](MemberSpan list, uint64_t placement) {
    std::vector<Slot> slots;
    slots.reserve(list.size());
    for (const drive::MemberRecord& member : list) slots.push_back({member.slot, member.weight});
    return Placement(std::move(slots), replicas).targets(placement);
  };
  return {read, holders};
}

bool has_diverged(drive::Drive& drive, const drive::Identity& record, bool read_only) {
  const auto position = drive.records().position();
  if (position.ok() && has_outrun(drive.identity(), position->sequence, record)) return true;
  const Divergence divergence = divergence_of(drive.identity(), change_log_of(drive), record);
  if (is_of_other_history(divergence, record, read_only)) return true;
  if (divergence.changes > 0) {
    log::warning("drive.unfinished_changes",
                 {{"path", drive.path()},
                  {"changes", divergence.changes},
                  {"effect", "the other drives went on without them, so they are undone"}});
  }
  return false;
}

}  // namespace strata::store::local
