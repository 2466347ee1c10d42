// CacheQueue: passes one client's requests through a VolatileCache, or untouched if the cache is
// disabled. After a power cut, every request on the queue fails with EIO.
//
// Thread rule: its ring's thread.
#pragma once

#include <memory>
#include <vector>

#include "blockdev/device/layers/time_source.h"
#include "blockdev/device/layers/volatile_cache.h"

namespace strata::layers {

class CacheQueue final : public device::BlockQueue {
 public:
  // All outlive the queue.
  CacheQueue(device::BlockQueue& next, ring::Ring& ring, VolatileCache& cache, TimeSource& time);
  ~CacheQueue() override;
  CacheQueue(const CacheQueue&) = delete;
  CacheQueue& operator=(const CacheQueue&) = delete;

  void submit(device::IoRequest& request) noexcept override;
  [[nodiscard]] bool dead() const noexcept { return cache_.is_dead(epoch_); }

 private:
  // How often a request that is blocked by another thread's request retries.
  static constexpr Duration kPollInterval = std::chrono::microseconds(250);

  // The disk request issued for a client's request. Owns itself until it completes.
  struct Job : device::IoRequest {
    CacheQueue* owner = nullptr;
    device::IoRequest* original = nullptr;
    VolatileCache::Ticket ticket;
  };

  void attempt(Job& job) noexcept;
  void attempt_waiting() noexcept;
  void read_before(Job& job) noexcept;
  void forward(Job& job) noexcept;
  void finish(Job& job, int32_t error) noexcept;
  static void complete_original(Job& job, int32_t error) noexcept;

  device::BlockQueue& next_;
  VolatileCache& cache_;
  TimeSource& time_;
  const uint64_t epoch_;
  std::vector<Job*> waiting_;
  bool attempting_ = false;
  std::unique_ptr<Alarm> alarm_;
};

}  // namespace strata::layers
