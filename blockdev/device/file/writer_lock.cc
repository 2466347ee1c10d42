// The writer lock, as an open file description (OFD) lock on one byte of the image.
#include "blockdev/device/file/writer_lock.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <chrono>
#include <thread>

#include "blockdev/device/file/byte_lock.h"
#include "common/base/unique_fd.h"

namespace strata::device {
namespace {

// Clear of the ranges at bytes 100 and 200, which QEMU and ImageLock use for their locks.
constexpr off_t kWriterByte = 1000;

bool is_writer_lock(const struct flock& found) {
  return found.l_type != F_UNLCK && found.l_start == kWriterByte && found.l_len == 1;
}

// Whether the conflicting lock is not a writer lock. On NFS, flock(2) locks all bytes.
bool is_under_other_lock(int fd) {
  struct flock found = byte_lock(F_WRLCK, kWriterByte);
  if (fcntl(fd, F_OFD_GETLK, &found) != 0) return true;
  return found.l_type != F_UNLCK && !is_writer_lock(found);
}

}  // namespace

Status take_writer_lock(int fd, const std::string& name, Deadline deadline) {
  for (;;) {
    struct flock lock = byte_lock(F_WRLCK, kWriterByte);
    if (fcntl(fd, F_OFD_SETLK, &lock) == 0) return {};
    if ((errno != EAGAIN && errno != EACCES) || is_under_other_lock(fd)) return {};
    if (deadline.passed(std::chrono::steady_clock::now())) return writer_busy_error(name);
    std::this_thread::sleep_for(kWriterLockPause);
  }
}

bool has_writer_lock(const std::string& path) {
  const UniqueFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct flock found = byte_lock(F_WRLCK, kWriterByte);
  return file.valid() && fcntl(file.get(), F_OFD_GETLK, &found) == 0 && is_writer_lock(found);
}

Error writer_busy_error(const std::string& name) {
  return Error(Code::kBusy,
               fmt::format("{} is still being written by another server, or by one that was "
                           "killed while its disk did not answer; try again later",
                           name));
}

void release_writer_lock(int fd) noexcept {
  struct flock lock = byte_lock(F_UNLCK, kWriterByte);
  (void)fcntl(fd, F_OFD_SETLK, &lock);
}

}  // namespace strata::device
