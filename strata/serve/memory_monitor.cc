// The thread that samples memory use and releases the allocator's free memory.
#include "strata/serve/memory_monitor.h"

#include <pthread.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "strata/serve/allocator.h"
#include "strata/serve/process.h"

namespace strata::app {
namespace {

constexpr std::chrono::milliseconds kMemorySampleInterval{500};
// Above this fraction of the limit, free memory is returned to the system.
constexpr uint64_t kNearParts = 3;
constexpr uint64_t kNearWhole = 4;
// It is also returned after this many samples in which the server used under a tenth of a core.
constexpr int kIdleSamples = 8;
constexpr std::clock_t kIdleCpu =
    CLOCKS_PER_SEC * kIdleSamples * kMemorySampleInterval.count() / 1000 / 10;

}  // namespace

MemoryMonitor::MemoryMonitor(MemoryAccount& account, uint64_t expected_bytes)
    : account_(account), expected_bytes_(expected_bytes) {
  poll();
  thread_ = std::thread([this] { work(); });
}

MemoryMonitor::~MemoryMonitor() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void MemoryMonitor::work() {
  pthread_setname_np(pthread_self(), "memory");
  UniqueLock lock(mutex_);
  std::clock_t cpu = std::clock();
  const auto stops = [this]() REQUIRES(mutex_) { return stopping_; };
  for (int samples = 1; !changed_.wait_for(lock, kMemorySampleInterval, stops); ++samples) {
    if (samples == kIdleSamples) {
      const std::clock_t before = std::exchange(cpu, std::clock());
      if (cpu - before < kIdleCpu) release_free_memory();
      samples = 0;
    }
    poll();
  }
}

void MemoryMonitor::poll() {
  uint64_t own = own_bytes();
  if (own > account_.limit() / kNearWhole * kNearParts) {
    release_free_memory();
    own = own_bytes();
  }
  // Reserved memory that is still untouched is not resident.
  const uint64_t taken = std::min(own, account_.taken());
  account_.set_untracked(std::max(own - taken, expected_bytes_));
}

}  // namespace strata::app
