// The delivery loop of one target: lease, batching, backoff and injected faults.
#include "objstore/services/events/delivery_queue.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "common/base/backoff.h"
#include "common/base/digest/checksum.h"
#include "common/gateway/faults/event_faults.h"
#include "objstore/object/records/event_record.h"

namespace strata::events {
namespace {

// Pause after releasing the lease, so that peers get a turn.
constexpr Duration kLeaseYieldPause = std::chrono::milliseconds(20);
constexpr Duration kLeaseRetryInterval = std::chrono::milliseconds(100);
constexpr Duration kClockPollInterval = std::chrono::milliseconds(2);
constexpr size_t kBatchRowBytes = 512 * kKiB;
constexpr size_t kRetryBatchRows = 8;
constexpr size_t kBatchGrowth = 8;
constexpr size_t kHeldMax = 1000;
// After a batch this large, wait for more events to accumulate: each batch costs two commits.
constexpr size_t kBusyBatchRows = 8;
constexpr Duration kGatherPause = std::chrono::milliseconds(40);

size_t next_batch_rows(const std::vector<store::Row>& page, size_t asked) {
  size_t bytes = 1;
  for (const store::Row& row : page) bytes += row.key.size() + row.value.size();
  const size_t fitting = page.empty() ? asked : kBatchRowBytes * page.size() / bytes;
  return std::clamp<size_t>(std::min(fitting, kBatchGrowth * asked), 1, kBatchNoticesMax);
}

}  // namespace

void DeliveryQueue::wake() {
  if (idle_) notifier_.notify();
}

void DeliveryQueue::restart() {
  stale_ = true;
  notifier_.notify();
}

void DeliveryQueue::interrupt() {
  if (target_) target_->interrupt();
  restart();
}

void DeliveryQueue::retry_parked(std::string prefix) {
  retries_.request(std::move(prefix));
  wake();
}

void DeliveryQueue::stop() {
  stopped_ = true;
  interrupt();
}

async::Task<void> DeliveryQueue::run() {
  while (!stopped_) {
    if (std::exchange(stale_, false)) {
      requeue();
      backoff_.reset();
      not_before_ = {};
      retries_.restart();
    }
    const SteadyTime now = std::chrono::steady_clock::now();
    const bool has_work = claim_work(now);
    const std::optional<RetrySchedule::Page> page =
        retries_.take_due(deps_.hub.outbox.parked(name_), now);
    if (page) co_await retry(*page);
    if (has_work && !is_interrupted()) {
      const Status outcome = co_await step();
      after_step(outcome);
    }
    if (has_work || page) continue;
    const Deadline until =
        retries_.next_due().earlier(now < not_before_ ? Deadline::at(not_before_) : next_release());
    if (until.is_never()) break;
    if (held_.empty() && delivered_.empty()) lease_.reset();
    idle_ = true;
    co_await notifier_.wait_until(until);
    idle_ = false;
  }
  requeue();
  lease_.reset();
}

bool DeliveryQueue::claim_work(SteadyTime now) {
  if (now < not_before_) return false;
  if (held_.size() < kHeldMax) {
    if (!numbers_) numbers_ = deps_.hub.outbox.take_due(name_, held_.size());
    if (numbers_) return true;
  }
  return !delivered_.empty() || next_release().passed(now);
}

void DeliveryQueue::after_step(const Status& outcome) {
  if (is_interrupted() || outcome.ok()) return;
  deps_.observer.tried(name_, outcome);
  requeue();
  batch_rows_ = kRetryBatchRows;  // a dead target takes little memory
  not_before_ = std::chrono::steady_clock::now() + backoff_.next();
}

void DeliveryQueue::requeue() {
  object::Outbox& outbox = deps_.hub.outbox;
  if (numbers_) outbox.make_due(name_, numbers_->from);
  if (unsent_) outbox.make_due(name_, *unsent_);
  if (!held_.empty()) outbox.make_due(name_, number_of_row(held_.begin()->first));
  numbers_.reset();
  unsent_.reset();
  held_.clear();
}

async::Task<Result<bool>> DeliveryQueue::take_lease() {
  store::Coordinator* const others = deps_.hub.outbox.store().coordinator();
  if (others == nullptr || (lease_ && lease_->held())) co_return true;
  lease_.reset();
  std::string name = fmt::format("events.{:016x}", digest::xxh3(as_bytes(name_)));
  store::Coordinator& coordinator = *others;
  Result<std::unique_ptr<store::Lease>> lease = co_await coordinator.lease(std::move(name));
  if (!lease.ok() && lease.error().code == Code::kBusy) co_return false;
  CO_TRY_ASSIGN(lease_, std::move(lease));
  co_return true;
}

// An event that reached a queue in the middle of an advance could pass its retention period before
// the advance ends. Waiting must not fill the backlog, which would put off transitions.
bool DeliveryQueue::waits_for_clock() const {
  const Hub& hub = deps_.hub;
  if (hub.clock_advances == 0) return false;
  const Result<std::shared_ptr<Target>> target = hub.targets.find(name_);
  return target.ok() && (*target)->has_retention() &&
         hub.outbox.backlog(name_).waiting < hub.outbox.limit() / 2;
}

async::Task<Result<bool>> DeliveryQueue::take_turn() {
  // Delete delivered rows before any later event of the same key is delivered.
  CO_TRY(co_await remove_delivered());
  CO_TRY_ASSIGN(const bool mine, co_await take_lease());
  if (mine && !waits_for_clock()) co_return true;
  const Duration pause = mine ? kClockPollInterval : kLeaseRetryInterval;
  if (!stopped_) co_await notifier_.wait_until(Deadline::after(pause));
  co_return false;
}

async::Task<Status> DeliveryQueue::step() {
  CO_TRY_ASSIGN(const bool mine, co_await take_turn());
  if (!mine) co_return Status();
  Batch batch;
  if (numbers_ && held_.size() < kHeldMax) {
    CO_TRY_ASSIGN(batch, co_await fetch());
  }
  release_held(batch);
  if (!batch.notices().empty()) {
    unsent_ = std::min(unsent_.value_or(UINT64_MAX), batch.lowest_number());
  }
  CO_TRY_ASSIGN(std::set<std::string> parked,
                co_await deps_.rows.parked_keys(name_, batch.notices()));
  batch.hold_back(std::move(parked));
  CO_TRY(co_await deliver_batch(batch));
  if (is_interrupted()) co_return Status();
  unsent_.reset();
  if (lease_ && !numbers_ && held_.empty()) {
    lease_.reset();
    co_await notifier_.wait_until(Deadline::after(kLeaseYieldPause));
  } else if (!numbers_ && held_.empty() && batch.accepted() >= kBusyBatchRows) {
    co_await notifier_.wait_until(Deadline::after(kGatherPause));
  }
  co_return Status();
}

async::Task<void> DeliveryQueue::retry(RetrySchedule::Page page) {
  const Result<bool> mine = co_await take_turn();
  if (mine.ok() && !*mine) co_return;
  RetrySchedule::Outcome outcome{.next = page.from};
  Status done = mine.ok() ? Status() : Status(mine.error());
  if (done.ok()) done = co_await retry_page(page, outcome);
  if (is_interrupted()) co_return;
  outcome.failed = !done.ok();
  if (outcome.failed) deps_.observer.tried(name_, done);
  retries_.record(page, outcome, std::chrono::steady_clock::now());
}

async::Task<Status> DeliveryQueue::retry_page(const RetrySchedule::Page& page,
                                              RetrySchedule::Outcome& outcome) {
  object::Outbox& outbox = deps_.hub.outbox;
  store::ScanRequest scan{page.from, object::rows::prefix_end(page.prefix), page.rows};
  std::vector<store::Row> found;
  if (scan.from < scan.to) {
    CO_TRY_ASSIGN(found, co_await outbox.store().scan(std::move(scan)));
  }
  if (found.empty()) {
    if (page.from == page.prefix) outbox.forget_parked(name_, page.bucket, page.parked.version);
    outcome.next.clear();
    co_return Status();
  }
  Batch batch(/*is_retry=*/true);
  for (const store::Row& row : found) {
    Result<object::EventRecord> record = object::decode_event(row.key, row.value);
    if (record.ok()) {
      batch.add(std::move(record->notice), row.key, false);
    } else {
      batch.add_unreadable(row.key, record.error());
    }
  }
  Status done = co_await deliver_batch(batch);
  // The cursor may stay within a key only if all its events so far were delivered.
  const std::string& last = found.back().key;
  if (done.ok() && !batch.is_held_back(key_of_row(last))) {
    outcome.next = last + '\0';
  } else {
    const std::string& skipped = done.ok() ? last : found.front().key;
    outcome.next = object::rows::prefix_end(skipped.substr(0, skipped.size() - sizeof(uint64_t)));
  }
  outcome.accepted = batch.accepted() != 0;
  outcome.refused = batch.is_held_back(key_of_row(found.front().key));
  outcome.next_rows = next_batch_rows(found, batch.accepted());
  co_return done;
}

async::Task<Result<Batch>> DeliveryQueue::fetch() {
  const size_t asked = batch_rows_;
  CO_TRY_ASSIGN(std::vector<store::Row> rows, co_await deps_.rows.read(name_, *numbers_, asked));
  batch_rows_ = next_batch_rows(rows, asked);
  unsent_ = numbers_->from;
  // Peers can give one number to two keys, so in a shared store the last number is reread.
  const uint64_t last = rows.empty() ? 0 : number_of_row(rows.back().key);
  std::optional<uint64_t> next;
  if (rows.size() == asked) next = lease_ && !held_.contains(rows.back().key) ? last : last + 1;
  Batch batch;
  std::set<std::string> met;
  for (store::Row& row : rows) {
    Result<object::EventRecord> decoded = object::decode_event(row.key, row.value);
    if (!decoded.ok()) {
      batch.add_unreadable(row.key, decoded.error());
      continue;
    }
    object::EventRecord& record = *decoded;
    const Event& event = record.notice.event;
    const std::string before =
        record.previous == 0
            ? std::string()
            : object::rows::event(name_, record.previous, event.bucket, event.object.key);
    if (!before.empty() && !met.contains(before) && !held_.contains(before)) {
      // A peer may have committed the previous event late, or with a slow clock.
      CO_TRY_ASSIGN(const bool passed,
                    co_await deps_.rows.is_pending(record.notice, record.previous));
      if (passed) {
        next = record.previous;
        break;
      }
    }
    if (lease_) met.insert(row.key);
    if (!held_.contains(row.key)) admit(std::move(record.notice), std::move(row.key), batch);
  }
  if (next) {
    numbers_->from = *next;
  } else {
    numbers_.reset();
  }
  co_return std::move(batch);
}

void DeliveryQueue::admit(Notice notice, std::string name, Batch& batch) {
  faults::EventFaults fate;
  if (deps_.faults != nullptr && notice.event.kind != EventKind::kTest) {
    fate = faults::draw_event_faults(*deps_.faults, name_, notice.event.bucket,
                                     notice.event.object.key);
  }
  if (fate.held > Duration::zero()) {
    held_[std::move(name)] = {std::move(notice), Deadline::after(fate.held), fate.until_overtaken,
                              fate.twice};
    return;
  }
  batch.add(std::move(notice), std::move(name), fate.twice);
  // Release the newest first, so that all of them arrive out of order.
  for (auto held = held_.end(); held != held_.begin();) {
    if (!(--held)->second.until_overtaken) continue;
    batch.add(std::move(held->second.notice), held->first, held->second.twice);
    held = held_.erase(held);
  }
}

void DeliveryQueue::release_held(Batch& batch) {
  const SteadyTime now = std::chrono::steady_clock::now();
  for (auto held = held_.begin(); held != held_.end();) {
    if (!held->second.until.passed(now)) {
      ++held;
      continue;
    }
    batch.add(std::move(held->second.notice), held->first, held->second.twice);
    held = held_.erase(held);
  }
}

Deadline DeliveryQueue::next_release() const {
  Deadline first = Deadline::never();
  for (const auto& [name, held] : held_) first = first.earlier(held.until);
  return first;
}

}  // namespace strata::events
