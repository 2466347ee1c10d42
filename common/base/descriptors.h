// Divides the file descriptor limit (ulimit -n) among its uses, so that connections run out of
// descriptors before the store's essential files do.
//
// The kernel assigns the lowest free number, so a new descriptor's number shows how many are in use
// and no counter is needed.
//
// Thread rule: any thread; nothing blocks.
#pragma once

#include <cstdint>

#include "common/base/unique_fd.h"

namespace strata {

// Each use leaves part of the limit to the next. The remainder is for indexes, volumes and the
// server's internals.
enum class DescriptorUse : uint8_t {
  kConnection,  // of clients: up to three quarters of the limit
  kObjectFile,  // of requests that read or write objects, and operators' connections: 7 of 8
};

// The process's current descriptor limit.
[[nodiscard]] uint64_t descriptors_max() noexcept;
// Whether a newly opened descriptor is within the share of `use`. If not, close it or let it wait.
[[nodiscard]] bool may_use(int fd, DescriptorUse use) noexcept;
// The same file or socket under the lowest number that is free now, if that is lower.
[[nodiscard]] UniqueFd dup_to_lowest(UniqueFd fd) noexcept;

}  // namespace strata
