// Keeps the kernel's tables and our copy of them in step.
#include "common/runtime/ring/uring_tables.h"

#include <algorithm>

namespace strata::ring {

int UringTables::buffer_slot(const std::byte* data, size_t bytes) const noexcept {
  const auto begin = reinterpret_cast<uintptr_t>(data);
  for (uint32_t i = 0; i < buffers_end_; ++i) {
    const auto base = reinterpret_cast<uintptr_t>(buffers_[i].data());
    if (begin >= base && begin + bytes <= base + buffers_[i].size()) return static_cast<int>(i);
  }
  return -1;
}

int UringTables::file_slot(int fd) const noexcept {
  for (uint32_t i = 0; i < files_end_; ++i) {
    if (files_[i].uses > 0 && files_[i].fd == fd) return static_cast<int>(i);
  }
  return -1;
}

Result<uint32_t> UringTables::reserve_driver_buffers(uint32_t count) noexcept {
  CHECK(!buffers_ready_ && count <= UINT16_MAX - Ring::kBuffersMax);
  const int made = io_uring_register_buffers_sparse(&uring_, Ring::kBuffersMax + count);
  if (made < 0) return errno_error(-made, "registering a table of buffers");
  buffers_ready_ = true;
  return Ring::kBuffersMax;
}

Status UringTables::register_buffer(MutableBytes memory) noexcept {
  if (!buffers_ready_) {
    TRY(reserve_driver_buffers(0));
  }
  const auto slot = std::find_if(buffers_.begin(), buffers_.end(),
                                 [](const MutableBytes& one) { return one.empty(); });
  if (slot == buffers_.end()) {
    return Error(Code::kBusy, "the ring has as many registered buffers as it may");
  }
  const auto index = static_cast<unsigned>(slot - buffers_.begin());
  const iovec part{memory.data(), memory.size()};
  constexpr __u64 kNoTag = 0;
  const int done = io_uring_register_buffers_update_tag(&uring_, index, &part, &kNoTag, 1);
  if (done < 0) return errno_error(-done, "registering a buffer");
  *slot = memory;
  buffers_end_ = std::max(buffers_end_, index + 1);
  return {};
}

void UringTables::unregister_buffer(const std::byte* memory) noexcept {
  for (uint32_t i = 0; i < buffers_end_; ++i) {
    if (buffers_[i].data() != memory) continue;
    buffers_[i] = {};
    constexpr iovec kNothing{};
    constexpr __u64 kNoTag = 0;
    // Should it fail, the pages stay pinned until the ring is gone, and nobody names the slot.
    (void)io_uring_register_buffers_update_tag(&uring_, i, &kNothing, &kNoTag, 1);
  }
}

Status UringTables::register_file(int fd) noexcept {
  if (const int known = file_slot(fd); known >= 0) {
    ++files_[static_cast<size_t>(known)].uses;
    return {};
  }
  if (!files_ready_) {
    const int made = io_uring_register_files_sparse(&uring_, Ring::kFilesMax);
    if (made < 0) return errno_error(-made, "registering a table of files");
    files_ready_ = true;
  }
  const auto slot =
      std::find_if(files_.begin(), files_.end(), [](const File& one) { return one.uses == 0; });
  if (slot == files_.end()) {
    return Error(Code::kBusy, "the ring has as many registered files as it may");
  }
  const auto index = static_cast<unsigned>(slot - files_.begin());
  const int done = io_uring_register_files_update(&uring_, index, &fd, 1);
  if (done < 0) return errno_error(-done, "registering a file");
  *slot = {fd, 1};
  files_end_ = std::max(files_end_, index + 1);
  return {};
}

void UringTables::unregister_file(int fd) noexcept {
  const int slot = file_slot(fd);
  if (slot < 0 || --files_[static_cast<size_t>(slot)].uses > 0) return;
  constexpr int kNone = -1;
  (void)io_uring_register_files_update(&uring_, static_cast<unsigned>(slot), &kNone, 1);
}

}  // namespace strata::ring
