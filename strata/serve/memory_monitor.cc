// Samples memory use and releases the allocator's free memory.
#include "strata/serve/memory_monitor.h"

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

void sample_memory(MemoryAccount& account, uint64_t expected_bytes) {
  uint64_t own = own_bytes();
  if (own > account.limit() / kNearWhole * kNearParts) {
    release_free_memory();
    own = own_bytes();
  }
  // Reserved memory that is still untouched is not resident.
  const uint64_t taken = std::min(own, account.taken());
  account.set_untracked(std::max(own - taken, expected_bytes));
}

}  // namespace

Status monitor_memory(worker::JobQueue& queue, MemoryAccount& account, uint64_t expected_bytes) {
  sample_memory(account, expected_bytes);
  const auto sample = [&account, expected_bytes, cpu = std::clock(), samples = 0]() mutable {
    if (++samples == kIdleSamples) {
      const std::clock_t before = std::exchange(cpu, std::clock());
      if (cpu - before < kIdleCpu) release_free_memory();
      samples = 0;
    }
    sample_memory(account, expected_bytes);
  };
  return queue.every(kMemorySampleInterval, sample);
}

}  // namespace strata::app
