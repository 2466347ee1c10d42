// Scans event rows and deletes them in grouped commits.
#include "objstore/services/events/pending_events.h"

#include <algorithm>

#include "common/base/parse.h"
#include "common/runtime/async/when_all.h"

namespace strata::events {

namespace rows = object::rows;

namespace {

constexpr size_t kWalkRows = 1000;

}  // namespace

uint64_t number_of_row(std::string_view name) {
  const std::optional<rows::RowName> row = rows::parse(name);
  return row ? row->stamp.value() : 0;
}

std::string key_of_row(std::string_view name) {
  const std::optional<rows::RowName> row = rows::parse(name);
  return row ? rows::placement_of(*row) : std::string();
}

std::string key_of_notice(const object::Notice& notice) {
  return rows::placement(notice.event.bucket, notice.event.object.key);
}

async::Task<Result<std::vector<store::Row>>> PendingEvents::read(const std::string& target,
                                                                 object::Outbox::Numbers numbers,
                                                                 size_t rows_max) {
  return store_.scan({.from = rows::events_from(target, numbers.from),
                      .to = rows::events_from(target, numbers.to),
                      .rows_max = rows_max});
}

async::Task<Result<bool>> PendingEvents::is_pending(const object::Notice& notice, uint64_t number) {
  const object::Event& event = notice.event;
  std::string placement = rows::placement(event.bucket, event.object.key);
  std::string name =
      rows::event(notice.subscription.target, number, event.bucket, event.object.key);
  CO_TRY_ASSIGN(const std::optional<store::Row> row,
                co_await store_.get(std::move(placement), std::move(name)));
  co_return row.has_value();
}

async::Task<Status> PendingEvents::commit(store::Mutation mutation) {
  const std::optional<rows::RowName> last = rows::parse(mutation.deletes.back());
  if (last && store_.coordinator() != nullptr) {
    // Delete the key's ordering row with its last event, unless a new event is arriving.
    std::string name = rows::last_event(last->target, last->bucket, last->key);
    CO_TRY_ASSIGN(std::optional<store::Row> row, co_await store_.get(mutation.placement, name));
    const uint64_t ordered = row ? parse_u64(row->value).value_or(0) : 0;
    bool is_spent = row && ordered <= last->stamp.value();
    if (is_spent && ordered != last->stamp.value()) {
      // The event of a read is in no order, and may have passed the key's last change.
      const std::string event = rows::event(last->target, ordered, last->bucket, last->key);
      CO_TRY_ASSIGN(const auto pending, co_await store_.get(mutation.placement, event));
      is_spent = !pending || std::ranges::count(mutation.deletes, event) != 0;
    }
    if (is_spent) {
      store::Mutation whole = mutation;
      whole.deletes.push_back(name);
      whole.seen.push_back({std::move(name), std::move(row)});
      const Result<store::Sequence> done = co_await store_.commit(std::move(whole));
      if (done.ok()) co_return Status();
      if (done.error().reason != store::kReasonRaced) co_return done.error();
    }
  }
  CO_TRY(co_await store_.commit(std::move(mutation)));
  co_return Status();
}

async::Task<Status> PendingEvents::remove(const std::string& target,
                                          const std::vector<std::string>& names) {
  const async::KeyMutex::Guard guard = co_await locks_.lock(target);
  CO_TRY(co_await remove_rows(target, names));
  co_return Status();
}

async::Task<Status> PendingEvents::remove_rows(const std::string& target,
                                               const std::vector<std::string>& names) {
  uint64_t waiting = 0;
  std::map<std::string, uint64_t> parked;
  std::map<std::string, store::Mutation> groups;
  for (const std::string& name : names) {
    const std::optional<rows::RowName> row = rows::parse(name);
    if (!row) co_return Error(Code::kCorrupt, "a row among the events has no event's name");
    std::string placement = rows::placement(row->bucket, row->key);
    store::Mutation& group = groups[group_of_ ? group_of_(placement) : placement];
    group.placement = std::move(placement);
    group.deletes.push_back(name);
    ++(row->parked ? parked[std::string(row->bucket)] : waiting);
  }
  while (!groups.empty()) {
    std::vector<async::Task<Status>> commits;
    while (!groups.empty() && commits.size() < kCallsAtOnce) {
      commits.push_back(commit(std::move(groups.extract(groups.begin()).mapped())));
    }
    const std::vector<Status> outcomes = co_await async::when_all(std::move(commits));
    for (const Status& outcome : outcomes) CO_TRY(outcome);
  }
  outbox_.removed(target, waiting);
  for (const auto& bucket : parked) outbox_.removed_parked(target, bucket.first, bucket.second);
  co_return Status();
}

async::Task<Result<uint64_t>> PendingEvents::remove_all(const std::string& target, Filter filter) {
  const async::KeyMutex::Guard guard = co_await locks_.lock(target);
  store::ScanRequest scan{.from = rows::events_from(target, 0),
                          .to = rows::events_from(target, UINT64_MAX),
                          .rows_max = kWalkRows};
  CO_TRY_ASSIGN(const uint64_t waiting, co_await remove_range(target, scan, filter));
  scan = rows::with_prefix(rows::parked_prefix(target), kWalkRows);
  CO_TRY_ASSIGN(const uint64_t parked, co_await remove_range(target, scan, filter));
  co_return waiting + parked;
}

async::Task<Result<uint64_t>> PendingEvents::remove_parked(const std::string& target,
                                                           std::string prefix, Filter filter) {
  const async::KeyMutex::Guard guard = co_await locks_.lock(target);
  const store::ScanRequest scan = rows::with_prefix(std::move(prefix), kWalkRows);
  Result<uint64_t> removed = co_await remove_range(target, scan, filter);
  co_return removed;
}

async::Task<Result<uint64_t>> PendingEvents::remove_range(const std::string& target,
                                                          store::ScanRequest scan,
                                                          const Filter& filter) {
  uint64_t removed = 0;
  while (true) {
    CO_TRY_ASSIGN(std::vector<store::Row> page, co_await store_.scan(scan));
    if (page.empty()) co_return removed;
    const bool last = page.size() < kWalkRows;
    scan.from = page.back().key + '\0';
    CO_TRY(co_await filter(page));
    std::vector<std::string> names;
    names.reserve(page.size());
    for (store::Row& row : page) names.push_back(std::move(row.key));
    CO_TRY(co_await remove_rows(target, names));
    removed += names.size();
    if (last) co_return removed;
  }
}

async::Task<Status> PendingEvents::count(const bool& stop) {
  Counts found;
  const std::string waiting = rows::events_prefix();
  const std::string parked = rows::parked_prefix();
  CO_TRY(co_await count_rows(waiting, stop, found));
  CO_TRY(co_await count_rows(parked, stop, found));
  outbox_.counted(found);
  counted_ = true;
  co_return Status();
}

async::Task<Status> PendingEvents::count_rows(std::string prefix, const bool& stop, Counts& found) {
  store::ScanRequest scan = rows::with_prefix(std::move(prefix), kWalkRows);
  while (!stop) {
    CO_TRY_ASSIGN(const std::vector<store::Row> page, co_await store_.scan(scan));
    for (const store::Row& row : page) {
      const std::optional<rows::RowName> name = rows::parse(row.key);
      if (!name) continue;
      object::Outbox::Found& of_target = found[std::string(name->target)];
      if (name->parked) {
        ++of_target.parked[std::string(name->bucket)];
      } else if (of_target.rows++ == 0) {
        of_target.first = name->stamp.value();
      }
      of_target.last = std::max(of_target.last, name->stamp.value());
    }
    if (page.size() < kWalkRows) co_return Status();
    scan.from = page.back().key + '\0';
  }
  co_return Error(Code::kClosed, "the server stops");
}

}  // namespace strata::events
