// GuestMemory: the memory regions that a front end shares, looked up by guest or front-end address.
//
// Thread rule: its session's thread. Returned spans are valid on any thread until a removal.
#pragma once

#include <cstdint>
#include <vector>

#include "blockdev/export/vhost_user/protocol.h"
#include "blockdev/export/vhost_user/shared_mapping.h"
#include "common/base/result.h"

namespace strata::vhost_user {

class GuestMemory {
 public:
  // Maps one more region. kInvalidArgument if it is empty, wraps around, overlaps another one or
  // does not fit the file; kTooLarge at kRegionsMax.
  [[nodiscard]] Status add(const MemoryRegion& region, int fd);
  // Unmaps the region with exactly these addresses and this length; else kNotFound.
  [[nodiscard]] Status remove(const MemoryRegion& region);
  void clear() noexcept { regions_.clear(); }
  [[nodiscard]] bool empty() const noexcept { return regions_.empty(); }

  // The longest prefix of [address, address + length) that lies in one region; empty if the address
  // is unmapped or the length is 0. Does not allocate.
  [[nodiscard]] MutableBytes at_guest(uint64_t address, uint64_t length) const noexcept;
  // Translates a range of front-end addresses; empty unless all of it lies in one region.
  [[nodiscard]] MutableBytes at_user(uint64_t address, uint64_t length) const noexcept;

  // Whether the front end has truncated any region (SharedMapping::lost).
  [[nodiscard]] bool lost() const noexcept;

 private:
  struct Region {
    MemoryRegion where;
    SharedMapping mapping;
  };
  std::vector<Region> regions_;
  mutable size_t last_hit_ = 0;
};

}  // namespace strata::vhost_user
