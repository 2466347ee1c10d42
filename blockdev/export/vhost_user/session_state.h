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

  // memory: where they are taken from, or null; outlives this.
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

// Waits until the descriptor is readable. It outlives its owner until the kernel lets go of it.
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
  bool may_block_ = false;  // the front end waits in its reads, so that a full one would hold us
};

struct SessionState {
  SessionState(ring::Ring& the_ring, Instruments& counters, const SteadyTime& time,
               MemoryAccount* memory_account) noexcept
      : ring(the_ring), instruments(counters), now(time), bounces(memory_account) {}

  ring::Ring& ring;
  Instruments& instruments;
  const SteadyTime& now;  // taken once a turn
  GuestMemory memory;
  device::BlockDevice* device = nullptr;
  std::unique_ptr<device::BlockQueue> block;
  device::Capabilities capabilities;
  uint64_t device_bytes = 0;
  std::string serial;
  uint64_t features = 0;  // that the front end took
  // The driver's choice, if it has one. Unknown: a front end that connected again, and nobody noted
  // what its driver was told.
  CacheChoice cache = CacheChoice::kUnknown;
  BouncePool bounces;
  std::vector<std::unique_ptr<FdPoll>> retired;
  uint32_t active = 0;       // requests taken and not answered
  uint32_t in_device = 0;    // of them, at the disk
  bool pump_wanted = false;  // a queue has something to do that was pumped already

  // A driver that cannot flush, or chose so, or may have chosen so, has every write on stable media
  // when it is answered.
  [[nodiscard]] bool write_through() const noexcept {
    if ((features & kBlkFlush) == 0) return true;
    return (features & kBlkConfigWce) != 0 && cache != CacheChoice::kWriteBack;
  }
  // Whether the disk is larger than it was.
  [[nodiscard]] bool has_grown() noexcept;
  [[nodiscard]] std::unique_ptr<FdPoll> watch(UniqueFd fd);
  void arm(FdPoll& watch) noexcept;
  void retire(std::unique_ptr<FdPoll> watch);
  // Forgets the retired watches that the kernel has let go of.
  void sweep() noexcept;
};

}  // namespace strata::vhost_user
