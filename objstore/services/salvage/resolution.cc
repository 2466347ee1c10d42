// Chooses between a key's table entry and its log record, and finds holes that may hide a newer
// one.
#include "objstore/services/salvage/resolution.h"

#include <algorithm>

namespace strata::salvage {

namespace {

Resolution resolution_of_put(drive::RecordSeed seed, drive::Table table, std::string_view key,
                             std::string_view record) {
  Resolution resolution;
  if (table == drive::Table::kRows) {
    const auto row = drive::decode_row(seed, key, record);
    resolution.bad_record = !row.ok();
    if (row.ok()) resolution.sequence = row->sequence;
  } else if (table == drive::Table::kBlobs) {
    const auto id = drive::Id128::from_key(key);
    const auto blob = drive::decode_blob(seed, id.value_or(drive::Id128()), record);
    resolution.bad_record = !id || !blob.ok();
    if (blob.ok()) resolution.sequence = blob->sequence;
  }
  if (!resolution.bad_record) resolution.record = record;
  return resolution;
}

// For a given key, a deeper level has the older entry, whatever else its file holds.
bool may_be_newer(const Hole& hole, const std::optional<WithText<InTable>>& found) {
  if (!found) return true;
  const bool levels_known = hole.level != kUnknownLevel && found->level != kUnknownLevel;
  return hole.last_write > found->write_number && !(levels_known && hole.level > found->level);
}

}  // namespace

Resolution resolve(const Survey& survey, drive::RecordSeed seed, drive::Table table,
                   const KeyTraces& traces) {
  Resolution stored;
  if (traces.in_table && !traces.in_table->removed) {
    stored = resolution_of_put(seed, table, traces.key, traces.in_table->text);
  }
  for (const Hole& hole : survey.holes_of(table)) {
    if (hole.has(traces.key) && may_be_newer(hole, traces.in_table)) stored.holes.push_back(&hole);
  }
  if (!traces.in_history) return stored;
  const WithText<InHistory>& last = *traces.in_history;
  Resolution logged;
  logged.sequence = last.sequence;
  if (!last.removed) logged = resolution_of_put(seed, table, traces.key, last.text);
  if (last.after_tables || last.position >= survey.unbroken_from) return logged;
  // A gap follows, so the tables may hold a newer entry. They also hold this write, unless it is in
  // a hole or they end before it.
  const bool in_tables = last.position < std::max(survey.tables_from, Survey::position_of({}));
  if (in_tables && stored.holes.empty() && !stored.bad_record) return stored;
  if (stored.record && stored.sequence > logged.sequence) return stored;
  const bool removed_later = stored.holes.empty() && !stored.record && !stored.bad_record &&
                             traces.mention.sequence > logged.sequence &&
                             traces.mention.sequence <= survey.tables_sequence;
  if (removed_later) return stored;
  logged.holes = std::move(stored.holes);
  return logged;
}

}  // namespace strata::salvage
