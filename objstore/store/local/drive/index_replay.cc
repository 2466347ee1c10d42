// Index: replays the segment log into the tables at startup.
//
// Every write gives the tables a ReplayPoint with its changes. The records between its two ends may
// be in some tables already, so they are applied all at once or not at all: an old record never
// ends up over a newer one.
#include <algorithm>

#include "objstore/store/local/drive/index_impl.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

namespace {

ReplayRange range_of(const std::optional<ReplayPoint>& point, const std::optional<LogHead>& head) {
  ReplayRange range;
  if (point) range = {.from = point->from, .flushed = point->through};
  if (head) range.flushed = std::max(range.flushed, head->flushed);
  return range;
}

// Whether the replay point and the `head` file agree that the tables include every record.
bool has_nothing_to_replay(const std::optional<ReplayPoint>& point,
                           const std::optional<LogHead>& head) {
  return point && head && head->closed && head->flushed == point->from;
}

// With nothing to replay, a damaged end of the newest segment loses only the values stored there.
// Returns true in that case, and adds the error to `damage`.
Result<bool> has_lost_values_only(const SegmentFiles& segments,
                                  const std::optional<ReplayPoint>& point,
                                  const std::optional<LogHead>& head, std::vector<Error>& damage) {
  if (!point || !has_nothing_to_replay(point, head)) return false;
  const Status sealed = check_seal(segments, point->from);
  if (sealed.ok()) return false;
  if (sealed.error().reason != kReasonIndexDamaged) return sealed.error();
  const auto next = segments.files().info(segments.path(point->from.segment + 1));
  if (next.ok() && next->size_bytes > 0) return sealed.error();
  damage.push_back(sealed.error());
  return true;
}

// A process that was killed leaves records that are not flushed, in one of the last two segments.
Status flush_newest(const SegmentFiles& segments) {
  TRY_ASSIGN(const std::vector<uint32_t> numbers, segments.numbers());
  for (size_t i = numbers.size() - std::min<size_t>(2, numbers.size()); i < numbers.size(); ++i) {
    TRY_ASSIGN(const auto file, segments.files().open(segments.path(numbers[i]), {.write = true}));
    TRY(file->sync_data());
  }
  return {};
}

}  // namespace

Result<std::optional<ReplayPoint>> Index::Impl::stored_point(rocksdb::ReadTier tier) const {
  rocksdb::ReadOptions options;
  options.read_tier = tier;
  const auto read = [&](Table which) -> Result<std::string> {
    std::string stored;
    if (table(which) == nullptr) return stored;
    const rocksdb::Status got = database->Get(options, table(which), "", &stored);
    if (!got.ok() && !got.IsNotFound()) return to_error(got, "reading the index");
    return stored;
  };
  // In this order, because a writer may store a later point in both meanwhile.
  TRY_ASSIGN(const std::string exact, read(Table::kMeta));
  TRY_ASSIGN(const std::string older, read(Table::kLocations));
  if (exact.empty() && older.empty()) return std::optional<ReplayPoint>();
  const std::optional<ReplayPoint> point = decode_replay_point(exact);
  const Result<ValueLocation> location = decode_location(older);
  if (!location.ok() || (!point && !exact.empty())) {
    return Error(Code::kCorrupt, kReasonIndexDamaged,
                 "the tables in " + path + " disagree on the records that they hold");
  }
  if (point && point->from >= location->at) return point;
  return std::optional(ReplayPoint{.from = location->at, .through = location->at});
}

Status Index::Impl::check_replay_is_possible(const std::optional<LogHead>& found) const {
  TRY_ASSIGN(const std::optional<ReplayPoint> point, stored_point(rocksdb::kReadAllTier));
  if (has_nothing_to_replay(point, found)) return {};
  return check_segments_exist(segments, range_of(point, found));
}

Status Index::Impl::replay_into_overlay(const std::optional<LogHead>& found) {
  TRY_ASSIGN(const std::optional<ReplayPoint> point, stored_point(rocksdb::kReadAllTier));
  overlay = std::make_unique<rocksdb::WriteBatchWithIndex>(rocksdb::BytewiseComparator(), 0, true);
  TRY_ASSIGN(const bool cut, has_lost_values_only(segments, point, found, damage_at_open));
  if (cut) return {};
  const auto each = [this](std::string_view operations, SegmentPoint values) -> Status {
    TRY(translate(operations, values, *overlay));
    return {};
  };
  TRY(replay_segments(segments, range_of(point, found), each));
  return {};
}

Result<SegmentPoint> Index::Impl::replay_into_tables(const std::optional<ReplayPoint>& point,
                                                     const std::optional<LogHead>& found,
                                                     uint64_t& replayed_bytes) {
  const SegmentPoint through = point.value_or(ReplayPoint()).through;
  const auto each = [&](std::string_view operations, SegmentPoint values) -> Status {
    replayed_bytes += operations.size();
    TRY_ASSIGN(const SegmentPoint end, translate(operations, values, writes));
    if (end < through) return {};
    const rocksdb::Status written = write_tables({.from = end, .through = end}, true);
    writes.Clear();
    return written.ok() ? Status() : to_error(written, "replaying the index's segments");
  };
  return replay_segments(segments, range_of(point, found), each);
}

Status Index::Impl::replay(const std::optional<LogHead>& found) {
  disable_perf_counters();
  TRY_ASSIGN(const std::optional<ReplayPoint> point, stored_point(rocksdb::kReadAllTier));
  TRY_ASSIGN(const Found noted_before, look_up(Table::kMeta, "", Tier::kDisk));
  if (!found && noted_before.state == Found::State::kFound) {
    log::warning("drive.no_head",
                 {{"path", path}, {"note", "a segment that has lost its end may go unnoticed"}});
  }
  TRY(flush_newest(segments));
  TRY_ASSIGN(const bool cut, has_lost_values_only(segments, point, found, damage_at_open));
  uint64_t replayed_bytes = 0;
  // A damaged segment stays as it is: a good copy of it may yet be put back.
  SegmentPoint end{point.value_or(ReplayPoint()).from.segment + 1, 0};
  if (!cut) {
    TRY_ASSIGN(end, replay_into_tables(point, found, replayed_bytes));
  }
  TRY(writer->start(end));
  checkpointed = end.segment;
  rocksdb::Status written = write_tables({.from = end, .through = end}, true);
  // Flush, so that the next start need not replay this again, and an index that has lost its
  // segments is not mistaken for a new one. On a full disk the flush is deferred.
  TRY_ASSIGN(const bool fits, has_space_for_tables(2 * replayed_bytes));
  const bool scarce = reserve != nullptr && reserve->is_scarce();
  if (written.ok() && (cut || (fits && !scarce))) written = flush_tables(true);
  if (!written.ok()) return to_error(written, "writing the index");
  // An unreadable `head` file cannot be updated in place either.
  if (!found) (void)segments.files().remove_file(io::join_path(path, kLogHeadName));
  return head.open(segments.files(), path, reserve, {.flushed = end});
}

Result<bool> Index::Impl::has_space_for_tables(uint64_t bytes) const {
  TRY_ASSIGN(const io::Space space, segments.files().space(path));
  return space.available_bytes + (reserve == nullptr ? 0 : reserve->bytes_left()) >= bytes + kMiB;
}

}  // namespace strata::drive
