// Chooses the drives for a scan, merges their cursors, and fails over on errors.
#include "objstore/store/local/merged_scan.h"

#include <algorithm>
#include <optional>

#include "objstore/store/local/healer.h"

namespace strata::store::local {

namespace {

// Slightly more than one page of a listing.
constexpr size_t kRowsLikely = 1024;

// One drive's position in the scan.
struct Walk {
  size_t member;
  drive::Cursor cursor;
};

class Scan {
 public:
  Scan(Core& core, const View& view, const ScanRequest& request, std::optional<uint64_t> placement)
      : core_(core), view_(view), request_(request), placement_(placement) {}

  // kCorrupt or kIo with `failed` set when that member's index cannot be read.
  Result<std::vector<Row>> over(const std::vector<size_t>& members) {
    std::vector<Walk> walks;
    for (const size_t member : members) {
      walks.push_back(
          Walk{member, core_.drive(member).index().cursor(
                           drive::Table::kRows, drive::Index::Keep::kCache, request_.to)});
      walks.back().cursor.seek(request_.from);
      TRY(check(walks.back()));
    }
    std::vector<Row> rows;
    // The rest grows as rows are found: most scans that allow for many find few.
    rows.reserve(std::min(request_.rows_max, kRowsLikely));
    std::string_view end = request_.to;
    while (const std::optional<std::string_view> key = next_key(walks)) {
      TRY_ASSIGN(std::optional<Row> row, row_at(*key));
      if (row) rows.push_back(std::move(*row));
      // Not past the last row that is wanted: any number of deleted ones may lie behind it.
      if (rows.size() == request_.rows_max) {
        end = *key;
        break;
      }
      TRY(move_on());
    }
    for (const Walk& walk : walks) {
      core_.drive(walk.member)
          .reclaimer()
          .walked_over(walk.cursor.deleted_passed(), request_.from, end);
    }
    return rows;
  }

  std::optional<size_t> failed;

 private:
  Status check(const Walk& walk) {
    if (walk.cursor.valid()) return {};
    const Status status = walk.cursor.status();
    if (!status.ok()) failed = walk.member;
    return status;
  }

  // The key that comes next, until the walks move on; nothing: none in the range.
  std::optional<std::string_view> next_key(std::vector<Walk>& walks) {
    std::optional<std::string_view> first;
    at_key_.clear();
    for (Walk& walk : walks) {
      if (!walk.cursor.valid()) continue;
      const std::string_view here = walk.cursor.key();
      const int order = first ? here.compare(*first) : -1;
      if (order < 0) {
        at_key_.clear();
        first = here;
      }
      if (order <= 0) at_key_.push_back(&walk);
    }
    return first;
  }

  Status move_on() {
    for (Walk* const walk : at_key_) {
      walk->cursor.next();
      TRY(check(*walk));
    }
    return {};
  }

  // The newest good copy of the row among the walks that stand at it.
  Result<std::optional<Row>> row_at(std::string_view key) {
    std::optional<drive::RowRecord> best;
    std::vector<BadCopy> bad;
    bool seen_other = false;
    for (const Walk* const walk : at_key_) {
      auto row = drive::decode_row(core_.seed(), key, walk->cursor.value());
      if (!row.ok()) {
        bad.push_back(BadCopy{walk->member, row.error()});
      } else if (!is_asked_for(*row) || is_stray(walk->member, *row)) {
        seen_other = true;
      } else if (!best || row->sequence > best->sequence) {
        best = std::move(row).value();
      }
    }
    if (!best && bad.empty() && seen_other) return std::optional<Row>();
    if (!best) {
      TRY(find_elsewhere(std::string(key), bad, best));
      if (!best) return std::optional<Row>();
    }
    if (!bad.empty()) heal_row(core_, bad, best->placement, std::string(key));
    return std::optional<Row>(Row{.key = std::string(key),
                                  .value = std::move(best->value),
                                  .sequence = Sequence(best->sequence)});
  }

