// RegionSet: a set of a disk's regions of 1 MiB, which only grows. It takes 128 KiB for each TiB.
//
// Thread rule: any thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstdint>
#include <vector>

#include "common/base/bytes.h"

namespace strata::qemu {

// Ranges are in bytes, within the disk, and not empty.
class RegionSet {
 public:
  explicit RegionSet(uint64_t disk_bytes) : words_(disk_bytes / kMiB / kWordBits + 1) {}

  // Adds every region that the range touches.
  void add(uint64_t offset, uint64_t length) noexcept {
    for (uint64_t region = offset / kMiB; region * kMiB < offset + length; ++region) {
      if (has(region * kMiB)) continue;
      words_[region / kWordBits].fetch_or(uint64_t{1} << region % kWordBits);
    }
  }
  [[nodiscard]] bool has(uint64_t offset) const noexcept {
    const uint64_t region = offset / kMiB;
    return (words_[region / kWordBits].load() >> region % kWordBits & 1) != 0;
  }
  // How many bytes at the start of the range are all inside the set, or all outside.
  [[nodiscard]] uint64_t run(uint64_t offset, uint64_t length, bool inside) const noexcept {
    for (uint64_t region = offset / kMiB; region * kMiB < offset + length;
         region = round_up(region + 1, kWordBits)) {
      const uint64_t word = words_[region / kWordBits].load();
      const uint64_t others = (inside ? ~word : word) >> region % kWordBits;
      if (others == 0) continue;
      const uint64_t end = (region + static_cast<uint64_t>(std::countr_zero(others))) * kMiB;
      return std::clamp(end, offset, offset + length) - offset;
    }
    return length;
  }

 private:
  static constexpr uint64_t kWordBits = 64;
  std::vector<std::atomic<uint64_t>> words_;
};

}  // namespace strata::qemu
