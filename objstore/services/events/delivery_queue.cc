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

constexpr Duration kRetryFirst = std::chrono::milliseconds(50);
constexpr Duration kRetryLongest = std::chrono::seconds(10);
// Pause after releasing the lease, so that peers get a turn.
constexpr Duration kLeaseYieldPause = std::chrono::milliseconds(20);
constexpr Duration kLeaseRetryInterval = std::chrono::milliseconds(100);
constexpr size_t kBatchRowBytes = 512 * kKiB;
constexpr size_t kRetryBatchRows = 8;
constexpr size_t kBatchGrowth = 8;
constexpr size_t kHeldMax = 1000;
// After a batch this large, wait for more events to accumulate: each batch costs two commits.
constexpr size_t kBusyBatchRows = 8;
constexpr Duration kGatherPause = std::chrono::milliseconds(40);

}  // namespace

void DeliveryQueue::wake() {
  if (idle_) notifier_.notify();
}

void DeliveryQueue::restart() {
  stale_ = true;
  notifier_.notify();
}

void DeliveryQueue::stop() {
  stopped_ = true;
  if (target_) target_->interrupt();
  notifier_.notify();
}

async::Task<void> DeliveryQueue::run() {
  Backoff retry(kRetryFirst, kRetryLongest);
  while (!stopped_) {
    if (std::exchange(stale_, false)) {
      requeue();
      retry.reset();
    }
    if (!numbers_ && held_.size() < kHeldMax) numbers_ = deps_.hub.outbox.take_due(name_);
    if (!numbers_ && held_.empty() && delivered_.empty()) break;
    const Status outcome = co_await step();
    if (stopped_) break;
    deps_.observer.tried(name_, outcome);
    if (outcome.ok()) {
      retry.reset();
      continue;
    }
    requeue();
    batch_rows_ = kRetryBatchRows;  // a dead target takes little memory
    if (delivered_.empty()) lease_.reset();
    if (!stale_) co_await notifier_.wait_until(Deadline::after(retry.next()));
  }
  lease_.reset();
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

async::Task<Status> DeliveryQueue::step() {
  // Delete delivered rows before any later event of the same key is delivered.
  CO_TRY(co_await remove_delivered());
  CO_TRY_ASSIGN(const bool mine, co_await take_lease());
  if (!mine) {
    if (!stopped_) co_await notifier_.wait_until(Deadline::after(kLeaseRetryInterval));
    co_return Status();
  }
  Batch batch;
  const bool reads = numbers_ && held_.size() < kHeldMax;
  if (reads) {
    CO_TRY_ASSIGN(batch, co_await fetch());
  }
  release_held(batch);
  CO_TRY(co_await deliver_batch(batch));
  if (stopped_ || stale_) co_return Status();
  if (!reads && batch.notices.empty() && !held_.empty()) {
    idle_ = true;
    co_await notifier_.wait_until(next_release());
    idle_ = false;
  } else if (lease_ && !numbers_ && held_.empty()) {
    lease_.reset();
    co_await notifier_.wait_until(Deadline::after(kLeaseYieldPause));
  } else if (!numbers_ && held_.empty() && batch.notices.size() >= kBusyBatchRows) {
    co_await notifier_.wait_until(Deadline::after(kGatherPause));
  }
  co_return Status();
}

void DeliveryQueue::size_next_batch(const std::vector<store::Row>& rows) {
  size_t bytes = 1;
  for (const store::Row& row : rows) bytes += row.key.size() + row.value.size();
  const size_t fitting = rows.empty() ? batch_rows_ : kBatchRowBytes * rows.size() / bytes;
  batch_rows_ =
      std::clamp<size_t>(std::min(fitting, kBatchGrowth * batch_rows_), 1, kBatchNoticesMax);
}

async::Task<Result<DeliveryQueue::Batch>> DeliveryQueue::fetch() {
  const size_t asked = batch_rows_;
  CO_TRY_ASSIGN(std::vector<store::Row> rows, co_await deps_.rows.read(name_, *numbers_, asked));
  size_next_batch(rows);
  unsent_ = numbers_->from;
  // Peers can give one number to two keys, so in a shared store the last number is reread.
  const uint64_t last = rows.empty() ? 0 : number_of_row(rows.back().key);
  std::optional<uint64_t> next;
  if (rows.size() == asked) next = lease_ && !held_.contains(rows.back().key) ? last : last + 1;
  Batch batch;
  std::set<std::string> met;
  for (store::Row& row : rows) {
    CO_TRY_ASSIGN(object::EventRecord record, object::decode_event(row.key, row.value));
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
    fate = faults::draw_event_faults(*deps_.faults, notice.event.bucket, notice.event.object.key);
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

void DeliveryQueue::Batch::add(Notice notice, std::string name, bool twice) {
  if (twice) {
    notices.push_back(notice);
    names.emplace_back();
  }
  notices.push_back(std::move(notice));
  names.push_back(std::move(name));
}

async::Task<Status> DeliveryQueue::deliver_batch(const Batch& batch) {
  for (const std::string& name : batch.names) {
    if (!name.empty()) unsent_ = std::min(unsent_.value_or(UINT64_MAX), number_of_row(name));
  }
  for (size_t sent = 0; sent < batch.notices.size();) {
    if (stopped_ || stale_) co_return Status();
    if (lease_ && !lease_->held()) co_return Error(Code::kBusy, "the turn of this server is over");
    CO_TRY_ASSIGN(target_, deps_.hub.targets.find(name_));
    Target& target = *target_;
    const size_t offered = std::min(batch.notices.size() - sent, kBatchNoticesMax);
    const Delivered done = co_await target.deliver(std::span(batch.notices).subspan(sent, offered));
    target_.reset();
    const size_t taken = std::min(done.taken, offered);
    deps_.observer.delivered(taken);
    for (const size_t end = sent + taken; sent < end; ++sent) {
      if (!batch.names[sent].empty()) delivered_.push_back(batch.names[sent]);
    }
    CO_TRY(co_await remove_delivered());
    CO_TRY(done.failure);
    if (taken == 0) co_return Error(Code::kBusy, "the target takes nothing now");
  }
  unsent_.reset();
  co_return Status();
}

async::Task<Status> DeliveryQueue::remove_delivered() {
  if (delivered_.empty()) co_return Status();
  std::ranges::sort(delivered_);
  CO_TRY(co_await deps_.rows.remove(name_, delivered_));
  delivered_.clear();
  co_return Status();
}

}  // namespace strata::events