  [[nodiscard]] bool is_asked_for(const drive::RowRecord& row) const {
    return !placement_ || row.placement == *placement_;
  }

  // Whether this copy is left over from a membership change. It may be stale, or the row may have
  // been deleted on its proper drives.
  [[nodiscard]] bool is_stray(size_t member, const drive::RowRecord& row) const {
    return view_.strays && !view_.current.holds(member, row.placement);
  }

  // Every copy seen was bad: any other drive may have a good one. An absent row on another drive of
  // the placement cannot be told from one that was never meant for it, so only a good copy counts.
  Status find_elsewhere(const std::string& key, const std::vector<BadCopy>& bad,
                        std::optional<drive::RowRecord>& best) {
    for (const Assignment& assignment : view_.current.assignments) {
      if (assignment.role != Role::kServing || !core_.instance(assignment.instance).in_service())
        continue;
      auto found = core_.drive(assignment.instance).records().get_row(key, drive::Tier::kDisk);
      if (!found.ok() || !found->row || is_stray(assignment.instance, *found->row)) continue;
      if (!is_asked_for(*found->row)) return {};
      if (!best || found->row->sequence > best->sequence) best = std::move(found->row);
    }
    if (best) return {};
    report_bad(core_, bad, "row", key);
    return Error(Code::kCorrupt, "a row in this range has no good copy on any drive");
  }

  Core& core_;
  const View& view_;
  const ScanRequest& request_;
  const std::optional<uint64_t> placement_;
  std::vector<Walk*> at_key_;  // those that stand at the key that comes next
};

// The candidate drives for a scan, and how many of them it needs.
struct Sources {
  std::vector<size_t> instances;
  size_t needed = 1;
};

// One drive covers a placement. Any N - R + 1 drives, or all that are not lost, cover all rows.
Sources sources_of(const Core& core, const View& view, std::optional<uint64_t> placement) {
  if (placement) return {.instances = core.in_service(*placement)};
  Sources sources;
  for (const Assignment& assignment : view.current.assignments) {
    if (assignment.role == Role::kServing && core.instance(assignment.instance).in_service()) {
      sources.instances.push_back(assignment.instance);
    }
  }
  const size_t whole = view.current.assignments.size() - core.replicas + 1;
  sources.needed = whole;
  if (sources.instances.size() < whole && view.current.knows_all(sources.instances.size())) {
    sources.needed = sources.instances.size();
  }
  return sources;
}

bool asks_for_any(const ScanRequest& request) {
  return request.rows_max == 1 && request.placement.empty();
}

}  // namespace

Result<std::vector<Row>> merged_scan(Core& core, const ScanRequest& request) {
  const View& view = core.view();
  std::optional<uint64_t> placement;
  if (!request.placement.empty()) placement = Placement::hash(request.placement);
  Sources sources = sources_of(core, view, placement);
  std::vector<size_t>& members = sources.instances;
  if (placement && members.empty() && view.current.is_lost(*placement)) return std::vector<Row>();
  Error last =
      placement ? core.too_few_drives(*placement)
                : core.too_few_drives_for_all("too few drives are in service to list everything");
  bool asks_all = false;
  while (members.size() >= sources.needed) {
    const size_t drive_count = asks_all ? members.size() : sources.needed;
    Scan scan(core, view, request, placement);
    auto rows = scan.over({members.begin(), members.begin() + static_cast<ptrdiff_t>(drive_count)});
    if (rows.ok() && rows->empty() && asks_for_any(request) && drive_count < members.size()) {
      asks_all = true;
      continue;
    }
    if (rows.ok() || !scan.failed) return rows;
    report_bad(core, {BadCopy{*scan.failed, rows.error()}}, "table", "rows");
    last = rows.error();
    std::erase(members, *scan.failed);
  }
  return last;
}

}  // namespace strata::store::local
