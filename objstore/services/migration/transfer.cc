// Scans both stores in key order and applies their differences in batches.
#include "objstore/services/migration/transfer.h"

#include <set>
#include <utility>

#include "common/base/description.h"
#include "common/runtime/async/when_all.h"
#include "objstore/services/migration/version_set_copy.h"

namespace strata::migration {
namespace {

constexpr size_t kRowsAtOnce = 1000;
constexpr size_t kChangesAtOnce = 16;  // in progress together
constexpr size_t kRowsOfAStep = 2000;  // that are only compared

async::Task<Status> run_together(std::vector<async::Task<Status>> tasks) {
  const std::vector<Status> outcomes = co_await async::when_all(std::move(tasks));
  for (const Status& outcome : outcomes) CO_TRY(outcome);
  co_return Status();
}

// A row missing from the source's scan is deleted from the target only if a lookup agrees. If the
// lookup finds it, either it was written since or the scan is incomplete.
async::Task<Result<std::optional<store::Row>>> look_up_unscanned(store::Store& store,
                                                                 std::string key) {
  const std::string placement = placement_of_row(key);
  CO_TRY_ASSIGN(const std::optional<store::Row> row, co_await store.get(placement, key));
  if (!row) co_return row;
  store::ScanRequest request;
  request.from = key;
  request.to = key + '\0';
  CO_TRY_ASSIGN(const std::vector<store::Row> scanned, co_await store.scan(std::move(request)));
  CO_TRY_ASSIGN(const std::optional<store::Row> still, co_await store.get(placement, key));
  if (scanned.empty() && still && still->sequence == row->sequence) {
    co_return Error(Code::kCorrupt,
                    "the listings of the source leave out a row that it has; scrub it first");
  }
  co_return still;
}

}  // namespace

async::Task<Status> Transfer::fill(store::Store& store, Side& side) {
  while (side.at == side.rows.size() && !side.ended) {
    store::ScanRequest request;
    request.from = side.from;
    request.rows_max = kRowsAtOnce;
    CO_TRY_ASSIGN(side.rows, co_await store.scan(std::move(request)));
    side.at = 0;
    side.ended = side.rows.size() < kRowsAtOnce;
    if (!side.rows.empty()) side.from = side.rows.back().key + '\0';
    std::erase_if(side.rows,
                  [](const store::Row& row) { return placement_of_row(row.key).empty(); });
  }
  co_return Status();
}

// The next row of the pass, if the two sides differ there.
async::Task<Result<std::optional<Transfer::Change>>> Transfer::next_change(bool& ended) {
  using Found = std::optional<Change>;
  CO_TRY(co_await fill(from_, source_));
  CO_TRY(co_await fill(to_, target_));
  const bool has_source = source_.at < source_.rows.size();
  const bool has_target = target_.at < target_.rows.size();
  ended = !has_source && !has_target;
  if (ended) co_return Found();
  Change change;
  const bool takes_source =
      has_source && (!has_target || source_.rows[source_.at].key <= target_.rows[target_.at].key);
  const bool takes_target =
      has_target && (!has_source || target_.rows[target_.at].key <= source_.rows[source_.at].key);
  if (takes_source) change.source = std::move(source_.rows[source_.at++]);
  if (takes_target) change.target = std::move(target_.rows[target_.at++]);
  last_row_ = takes_source ? change.source->key : change.target->key;
  if (!takes_source) {
    CO_TRY_ASSIGN(change.source, co_await look_up_unscanned(from_, last_row_));
  }
  if (takes_source && takes_target) {
    CO_TRY_ASSIGN(const bool same, same_row(*change.source, *change.target));
    if (same) co_return Found();
  }
  if (change.source) {
    CO_TRY_ASSIGN(change.with_version_set, copied_with_version_set(*change.source));
  }
  if (takes_target && !change.with_version_set) {
    CO_TRY_ASSIGN(change.with_version_set, copied_with_version_set(*change.target));
  }
  co_return Found(std::move(change));
}

async::Task<Status> Transfer::apply(Change change) {
  const Stores stores{from_, to_, counts_};
  if (!change.source) {
    Status removed = co_await remove_row(stores, *change.target);
    co_return removed;
  }
  Status copied = co_await copy_row(stores, *change.source, change.target);
  if (!copied.ok() && copied.error().code == Code::kCorrupt) {
    co_return copied.error().with_context("the record " + printable(change.source->key) +
                                          " (`strata verify` finds damaged objects)");
  }
  co_return copied;
}

async::Task<Result<bool>> Transfer::step() {
  // After any failure the pass begins again, so that what was not copied is found again.
  if (std::exchange(begins_, true)) {
    source_ = Side();
    target_ = Side();
    differences_ = 0;
  }
  std::vector<async::Task<Status>> changes;
  std::vector<async::Task<Status>> version_sets;
  std::set<std::string> placements;  // of the version sets
  bool ended = false;
  for (size_t looked = 0; looked < kRowsOfAStep && !ended; ++looked) {
    if (changes.size() + version_sets.size() == kChangesAtOnce) break;
    CO_TRY_ASSIGN(std::optional<Change> change, co_await next_change(ended));
    if (!change) continue;
    if (!change->with_version_set) {
      changes.push_back(apply(std::move(*change)));
    } else if (placements.insert(placement_of_row(last_row_)).second) {
      const object::rows::RowName name = *object::rows::parse(last_row_);
      version_sets.push_back(copy_version_set({from_, to_, counts_}, std::string(name.bucket),
                                              std::string(name.key), recent_));
    }
  }
  differences_ += changes.size() + version_sets.size();
  // Not concurrently: a version set may include rows that are also copied singly.
  CO_TRY(co_await run_together(std::move(changes)));
  CO_TRY(co_await run_together(std::move(version_sets)));
  if (!placements.empty()) {
    // Copying version sets has changed target rows that the cursor read ahead.
    target_ = Side();
    target_.from = last_row_ + '\0';
  }
  begins_ = ended;
  co_return ended;
}

}  // namespace strata::migration
