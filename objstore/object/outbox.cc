// Numbers and commits event rows, and keeps the per-target backlog counters.
#include "objstore/object/outbox.h"

#include <algorithm>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "objstore/object/records/event_record.h"
#include "objstore/object/replication_marks.h"

namespace strata::object {
namespace {

constexpr size_t kDoubtfulKeysMax = 1000;
// A full backlog never blocks these, because deleting is how a full store is emptied.
constexpr EventKinds kRemovals = {EventKind::kDelete, EventKind::kDeleteMarker, EventKind::kExpire,
                                  EventKind::kExpireMarker};
constexpr EventKinds kUnordered = {EventKind::kTest, EventKind::kCall};

}  // namespace

std::vector<Outbox::Entry> Outbox::entries_of(const BucketInfo& bucket,
                                              const std::vector<Event>& events) {
  std::vector<Entry> entries;
  if (!bucket.subscriptions) return entries;
  for (const Event& event : events) {
    std::set<std::string_view> webhooks;  // MinIO's rules may overlap, and a target gets one event
    for (const Subscription& subscription : *bucket.subscriptions) {
      if (!is_wanted(event, subscription)) continue;
      if (subscription.format != PayloadFormat::kMinio ||
          webhooks.insert(subscription.target).second) {
        entries.push_back({&event, &subscription});
      }
    }
  }
  return entries;
}

async::Task<Status> Outbox::commit(const BucketInfo& bucket, store::Mutation mutation,
                                   Change change) {
  std::vector<Event> events = events_of(bucket, change, clock_.wall_now());
  std::vector<Entry> entries = entries_of(bucket, events);
  const std::vector<Subscription> orders = replication_orders(bucket, change);
  for (const Subscription& order : orders) entries.push_back({&events.back(), &order});
  const bool changes_object = change.version != nullptr || change.reason.kind != EventKind::kDelete;
  if (!changes_object && entries.empty()) co_return Status();
  CO_TRY(co_await commit_entries(std::move(mutation), events, std::move(entries)));
  if (changes_object && listened_ && tap_) std::ranges::for_each(events, std::cref(tap_));
  co_return Status();
}

async::Task<Status> Outbox::commit_test(BucketInfo bucket, Subscription subscription,
                                        const CauseSource* cause) {
  const Change change{.reason = {EventKind::kTest, cause}};
  std::vector<Event> events = events_of(bucket, change, clock_.wall_now());
  std::vector<Entry> entries;
  entries.push_back({&events.front(), &subscription});
  store::Mutation mutation;
  mutation.placement = rows::placement(bucket.name, {});
  Status done = co_await commit_entries(std::move(mutation), events, std::move(entries));
  co_return done;
}

async::Task<Status> Outbox::commit_call(const BucketInfo& bucket, ObjectInfo object,
                                        const CauseSource* cause) {
  const Change change{.reason = {EventKind::kCall, cause}};
  std::vector<Event> events = events_of(bucket, change, clock_.wall_now());
  Event& event = events.front();
  event.object = std::move(object);
  event.object.extras.acl.clear();
  std::vector<Entry> entries = entries_of(bucket, events);
  Status done;
  if (entries.empty()) {
    done = begin(events, entries, event.object.generation);
  } else {
    store::Mutation mutation;
    mutation.placement = rows::placement(bucket.name, event.object.key);
    done = co_await commit_entries(std::move(mutation), events, std::move(entries));
  }
  if (listened_ && tap_) tap_(event);
  co_return done;
}

// Servers' clocks differ and their commits can be reordered, so a row per key and target records
// the number that the next event must exceed.
async::Task<Result<Outbox::Lasts>> Outbox::read_lasts(const std::vector<Entry>& entries,
                                                      store::Mutation& mutation) {
  Lasts lasts;
  for (const Entry& entry : entries) {
    const std::string& target = entry.subscription->target;
    if (kUnordered.has(entry.event->kind) || lasts.contains(target)) continue;
    std::string name = rows::last_event(target, entry.event->bucket, entry.event->object.key);
    CO_TRY_ASSIGN(std::optional<store::Row> row, co_await store_.get(mutation.placement, name));
    lasts[target] = row ? parse_u64(row->value).value_or(0) : 0;
    mutation.seen.push_back({std::move(name), std::move(row)});
  }
  co_return std::move(lasts);
}

async::Task<Status> Outbox::commit_entries(store::Mutation mutation, std::vector<Event>& events,
                                           std::vector<Entry> entries) {
  Lasts lasts;
  if (store_.coordinator() != nullptr) {
    CO_TRY_ASSIGN(lasts, co_await read_lasts(entries, mutation));
  }
  uint64_t floor = store_.next_stamp().value();
  for (const Event& event : events) floor = std::max(floor, event.object.generation);
  for (const auto& last : lasts) floor = std::max(floor, last.second);
  CO_TRY(begin(events, entries, floor));
  for (const Entry& entry : entries) {
    const std::string& target = entry.subscription->target;
    const auto last = lasts.find(target);
    const uint64_t previous = last == lasts.end() ? 0 : std::exchange(last->second, entry.number);
    mutation.puts.push_back(
        {rows::event(target, entry.number, entry.event->bucket, entry.event->object.key),
         encode_event(*entry.event, *entry.subscription, previous)});
  }
  for (const auto& last : lasts) {
    mutation.puts.push_back(
        {rows::last_event(last.first, events.back().bucket, events.back().object.key),
         std::to_string(last.second)});
  }
  const std::string placement = mutation.placement;
  const Result<store::Sequence> done = co_await store_.commit(std::move(mutation));
  const Status outcome = done.ok() ? Status() : Status(done.error());
  if (!entries.empty()) end(entries, placement, outcome);
  co_return outcome;
}

Status Outbox::check_backlog(const std::string& target, const std::string& bucket) {
  TargetQueue& queue = queues_[target];
  const auto own = queue.parked.find(bucket);
  const uint64_t waiting = queue.waiting + (own == queue.parked.end() ? 0 : own->second.rows);
  if (waiting < limit_) {
    if (queue.refusing == bucket) queue.refusing.clear();
    return {};
  }
  ++queue.refused;
  ++refused_;
  if (std::exchange(queue.refusing, bucket).empty()) {
    log::warning("events.backlog_full", {{"target", target}, {"waiting", waiting}});
  }
  return Error(Code::kBusy, reason::kEventBacklog,
               "too many events of this bucket wait for their target; try again later, and see "
               "`strata events`");
}

Status Outbox::begin(std::vector<Event>& events, std::vector<Entry>& entries, uint64_t floor) {
  const std::chrono::microseconds now = events.back().time.time_since_epoch();
  const MutexLock lock(mutex_);
  if (!kRemovals.has(events.back().kind)) {
    for (const Entry& entry : entries) {
      TRY(check_backlog(entry.subscription->target, entry.event->bucket));
    }
  }
  last_number_ = std::max({last_number_, floor, static_cast<uint64_t>(now.count())});
  for (Event& event : events) event.sequencer = ++last_number_;
  for (Entry& entry : entries) {
    entry.number = ++last_number_;
    TargetQueue& queue = queues_[entry.subscription->target];
    queue.in_flight.insert(entry.number);
    ++queue.waiting;
  }
  return {};
}

void Outbox::end(const std::vector<Entry>& entries, const std::string& placement,
                 const Status& outcome) {
  const MutexLock lock(mutex_);
  uint64_t from = entries.front().number;
  if (outcome.ok()) {
    if (const auto doubt = doubtful_.extract(placement)) from = std::min(from, doubt.mapped());
  } else if (may_be_applied(outcome.error())) {
    needs_recount_ = true;
    if (doubtful_.size() >= kDoubtfulKeysMax) doubtful_.erase(doubtful_.begin());
    doubtful_.emplace(placement, from);
  }
  for (const Entry& entry : entries) {
    TargetQueue& queue = queues_[entry.subscription->target];
    queue.in_flight.erase(entry.number);
    if (!outcome.ok() && queue.waiting > 0) --queue.waiting;
  }
  for (const Entry& entry : entries) {
    lower_due(entry.subscription->target, queues_[entry.subscription->target], from);
  }
}

void Outbox::lower_due(const std::string& target, TargetQueue& queue, uint64_t from) {
  queue.due = std::min(queue.due.value_or(from), from);
  wake_once(target, queue);
}

void Outbox::wake_once(const std::string& target, TargetQueue& queue) {
  if (!queue.woken && wake_) {
    queue.woken = true;
    wake_(target);
  }
}

void Outbox::set_wake(std::function<void(const std::string& target)> wake) {
  const MutexLock lock(mutex_);
  wake_ = std::move(wake);
  for (auto& [target, queue] : queues_) {
    queue.woken = false;
    if (queue.due || !queue.parked.empty()) wake_once(target, queue);
  }
}

std::optional<Outbox::Numbers> Outbox::take_due(const std::string& target, uint64_t held) {
  const MutexLock lock(mutex_);
  TargetQueue& queue = queues_[target];
  const uint64_t to = queue.in_flight.empty() ? last_number_ + 1 : *queue.in_flight.begin();
  if (!queue.due || *queue.due >= to) {
    queue.woken = false;
    if (queue.due || !queue.in_flight.empty()) return std::nullopt;
    // Everything else is delivered or parked, even if the counter disagrees.
    queue.waiting = held;
    if (held == 0 && queue.parked.empty()) queues_.erase(target);
    return std::nullopt;
  }
  // Rows after a commit in flight become due again when it ends, starting from its number.
  const Numbers due{*queue.due, to};
  queue.due.reset();
  return due;
}

void Outbox::make_due(const std::string& target, uint64_t from) {
  const MutexLock lock(mutex_);
  lower_due(target, queues_[target], from);
}

void Outbox::removed(const std::string& target, uint64_t rows) {
  const MutexLock lock(mutex_);
  uint64_t& waiting = queues_[target].waiting;
  waiting -= std::min(waiting, rows);
}

void Outbox::add_parked(const std::string& target, const std::string& bucket, uint64_t rows,
                        uint64_t moved) {
  const MutexLock lock(mutex_);
  TargetQueue& queue = queues_[target];
  queue.waiting -= std::min(queue.waiting, moved);
  Parked& of_bucket = queue.parked[bucket];
  of_bucket.rows += rows;
  ++of_bucket.version;
  wake_once(target, queue);
}

void Outbox::removed_parked(const std::string& target, const std::string& bucket, uint64_t rows) {
  const MutexLock lock(mutex_);
  ParkedBuckets& buckets = queues_[target].parked;
  const auto found = buckets.find(bucket);
  if (found != buckets.end()) found->second.rows -= std::min(found->second.rows, rows);
}

void Outbox::forget_parked(const std::string& target, const std::string& bucket, uint64_t version) {
  const MutexLock lock(mutex_);
  ParkedBuckets& buckets = queues_[target].parked;
  const auto found = buckets.find(bucket);
  if (found != buckets.end() && found->second.version == version) buckets.erase(found);
}

Outbox::ParkedBuckets Outbox::parked(const std::string& target) const {
  const MutexLock lock(mutex_);
  const auto queue = queues_.find(target);
  return queue == queues_.end() ? ParkedBuckets() : queue->second.parked;
}

void Outbox::counted(const std::map<std::string, Found>& found) {
  const MutexLock lock(mutex_);
  for (auto& [target, queue] : queues_) {
    queue.waiting = queue.in_flight.size();
    for (auto& bucket : queue.parked) bucket.second.rows = 0;
  }
  for (const auto& [target, rows] : found) {
    last_number_ = std::max(last_number_, rows.last);
    TargetQueue& queue = queues_[target];
    queue.waiting += rows.rows;
    for (const auto& bucket : rows.parked) queue.parked[bucket.first].rows = bucket.second;
    if (rows.rows != 0) lower_due(target, queue, rows.first);
    wake_once(target, queue);
  }
}

Outbox::Backlog Outbox::TargetQueue::backlog() const {
  Backlog sums{.waiting = waiting, .refused = refused};
  for (const auto& bucket : parked) {
    sums.parked += bucket.second.rows;
    sums.parked_most = std::max(sums.parked_most, bucket.second.rows);
  }
  return sums;
}

Outbox::Backlog Outbox::backlog(const std::string& target) const {
  const MutexLock lock(mutex_);
  const auto queue = queues_.find(target);
  return queue == queues_.end() ? Backlog() : queue->second.backlog();
}

std::map<std::string, Outbox::Backlog> Outbox::backlogs() const {
  const MutexLock lock(mutex_);
  std::map<std::string, Backlog> all;
  for (const auto& [target, queue] : queues_) all.emplace(target, queue.backlog());
  return all;
}

void Outbox::forget() {
  const MutexLock lock(mutex_);
  std::erase_if(queues_, [](const auto& queue) { return queue.second.in_flight.empty(); });
  doubtful_.clear();
}

}  // namespace strata::object
