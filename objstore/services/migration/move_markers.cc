// Reads and updates the migration markers with conditional commits.
#include "objstore/services/migration/move_markers.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "objstore/store/move_placement.h"

namespace strata::migration {
namespace {

constexpr const char* kUnfinishedRow = "x";
constexpr const char* kReadyRow = "x-ready";
constexpr const char* kVolumesRow = "x-volumes";
constexpr const char* kCutoverRow = "x-leaving";
constexpr std::array<std::string_view, 3> kStageWords = {"closed ", "copied ", "finished "};

using Mark = std::optional<store::Row>;

async::Task<Result<Mark>> read_mark(store::Store& store, const char* row) {
  return store.get(std::string(store::kMovePlacement), row);
}

async::Task<Status> commit_marks(store::Store& store, store::Mutation mutation) {
  mutation.placement = store::kMovePlacement;
  CO_TRY(co_await store.commit(std::move(mutation)));
  co_return Status();
}

// Deletes the marker, or renames it to `row` if that is not null. False after losing a race.
async::Task<Result<bool>> replace_mark(store::Store& store, store::Row mark, const char* row) {
  store::Mutation mutation;
  mutation.deletes.push_back(mark.key);
  if (row != nullptr) mutation.puts.push_back({row, mark.value});
  if (row == nullptr) mutation.deletes.emplace_back(kVolumesRow);
  mutation.seen.push_back({mark.key, mark});
  const Status done = co_await commit_marks(store, std::move(mutation));
  if (!done.ok() && done.error().reason != store::kReasonRaced) co_return done.error();
  co_return done.ok();
}

async::Task<Result<bool>> is_empty(store::Store& store) {
  store::ScanRequest request;
  request.rows_max = 1;
  CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await store.scan(std::move(request)));
  co_return found.empty();
}

Status check_copy_of(const store::Row& mark, const std::string& source) {
  if (mark.value == source) return {};
  return Error(Code::kConflict,
               fmt::format("there is an unfinished copy of {}: empty the place, or name another",
                           mark.value));
}

std::string cutover_text(const CutoverMarker& cutover) {
  return std::string(kStageWords[static_cast<size_t>(cutover.stage)]) + cutover.to;
}

// Without replication the markers may be on a missing drive; the other drives still serve.
bool is_away(const Result<Mark>& mark) {
  return !mark.ok() && mark.error().reason == store::kReasonTooFewDrives;
}

}  // namespace

async::Task<Status> claim_target(store::Store& target, std::string source) {
  CO_TRY_ASSIGN(const Mark mark, co_await read_mark(target, kUnfinishedRow));
  if (mark) co_return check_copy_of(*mark, source);
  CO_TRY_ASSIGN(const bool empty, co_await is_empty(target));
  if (!empty) {
    co_return Error(Code::kConflict, "there are buckets already: name an empty pool or folder");
  }
  store::Mutation mutation;
  mutation.puts.push_back({kUnfinishedRow, std::move(source)});
  mutation.seen.push_back({kUnfinishedRow, std::nullopt});
  Status claimed = co_await commit_marks(target, std::move(mutation));
  co_return claimed;
}

async::Task<Status> open_target(store::Store& target, std::string source) {
  CO_TRY_ASSIGN(const Mark mark, co_await read_mark(target, kUnfinishedRow));
  if (!mark) {
    CO_TRY_ASSIGN(const bool empty, co_await is_empty(target));
    if (!empty) co_return Status();
    co_return Error(Code::kNotFound, "the copy is not there any more");
  }
  CO_TRY(check_copy_of(*mark, source));
  CO_TRY_ASSIGN(const bool opened, co_await replace_mark(target, *mark, kReadyRow));
  if (opened) co_return Status();
  co_return Error(Code::kBusy, "another server has changed the copy just now");
}

async::Task<Result<bool>> close_target(store::Store& target, std::string source) {
  CO_TRY_ASSIGN(const Mark ready, co_await read_mark(target, kReadyRow));
  if (ready && ready->value == source) {
    Result<bool> closed = co_await replace_mark(target, *ready, kUnfinishedRow);
    co_return closed;
  }
  CO_TRY_ASSIGN(const Mark unfinished, co_await read_mark(target, kUnfinishedRow));
  co_return unfinished.has_value() && unfinished->value == source;
}

async::Task<Status> mark_in_use(store::Store& store) {
  // Twice: the move may end, or be cancelled, between the two reads.
  for (int attempt = 0; attempt < 2; ++attempt) {
    const Result<Mark> ready = co_await read_mark(store, kReadyRow);
    if (is_away(ready)) co_return Status();
    CO_TRY(ready);
    if (*ready) CO_TRY(co_await replace_mark(store, **ready, nullptr));
    CO_TRY_ASSIGN(const Mark mark, co_await read_mark(store, kUnfinishedRow));
    if (!mark) continue;
    co_return Error(Code::kConflict,
                    fmt::format("what is here is an unfinished copy of {}: end the move there with "
                                "`strata move --finish`, then start this server",
                                mark->value));
  }
  co_return Status();
}

async::Task<Result<std::string>> read_copied_volumes(store::Store& target) {
  CO_TRY_ASSIGN(const Mark mark, co_await read_mark(target, kVolumesRow));
  co_return mark ? mark->value : std::string();
}

async::Task<Status> write_copied_volumes(store::Store& target, std::string text) {
  store::Mutation mutation;
  mutation.puts.push_back({kVolumesRow, std::move(text)});
  return commit_marks(target, std::move(mutation));
}

async::Task<Result<std::optional<CutoverMarker>>> read_cutover_marker(store::Store& source) {
  const Result<Mark> mark = co_await read_mark(source, kCutoverRow);
  CO_TRY(mark);
  if (!*mark) co_return std::optional<CutoverMarker>();
  const store::Row& row = **mark;
  for (size_t stage = 0; stage < kStageWords.size(); ++stage) {
    if (!row.value.starts_with(kStageWords[stage])) continue;
    CutoverMarker cutover;
    cutover.stage = static_cast<CutoverMarker::Stage>(stage);
    cutover.to = row.value.substr(kStageWords[stage].size());
    cutover.written = row.sequence;
    co_return std::optional<CutoverMarker>(std::move(cutover));
  }
  co_return Error(Code::kUnsupported, "a newer Strata moves this data to another place: use that");
}

async::Task<Status> write_cutover_marker(store::Store& source, std::optional<CutoverMarker> before,
                                         std::optional<CutoverMarker> next) {
  store::Mutation mutation;
  Mark seen;
  if (before) seen = store::Row{kCutoverRow, cutover_text(*before), before->written};
  mutation.seen.push_back({kCutoverRow, std::move(seen)});
  if (next) {
    mutation.puts.push_back({kCutoverRow, cutover_text(*next)});
  } else {
    mutation.deletes.emplace_back(kCutoverRow);
  }
  return commit_marks(source, std::move(mutation));
}

}  // namespace strata::migration
