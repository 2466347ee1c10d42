// VolatileCache: admission of writes, the undo log and its eviction, and the power cut.
#include "blockdev/device/layers/volatile_cache.h"

#include <algorithm>
#include <utility>

#include "blockdev/device/layers/layer.h"

namespace strata::layers {
namespace {

constexpr uint64_t kCachePageBytes = 4096;

// A durable write takes a page too, which bounds the length of the list.
uint64_t footprint(const UnflushedWrite& range) noexcept {
  return range.durable ? kCachePageBytes : round_up(range.length, kCachePageBytes);
}

bool overlap(const UnflushedWrite& one, const UnflushedWrite& other) noexcept {
  return one.offset < other.offset + other.length && other.offset < one.offset + one.length;
}

}  // namespace

void VolatileCache::resize(uint64_t bytes) {
  const MutexLock lock(mutex_);
  if (bytes == 0 && power_ != nullptr) power_->cancel();
  watch_power();
  capacity_ = bytes;
  if (off_) return;
  involved_ = bytes != 0;
  if (bytes == 0) forget();
  evict_for(0);
}

void VolatileCache::write_back() {
  const MutexLock lock(mutex_);
  forget();
}

VolatileCache::Content VolatileCache::content() const {
  const MutexLock lock(mutex_);
  Content out{.capacity = capacity_};
  for (const CachedWrite& write : writes_) {
    if (write.range.durable) continue;
    ++out.writes;
    out.bytes += write.range.length;
  }
  return out;
}

Status VolatileCache::arm(std::shared_ptr<PowerSwitch> power) {
  const MutexLock lock(mutex_);
  watch_power();
  if (capacity_ == 0) return Error(Code::kInvalidArgument, "there is no volatile cache");
  if (power_ != nullptr) return Error(Code::kConflict, "a power cut is armed or under way");
  power_ = std::move(power);
  return {};
}

Result<CutReport> VolatileCache::cut(const SurvivalRule& rule, device::BlockDevice& disk,
                                     Deadline deadline) {
  UniqueLock lock(mutex_);
  watch_power();
  Result<CutReport> report =
      Error(Code::kTimeout, "the disk does not finish its writes, so none was taken back");
  if (quiet_.wait_until(lock, deadline.when(),
                        [this]() REQUIRES(mutex_) { return in_flight_ == 0; })) {
    const std::deque<CachedWrite> writes = std::exchange(writes_, {});
    const uint64_t written_back = written_back_;
    first_number_ += writes.size();
    used_ = 0;
    lock.unlock();
    report = undo_writes(writes, rule, disk);
    if (report.ok()) report->written_back = written_back;
    lock.lock();
  }
  forget();
  power_.reset();
  off_ = false;
  involved_ = capacity_ != 0;
  return report;
}

uint64_t VolatileCache::dead_queues() const {
  const MutexLock lock(mutex_);
  return dead_queues_;
}

uint64_t VolatileCache::add_queue() {
  const MutexLock lock(mutex_);
  watch_power();
  ++queues_;
  return epoch_;
}

void VolatileCache::remove_queue(uint64_t epoch) {
  const MutexLock lock(mutex_);
  --(is_dead(epoch) ? dead_queues_ : queues_);
}

void VolatileCache::watch_power() {
  if (power_ == nullptr || off_) return;
  const PowerSwitch::State state = power_->state();
  if (state == PowerSwitch::State::kCancelled) power_.reset();
  if (state != PowerSwitch::State::kTripped) return;
  off_ = true;
  ++epoch_;
  dead_queues_ += std::exchange(queues_, 0);
}

VolatileCache::Admission VolatileCache::begin(Ticket& ticket) {
  const MutexLock lock(mutex_);
  const device::Op op = ticket.write.op;
  watch_power();
  if (op == device::Op::kFlush && power_ != nullptr && !off_ && !is_dead(ticket.epoch)) {
    power_->count_flush();
    watch_power();
  }
  if (is_dead(ticket.epoch)) {
    if (ticket.is_pending) pending_.erase(ticket.position);
    return Admission::kDead;
  }
  if (off_) return Admission::kWait;
  ticket.flushes_before = first_number_ + writes_.size();
  return changes(op) ? begin_write(ticket) : Admission::kGo;
}

VolatileCache::Admission VolatileCache::begin_write(Ticket& ticket) {
  UnflushedWrite& range = ticket.write.range;
  if (!ticket.is_pending) {
    ticket.is_pending = true;
    ticket.position = pending_.insert(pending_.end(), &ticket);
    range.durable = footprint(range) > std::min(capacity_, kWriteBytesMax);
    ticket.reserved_bytes = footprint(range);
  }
  uint64_t wanted = ticket.reserved_bytes;
  for (auto earlier = pending_.begin(); earlier != ticket.position; ++earlier) {
    wanted += (*earlier)->reserved_bytes;
    if (wanted > capacity_ || overlap((*earlier)->write.range, range)) return Admission::kWait;
  }
  evict_for(ticket.reserved_bytes);
  if (!range.durable) range.durable = !ticket.write.memory.grow_to(memory_, ticket.reserved_bytes);
  reserved_ += ticket.reserved_bytes;
  ticket.generation = generation_;
  ++in_flight_;
  return Admission::kGo;
}

bool VolatileCache::end(Ticket& ticket, Outcome outcome) {
  const MutexLock lock(mutex_);
  const device::Op op = ticket.write.op;
  if (changes(op) && outcome != Outcome::kRefused && power_ != nullptr) power_->count_write();
  watch_power();
  const bool alive = !is_dead(ticket.epoch);
  if (!alive && outcome == Outcome::kDone) outcome = Outcome::kFailed;
  if (changes(op)) end_write(ticket, outcome);
  if (op == device::Op::kFlush && outcome == Outcome::kDone) {
    while (first_number_ < ticket.flushes_before) pop_oldest();
    written_back_ = 0;
  }
  return alive;
}

// A write that failed may have reached the disk in part, so it is remembered like any other.
void VolatileCache::end_write(Ticket& ticket, Outcome outcome) {
  pending_.erase(ticket.position);
  reserved_ -= ticket.reserved_bytes;
  if (--in_flight_ == 0 && off_) quiet_.notify_all();
  if (outcome == Outcome::kRefused || ticket.generation != generation_ || capacity_ == 0) return;
  CachedWrite& write = ticket.write;
  if (ticket.fua && outcome == Outcome::kDone) {
    write.range.durable = true;
  } else if (write.range.durable) {
    ++written_back_;
  }
  if (write.range.durable) write.before.reset();
  if (write.before == nullptr) write.memory.shrink_to(0);
  // A durable write is logged only so that undoing older writes does not overwrite it.
  if (write.range.durable && writes_.empty()) return;
  used_ += footprint(write.range);
  writes_.push_back(std::move(write));
}

void VolatileCache::evict_for(uint64_t bytes) {
  while (!writes_.empty() && used_ + reserved_ + bytes > capacity_) {
    if (!writes_.front().range.durable) ++written_back_;
    pop_oldest();
  }
}

void VolatileCache::pop_oldest() {
  used_ -= footprint(writes_.front().range);
  writes_.pop_front();
  ++first_number_;
}

void VolatileCache::forget() {
  while (!writes_.empty()) pop_oldest();
  written_back_ = 0;
  ++generation_;
}

}  // namespace strata::layers
