// Finds the newest copy of each key among incomplete drives, and copies it to the others.
#include "objstore/store/local/drive_union.h"

#include <algorithm>
#include <map>

#include "common/base/log.h"
#include "objstore/store/local/recovery.h"

namespace strata::store::local {

namespace {

using drive::Table;

class DriveUnion : RecoveryPart {
 public:
  DriveUnion(Members& members, const Placement& placement, const std::vector<LogState>& log_state)
      : RecoveryPart(members), placement_(placement), log_state_(log_state) {
    for (size_t i = 0; i < log_state.size(); ++i) {
      if (!usable(i)) continue;
      targets_.try_emplace(i, members, placement, log_state, i, OnNoSpace::kSkip)
          .first->second.keep_mark();
    }
  }

  Status run() {
    for (const auto& [member, target] : targets_) TRY(read_removals(member));
    for (const Table table : {Table::kBlobs, Table::kRows}) {
      for (const auto& [member, target] : targets_) TRY(walk(member, table));
    }
    // No drive is absent that could return, so all agree at the furthest position. None gets beyond
    // it, or starts that fail here could put one ahead of a later start that is made without it.
    const uint64_t furthest = std::ranges::max(log_state_, {}, &LogState::position).position;
    for (auto& [member, target] : targets_) {
      target.reset_log({.position = furthest, .agreed = furthest, .log_start = furthest});
      TRY(target.finish());
      log::warning("drive.united",
                   {{"path", members_.all[member].path}, {"changes", target.changed()}});
    }
    return {};
  }

 private:
  // A presumed deletion: the member's log names a key that the member does not have.
  struct Removal {
    uint64_t sequence = 0;
    size_t member = 0;
  };

  struct Copy {
    uint64_t sequence = 0;
    uint64_t placement = 0;
  };
  [[nodiscard]] Result<Copy> decode(size_t member, Table table, std::string_view key,
                                    std::string_view record) const {
    if (table == Table::kRows) {
      TRY_ASSIGN(const drive::RowRecord row, drive::decode_row(drive(member).seed(), key, record));
      return Copy{row.sequence, row.placement};
    }
    const std::optional<drive::Id128> id = drive::Id128::from_key(key);
    if (!id) return Error(Code::kCorrupt, "the key of a blob's record is not its id");
    TRY_ASSIGN(const drive::BlobRecord blob, drive::decode_blob(drive(member).seed(), *id, record));
    return Copy{blob.sequence, blob.placement};
  }

  // An unreadable index aborts startup. The next start repairs it, or asks for a salvage.
  [[nodiscard]] Error unreadable(size_t member, const Error& error) const {
    drive(member).mark_index_damaged(error);
    return error.with_context("drive " + members_.all[member].path);
  }

  [[nodiscard]] Result<std::optional<std::string>> record_of(size_t member, Table table,
                                                             std::string_view key) const {
    auto found = drive(member).index().get(table, key, drive::Tier::kDisk);
    if (!found.ok()) return unreadable(member, found.error());
    if (found->state != drive::Index::Found::State::kFound) return std::optional<std::string>();
    return std::optional(std::move(found->value));
  }

  Status note_removal(Table table, std::string_view key, Removal removal) {
    if (removals_.size() >= kReconcileKeysMax) return {};  // the rest is kept
    TRY_ASSIGN(const auto record, record_of(removal.member, table, key));
    if (record) return {};
    Removal& last = removals_[{table, std::string(key)}];
    if (removal.sequence > last.sequence) last = removal;
    return {};
  }

  Status read_removals(size_t member) {
    const Status read =
        drive(member).records().read_log(0, [&](const drive::LogRecord& entry) -> Status {
          if (entry.marker || !targets_.at(member).belongs(entry.placement)) return {};
          const Removal removal{entry.sequence, member};
          for (const std::string& key : entry.rows) TRY(note_removal(Table::kRows, key, removal));
          for (const drive::BlobName& blob : entry.blobs) {
            TRY(note_removal(Table::kBlobs, blob.id.key(), removal));
          }
          return {};
        });
    return read.ok() || read.error().code == Code::kCorrupt ? Status() : read;
  }

  // The drives that are authoritative for the key, whether they have it or not.
  Result<std::vector<size_t>> sources_of(Table table, const std::string& key, uint64_t placement) {
    // Complete drives are authoritative up to their log position.
    const std::vector<size_t> authorities = targets_.begin()->second.authorities(placement);
    const uint64_t known = authorities.empty() ? 0 : log_state_[authorities.front()].position;
    uint64_t newest = 0;
    std::vector<size_t> holders;
    for (const size_t member : placement_.targets(placement)) {
      if (!targets_.contains(member)) continue;
      TRY_ASSIGN(const auto record, record_of(member, table, key));
      if (!record) continue;
      const Result<Copy> copy = decode(member, table, key, *record);
      if (!copy.ok() || copy->sequence < newest) continue;
      if (copy->sequence > newest) holders.clear();
      newest = copy->sequence;
      holders.push_back(member);
    }
    if (holders.empty()) return authorities;
    const auto removal = removals_.find({table, key});
    if (removal != removals_.end() && removal->second.sequence > std::max(newest, known)) {
      // A holder that has the entry has lost the change itself, which may have been no deletion.
      // Its salvage has listed the copy as outdated.
      const std::string entry = drive::encode_log_key(removal->second.sequence);
      bool missed = true;
      for (const size_t member : holders) {
        TRY_ASSIGN(const auto record, record_of(member, Table::kLog, entry));
        missed = missed && !record;
      }
      if (missed) return std::vector<size_t>{removal->second.member};
    }
    return newest > known ? holders : authorities;
  }

  Status settle(Table table, const std::string& key, uint64_t placement) {
    TRY_ASSIGN(const std::vector<size_t> sources, sources_of(table, key, placement));
    for (auto& [member, target] : targets_) {
      if (!target.belongs(placement)) continue;
      TRY(table == Table::kRows ? target.row_from(key, sources)
                                : target.blob_from(*drive::Id128::from_key(key), sources));
    }
    return {};
  }

  Status walk(size_t member, Table table) {
    drive::Cursor cursor = drive(member).index().cursor(table);
    for (cursor.seek(""); cursor.valid(); cursor.next()) {
      const Result<Copy> copy = decode(member, table, cursor.key(), cursor.value());
      // A damaged record is met again where another drive has a good one.
      if (copy.ok()) TRY(settle(table, std::string(cursor.key()), copy->placement));
    }
    if (const Status walked = cursor.status(); !walked.ok()) {
      return unreadable(member, walked.error());
    }
    // The next walk finds these keys settled.
    for (auto& [number, target] : targets_) TRY(target.write());
    return {};
  }

  const Placement& placement_;
  const std::vector<LogState>& log_state_;
  std::map<size_t, Reconciler> targets_;  // by member
  std::map<std::pair<Table, std::string>, Removal> removals_;
};

}  // namespace

Status unite_drives(Members& members, const Placement& placement,
                    const std::vector<LogState>& log_state) {
  return DriveUnion(members, placement, log_state).run();
}

}  // namespace strata::store::local
