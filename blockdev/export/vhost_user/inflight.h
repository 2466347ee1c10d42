// InflightLog: records a virtqueue's in-flight requests in memory that the front end keeps. After a
// crash, the next server loses no request and repeats none that the guest saw complete.
// Source: vhost-user.rst, "Inflight I/O tracking", split virtqueues.
//
//   taken       desc[head] = {inflight 1, counter}
//   finished    linked into the list of the last batch: desc[head].next, last_batch_head
//   published   the used ring's index advances; then the batch's inflight flags are cleared; then
//               used_idx advances
//
// If used_idx is not the used ring's index, the server died between the two: what the list holds
// has been published. Everything else in flight is served again, in the order of the counters.
// A request in flight may have reached the disk already: serving it again writes the same bytes,
// which the guest may not change until it is told.
//
// The front end can write this memory, so values are range-checked. Thread rule: one thread.
#pragma once

#include <cstdint>
#include <vector>

#include "common/base/bytes.h"

namespace strata::vhost_user {

class InflightLog {
 public:
  // Size of one ring's region; the regions of several rings are consecutive.
  [[nodiscard]] static uint64_t region_bytes(uint32_t entries) noexcept;

  InflightLog() = default;
  // memory: region_bytes(entries), aligned to 8.
  InflightLog(MutableBytes memory, uint32_t entries) noexcept
      : memory_(memory), entries_(entries) {}
  [[nodiscard]] bool present() const noexcept { return !memory_.empty(); }

  // At the ring's start: true if the region holds an earlier server's state. Then `resume` are the
  // heads to serve again, in order, and each is below `entries`; the next one to fetch is `used`
  // plus their number. Else the region is made new.
  [[nodiscard]] bool recover(uint16_t used, std::vector<uint16_t>& resume);

  // The number of ring entries that it can track.
  [[nodiscard]] uint32_t entries() const noexcept { return entries_; }

  void taken(uint16_t head) noexcept;
  // Drops a malformed request: it is never completed, and the next server must not retry it.
  void forgotten(uint16_t head) noexcept;
  void finished(uint16_t head) noexcept;
  // Records that the used ring's index is now `used`, covering all finished since the last call.
  void published(uint16_t used) noexcept;

 private:
  [[nodiscard]] std::byte* entry(uint16_t head) const noexcept;
  MutableBytes memory_;
  uint32_t entries_ = 0;
  uint64_t counter_ = 0;
  std::vector<uint16_t> batch_;
};

// The guest driver's write cache mode. It is stored after the rings' regions, because a front end
// that reconnects does not resend it while the guest still relies on it. A Strata extension; other
// servers pass it on unread.
enum class CacheChoice : uint8_t {
  kUnknown = 0,  // also stands for any invalid stored value
  kWriteBack = 1,
  kWriteThrough = 2,
};
inline constexpr uint64_t kCacheRecordBytes = 64;
// record: kCacheRecordBytes long. If it is empty, the mode is unknown and is not stored.
[[nodiscard]] CacheChoice load_cache_choice(MutableBytes record) noexcept;
void store_cache_choice(MutableBytes record, CacheChoice choice) noexcept;

}  // namespace strata::vhost_user
