// The buffers and files that are registered with one io_uring. ring.h describes the operations.
//
// Thread rule: used on its ring's thread.
#pragma once

#include <liburing.h>

#include <array>

#include "common/runtime/ring/ring.h"

namespace strata::ring {

class UringTables {
 public:
  // The ring outlives this.
  explicit UringTables(io_uring& uring) noexcept : uring_(uring) {}

  [[nodiscard]] Result<uint32_t> reserve_driver_buffers(uint32_t count) noexcept;
  [[nodiscard]] Status register_buffer(MutableBytes memory) noexcept;
  void unregister_buffer(const std::byte* memory) noexcept;
  [[nodiscard]] Status register_file(int fd) noexcept;
  void unregister_file(int fd) noexcept;

  // Both give -1 for what is not registered.
  [[nodiscard]] int buffer_slot(const std::byte* data, size_t bytes) const noexcept;
  [[nodiscard]] int file_slot(int fd) const noexcept;

 private:
  struct File {
    int fd = -1;
    uint32_t uses = 0;
  };

  io_uring& uring_;
  // The kernel's tables, by slot; an empty buffer and a use of 0 are free slots.
  std::array<MutableBytes, Ring::kBuffersMax> buffers_{};
  std::array<File, Ring::kFilesMax> files_{};
  uint32_t buffers_end_ = 0;  // no slot from here on is used
  uint32_t files_end_ = 0;
  bool buffers_ready_ = false;
  bool files_ready_ = false;
};

}  // namespace strata::ring
