// The BlockDevice whose requests go to a qemu-nbd. Each queue has a connection of its own.
//
// QEMU has one cache for all connections, which gives guarantees 1 and 2. Its trim may do nothing,
// so a trim writes zeroes here, and only where the disk has data.
#pragma once

#include <atomic>
#include <memory>

#include "blockdev/device/block_device.h"
#include "blockdev/export/qemu/qemu_nbd.h"
#include "blockdev/export/qemu/region_set.h"

namespace strata::qemu {

// One run of QEMU, and what all queues know of it. Any thread; only the atomics change.
struct Session {
  std::unique_ptr<QemuNbd> program;
  bool read_only = false;
  // Everything outside this set is a hole. Null: only QEMU knows.
  std::shared_ptr<RegionSet> data;
  // Regions in which a write has completed. Writes to others take turns, by the tickets below.
  // Null: the format needs no such care.
  std::unique_ptr<RegionSet> settled;
  std::atomic<uint64_t> next_ticket{0};
  std::atomic<uint64_t> served_ticket{0};

  // Completed writes may be lost, so writes and flushes fail from now on.
  std::atomic<bool> failed{false};
  std::atomic<uint64_t> changes{0};  // completed without FUA
  std::atomic<uint64_t> flushed{0};  // how many of them a flush has covered

  [[nodiscard]] bool healthy() const noexcept { return !failed.load() && program->runs(); }
};

// The first size_bytes of the session's disk.
[[nodiscard]] std::unique_ptr<device::BlockDevice> make_device(std::shared_ptr<Session> session,
                                                               uint64_t size_bytes);

}  // namespace strata::qemu
