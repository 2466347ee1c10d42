// SharedMapping: maps another process's shared memory, and survives its truncation (SIGBUS).
//
// Whoever shares a file may cut it short at any time, also after its length was checked; touching
// what is gone then raises SIGBUS. Sealed files cannot shrink, but not every front end can seal
// (hugetlbfs, files). So the first mapping installs a handler, once for the process: a SIGBUS
// inside a mapping of the table below replaces that whole mapping by empty memory of our own and
// marks it lost; the instruction that failed goes on. Any other SIGBUS is passed to the handler
// that was there before. The kernel's own accesses (io_uring) fail with EFAULT and need nothing.
//
// Check lost() before trusting data read from a mapping: it may be substituted zeroes. The owner
// must discard a lost mapping.
//
// Thread rule: one thread at a time; the memory itself may be touched from every thread.
#pragma once

#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::vhost_user {

class SharedMapping {
 public:
  // Process-wide limit, across all front ends.
  static constexpr size_t kMappingsMax = 1024;

  // Maps [offset, offset + bytes) of the file for reading and writing. kInvalidArgument if it is no
  // regular file (a memfd is one), is shorter than that, or cannot be mapped so; kBusy at the
  // limit.
  [[nodiscard]] static Result<SharedMapping> map(int fd, uint64_t offset, uint64_t bytes);
  SharedMapping() = default;
  SharedMapping(SharedMapping&& other) noexcept;
  SharedMapping& operator=(SharedMapping&& other) noexcept;
  SharedMapping(const SharedMapping&) = delete;
  SharedMapping& operator=(const SharedMapping&) = delete;
  ~SharedMapping();

  [[nodiscard]] MutableBytes bytes() const noexcept { return bytes_; }
  // Whether the other process truncated the file, which invalidates the data read from it.
  [[nodiscard]] bool lost() const noexcept;

 private:
  static constexpr size_t kNoSlot = ~size_t{0};
  SharedMapping(MutableBytes whole, MutableBytes bytes, size_t slot) noexcept
      : whole_(whole), bytes_(bytes), slot_(slot) {}
  MutableBytes whole_;  // from the page of the first byte on
  MutableBytes bytes_;
  size_t slot_ = kNoSlot;
};

}  // namespace strata::vhost_user
