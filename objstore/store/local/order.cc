// Advances the agreed and durable sequences, wakes waiters, and decides how far logs are trimmed.
#include "objstore/store/local/order.h"

#include <algorithm>

namespace strata::store::local {

uint64_t Order::trim_point(uint64_t sequence, bool all_drives_in) const {
  const uint64_t keep = all_drives_in ? kLogKept : kLogSpanMax;
  const uint64_t from = all_drives_in ? durable_.load() : sequence;
  // Never trim this epoch's marker: it defines the position of a drive with no later change.
  if (from < start_ + keep) return all_drives_in ? start_ - 1 : 0;
  return from - keep;
}

void Order::begin_epoch(uint64_t epoch) {
  const MutexLock lock(mutex_);
  start_ = epoch_start(epoch);
  begun_ = start_;
  next_.store(start_ + 1);
}

void Order::ended(const drive::Change& change, bool has_quorum) {
  std::vector<async::Completion<bool>*> wake;
  {
    const MutexLock lock(mutex_);
    in_flight_.erase(change.sequence);
    uint64_t& last = has_quorum ? succeeded_ : failed_;
    if (!change.marker) last = std::max(last, change.sequence);
    read_only_agreed_.reset();
    for (const std::string& key : change.deletes) {
      auto [from, to] = deleting_.equal_range(std::hash<std::string>{}(key));
      const auto found = std::find_if(
          from, to, [&](const auto& entry) { return entry.second == change.sequence; });
      if (found != to) deleting_.erase(found);
    }
    if (!change.deletes.empty()) deletes_in_flight_.fetch_sub(1);
    agreed_.store(in_flight_.empty() ? begun_ : in_flight_.begin()->first - 1);
    if (durability_ == drive::Durability::kStrict) durable_.store(agreed_.load());
    const auto end = waiters_.upper_bound(agreed_.load());
    for (auto it = waiters_.begin(); it != end; ++it) wake.push_back(it->second);
    waiters_.erase(waiters_.begin(), end);
  }
  moved_.notify_all();
  for (async::Completion<bool>* done : wake) done->set(true);
}

void Order::flushed(const drive::Change& change, bool has_quorum) {
  {
    const MutexLock lock(mutex_);
    unflushed_.erase(change.sequence);
    if (!has_quorum) failed_ = std::max(failed_, change.sequence);
    durable_.store(unflushed_.empty() ? begun_ : *unflushed_.begin() - 1);
  }
  moved_.notify_all();
}

async::Task<void> Order::until_agreed(uint64_t sequence) {
  if (agreed_.load() >= sequence) co_return;
  async::Completion<bool> done;
  {
    const MutexLock lock(mutex_);
    if (in_flight_.empty() || in_flight_.begin()->first > sequence) co_return;
    waiters_.emplace(sequence, &done);
  }
  (void)co_await done;
}

bool Order::wait_until_agreed(uint64_t sequence, Deadline deadline) {
  UniqueLock lock(mutex_);
  return moved_.wait_until(lock, deadline.when(), [&]() REQUIRES(mutex_) {
    return in_flight_.empty() || in_flight_.begin()->first > sequence;
  });
}

bool Order::wait_until_durable(uint64_t sequence, Deadline deadline) {
  if (durability_ == drive::Durability::kStrict) return wait_until_agreed(sequence, deadline);
  UniqueLock lock(mutex_);
  return moved_.wait_until(lock, deadline.when(), [&]() REQUIRES(mutex_) {
    return unflushed_.empty() || *unflushed_.begin() > sequence;
  });
}

uint64_t Order::last_change() const {
  const MutexLock lock(mutex_);
  return begun_;
}

uint64_t Order::last_marker() const {
  const MutexLock lock(mutex_);
  return last_marker_;
}

bool Order::is_receipt_due() const {
  const MutexLock lock(mutex_);
  return std::min(succeeded_, durable_.load()) > std::max({receipted_, failed_, start_});
}

uint64_t Order::deleting(std::string_view key) const {
  if (deletes_in_flight_.load() == 0) return 0;
  const MutexLock lock(mutex_);
  uint64_t last = 0;
  auto [from, to] = deleting_.equal_range(std::hash<std::string>{}(std::string(key)));
  for (auto it = from; it != to; ++it) last = std::max(last, it->second);
  return last;
}

uint64_t Order::deleting_any() const {
  if (deletes_in_flight_.load() == 0) return 0;
  const MutexLock lock(mutex_);
  for (auto it = in_flight_.rbegin(); it != in_flight_.rend(); ++it) {
    if (it->second) return it->first;
  }
  return 0;
}

}  // namespace strata::store::local
