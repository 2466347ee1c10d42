// SessionState: the guest memory, device and bounce buffers that a session's virtqueues share.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/device/block_device.h"
#include "blockdev/export/vhost_user/guest_memory.h"
#include "blockdev/export/vhost_user/inflight.h"
#include "blockdev/export/vhost_user/instruments.h"
#include "common/base/deadline.h"
#include "common/base/memory_account.h"
#include "common/base/unique_fd.h"
#include "common/runtime/ring/ring.h"

namespace strata::vhost_user {

struct Slot;

// Bounce buffers, which give the disk a scattered request in one piece. They are allocated on
// demand; a request waits if none is free. Under memory pressure all but one are freed.
class BouncePool {
 public:
  static constexpr uint64_t kBufferBytes = kMiB;
  static constexpr size_t kBuffersMax = 32;

  // memory: the account charged for the buffers, or null; outlives this.
  explicit BouncePool(MemoryAccount* memory) noexcept : memory_(memory) {}
  ~BouncePool();
  BouncePool(const BouncePool&) = delete;
  BouncePool& operator=(const BouncePool&) = delete;

  // nullptr: none is free now, or the system has no memory.
  [[nodiscard]] std::byte* take() noexcept;
  void give_back(std::byte* buffer) noexcept;
  // Whether no buffer is allocated at all.
  [[nodiscard]] bool empty() const noexcept { return all_.empty(); }
  void wait(Slot& slot) noexcept;
  [[nodiscard]] Slot* next_waiting() noexcept;

 private:
  struct Free {
    void operator()(std::byte* memory) const noexcept { std::free(memory); }
  };
  [[nodiscard]] bool charge() noexcept;
  MemoryAccount* const memory_;
  std::vector<std::unique_ptr<std::byte, Free>> all_;
  std::vector<std::byte*> free_;
  Slot* first_ = nullptr;
  Slot* last_ = nullptr;
};

// A poll for readability. It is kept after its owner is gone, until the kernel completes it.
struct FdPoll : ring::Operation {
  UniqueFd fd;
  bool armed = false;
  bool fired = false;
  bool ended = false;  // a pipe without a writer: it would fire for ever
};

// An eventfd or pipe that notifies the front end. raise() never blocks.
class EventNotifier {
 public:
  void set(UniqueFd fd) noexcept;
  void raise() const noexcept;

 private:
  UniqueFd fd_;
  bool may_block_ = false;  // a blocking descriptor: a write would block if it is full
};

struct SessionState {
  SessionState(ring::Ring& the_ring, Instruments& counters, const SteadyTime& time,
               MemoryAccount* memory_account) noexcept
      : ring(the_ring), instruments(counters), now(time), bounces(memory_account) {}

  ring::Ring& ring;
  Instruments& instruments;
  const SteadyTime& now;  // sampled once per loop iteration
  GuestMemory memory;
  device::BlockDevice* device = nullptr;
  std::unique_ptr<device::BlockQueue> block;
  device::Capabilities capabilities;
  uint64_t device_bytes = 0;
  std::string serial;
  uint64_t features = 0;  // negotiated with the front end
  // The guest driver's cache mode. kUnknown: the front end reconnected, and no mode was recorded.
  CacheChoice cache = CacheChoice::kUnknown;
  BouncePool bounces;
  std::vector<std::unique_ptr<FdPoll>> retired;
  uint32_t active = 0;       // requests taken and not answered
  uint32_t in_device = 0;    // of them, at the disk
  bool pump_wanted = false;  // a queue that was already pumped has new work

  // Whether each write must be durable on completion: the driver cannot flush, or has or may have
  // chosen write-through.
  [[nodiscard]] bool write_through() const noexcept {
    if ((features & kBlkFlush) == 0) return true;
    return (features & kBlkConfigWce) != 0 && cache != CacheChoice::kWriteBack;
  }
  // Whether the disk is larger than it was.
  [[nodiscard]] bool has_grown() noexcept;
  [[nodiscard]] std::unique_ptr<FdPoll> watch(UniqueFd fd);
  void arm(FdPoll& watch) noexcept;
  void retire(std::unique_ptr<FdPoll> watch);
  // Frees the retired polls that the kernel has completed.
  void sweep() noexcept;
};

}  // namespace strata::vhost_user
