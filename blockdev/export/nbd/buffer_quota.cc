// BufferQuota: shares, queues and the reserve.
#include "blockdev/export/nbd/buffer_quota.h"

#include <algorithm>

namespace strata::nbd {
namespace {

using Charge = BufferPool::Charge;

// Allowed beyond a limit, so that the largest request fits beside others' guaranteed bytes.
constexpr uint64_t kSlackBytes = 4 * kMiB;
// Requests of up to kShortBytesMax have a reserve beyond a limit: 1/kReserveDivisor of it.
constexpr uint64_t kShortBytesMax = kMiB;
constexpr uint64_t kReserveDivisor = 4;

}  // namespace

bool BufferQuota::Limit::fits_share(uint64_t held, uint64_t more) const noexcept {
  return 3 * held + more + used <= bytes_max;
}

bool BufferQuota::Limit::fits_now(uint64_t more) const noexcept {
  const uint64_t beyond = more <= kShortBytesMax ? bytes_max / kReserveDivisor : kSlackBytes;
  return used + more <= bytes_max + beyond;
}

bool BufferQuota::Limit::fits_first(uint64_t more) const noexcept {
  return fits_now(more) || used - overtaking + more <= bytes_max + kSlackBytes;
}

// fits_first() leaves out what overtook, so that needs a bound of its own. Half of it is kept for
// short requests.
bool BufferQuota::Limit::may_overtake(uint64_t more) const noexcept {
  const uint64_t reserve = bytes_max / kReserveDivisor;
  return fits_now(more) && overtaking + more <= (more <= kShortBytesMax ? reserve : reserve / 2);
}

BufferQuota::BufferQuota(const ServerOptions& options, ring::Ring& ring,
                         MemoryTurns& turns) noexcept
    : pool_(per_thread_share(options.memory_bytes_max, options), ring, options.memory),
      ring_(ring),
      turns_(turns),
      thread_(per_thread_share(options.memory_bytes_max, options)),
      export_bytes_max_(
          options.export_bytes_max == 0 ? 0 : per_thread_share(options.export_bytes_max, options)) {
}

void BufferQuota::add(Client& client, const std::string& export_name) {
  const auto put_under = [&client](Limit& limit) {
    Client::Entry& entry = client.entries_.at(client.entry_count_++);
    entry.node = entry.idle.insert(entry.idle.end(), &client);
    entry.limit = &limit;
  };
  if (export_bytes_max_ != 0) {
    put_under(exports_.try_emplace(export_name, export_bytes_max_).first->second);
  }
  put_under(thread_);
}

BufferQuota::Buffer BufferQuota::take(Client& client, uint64_t bytes) noexcept {
  const uint64_t occupied = BufferPool::occupied(bytes);
  Buffer buffer;
  if (client.held_ + occupied <= kGuaranteedBytes) {
    buffer = allocate(client, occupied, Charge::kWithinLimit);
  }
  if (buffer.data == nullptr) {
    buffer = client.held_ == 0 ? take_first(client, occupied) : take_more(client, occupied);
  }
  if (buffer.data == nullptr) {
    was_short_ = true;
  } else {
    withdraw(client);
    client.rank_ = {};
  }
  return buffer;
}

BufferQuota::Buffer BufferQuota::take_more(Client& client, uint64_t bytes) noexcept {
  const auto fits = [&](const Client::Entry& entry) {
    return entry.limit->fits_share(client.held_, bytes);
  };
  if (is_behind(client) || !std::ranges::all_of(client.entries(), fits)) return {};
  return allocate(client, bytes, Charge::kWithinLimit);
}

BufferQuota::Buffer BufferQuota::take_first(Client& client, uint64_t bytes) noexcept {
  if (!advance(client, bytes)) {
    const auto may_overtake = [bytes](const Client::Entry& entry) {
      return entry.limit->may_overtake(bytes);
    };
    if (!std::ranges::all_of(client.entries(), may_overtake)) return {};
    return allocate(client, bytes, Charge::kWithinLimit);
  }
  // The process may never have enough, so one request at a time goes over its limit. A thread first
  // waits for its own large buffers, and holds up no other thread meanwhile. It does not wait for
  // small ones, since a client that stalls with only those is not closed early.
  if (large_in_order_ > 0) return allocate(client, bytes, Charge::kWithinLimit);
  const Buffer buffer =
      allocate(client, bytes, turns_.may_go(ring_) ? Charge::kOverLimit : Charge::kWithinLimit);
  if (buffer.data == nullptr && !std::exchange(waits_for_process_, true)) {
    turns_.join(ring_, client.rank_);
  }
  return buffer;
}

// Queues the client at one limit after the other. True if it is the first at each, and has room.
// While it waits for its export it is not in the thread's queue, so it holds up no other export.
bool BufferQuota::advance(Client& client, uint64_t bytes) noexcept {
  if (client.rank_.arrival == 0) client.rank_ = turns_.next_rank(client.has_priority_);
  if (!client.entries_.front().is_queued()) ++queued_;
  bool passes = true;
  for (Client::Entry& entry : client.entries()) {
    if (passes) {
      join(entry);
      passes = !entry.limit->has_before(client) && entry.limit->fits_first(bytes);
    } else {
      leave(entry);
    }
  }
  return passes;
}

void BufferQuota::join(Client::Entry& entry) noexcept {
  if (entry.is_queued()) return;
  auto& queue = entry.limit->queue;
  const auto earlier = std::find_if(queue.rbegin(), queue.rend(), [&entry](const Client* other) {
    return other->rank_.goes_before((*entry.node)->rank_);
  });
  queue.splice(earlier.base(), entry.idle);
  if (entry.limit == &thread_ && queue.begin() == entry.node) leave_turns();
}

void BufferQuota::leave(Client::Entry& entry) noexcept {
  if (!entry.is_queued()) return;
  auto& queue = entry.limit->queue;
  const bool was_first = queue.begin() == entry.node;
  entry.idle.splice(entry.idle.end(), queue, entry.node);
  if (!was_first) return;
  if (entry.limit == &thread_) leave_turns();
  if (!queue.empty()) queue.front()->retry_();
}

// The thread's turn is that of the first in its queue, and ends when that changes.
void BufferQuota::leave_turns() noexcept {
  if (std::exchange(waits_for_process_, false)) turns_.leave(ring_);
}

bool BufferQuota::is_behind(Client& client) noexcept {
  return std::ranges::any_of(client.entries(), [&client](const Client::Entry& entry) {
    return entry.limit->has_before(client);
  });
}

BufferQuota::Buffer BufferQuota::allocate(Client& client, uint64_t bytes, Charge charge) noexcept {
  std::byte* const data = pool_.take(bytes, charge);
  if (data == nullptr) return {};
  const bool overtook = is_behind(client);
  client.held_ += bytes;
  if (!overtook && bytes > kGuaranteedBytes) ++large_in_order_;
  for (const Client::Entry& entry : client.entries()) {
    entry.limit->used += bytes;
    if (overtook) entry.limit->overtaking += bytes;
  }
  return {.data = data, .bytes = bytes, .overtook = overtook};
}

void BufferQuota::give_back(Client& client, Buffer buffer) noexcept {
  client.held_ -= buffer.bytes;
  if (!buffer.overtook && buffer.bytes > kGuaranteedBytes) --large_in_order_;
  for (const Client::Entry& entry : client.entries()) {
    entry.limit->used -= buffer.bytes;
    if (buffer.overtook) entry.limit->overtaking -= buffer.bytes;
  }
  pool_.give_back(buffer.data, buffer.bytes);
  if (buffer.bytes > kGuaranteedBytes && !turns_.may_go(ring_)) turns_.wake_first();
}

void BufferQuota::withdraw(Client& client) noexcept {
  if (!client.entries_.front().is_queued()) return;
  --queued_;
  for (Client::Entry& entry : client.entries()) leave(entry);
}

void BufferQuota::prioritize(Client& client) noexcept {
  withdraw(client);
  client.has_priority_ = true;
  client.rank_ = {};
}

std::byte* BufferQuota::take_for_reply(uint64_t bytes) noexcept {
  std::byte* const buffer = pool_.take(bytes, Charge::kWithinLimit);
  if (buffer == nullptr) return nullptr;
  thread_.used += bytes;
  thread_.overtaking += bytes;
  return buffer;
}

void BufferQuota::give_back_from_reply(std::byte* buffer, uint64_t bytes) noexcept {
  thread_.used -= bytes;
  thread_.overtaking -= bytes;
  pool_.give_back(buffer, bytes);
}

void BufferQuota::release() noexcept {
  trim();
  exports_.clear();
}

}  // namespace strata::nbd
