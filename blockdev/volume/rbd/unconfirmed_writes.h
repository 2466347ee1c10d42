// UnconfirmedWrites: whether librbd's cache has acknowledged a change that no flush has confirmed.
//
// librbd tells a flush of a cached write that failed only if some cached write is in flight when
// the flush arrives (WriteAroundObjectDispatch::flush). Otherwise the flush succeeds. So no write
// is cached that a full pool may refuse, no request times out, and a flush that follows cached
// changes ends with a request to the cluster, which fails if this server has been fenced.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <cstdint>

namespace strata::rbd {

class UnconfirmedWrites {
 public:
  // Call before the change is acknowledged to the client.
  void add(uint64_t object) noexcept {
    last_object_.store(object);
    count_.fetch_add(1);
  }
  // A flush takes this before it begins. It stands for all changes added so far.
  [[nodiscard]] uint64_t mark() const noexcept { return count_.load(); }
  [[nodiscard]] bool is_confirmed(uint64_t mark) const noexcept { return mark <= confirmed_; }
  // Flushes may end out of order, which costs one more request.
  void confirm(uint64_t mark) noexcept { confirmed_.store(mark); }
  // The object to ask for: the flush has had to wait for its drive anyway.
  [[nodiscard]] uint64_t last_object() const noexcept { return last_object_.load(); }

 private:
  std::atomic<uint64_t> count_{0};
  std::atomic<uint64_t> confirmed_{0};
  std::atomic<uint64_t> last_object_{0};
};

}  // namespace strata::rbd
