#include "blockdev/device/writer_lock.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <chrono>
#include <thread>

namespace strata::device {
namespace {

// Apart from the bytes from 100 and from 200 on, by which QEMU and ImageLock say what they use.
constexpr off_t kWriterByte = 1000;
// The kernel's own wait for a lock has no deadline.
constexpr std::chrono::milliseconds kWriterLockPause{2};

struct flock writer_byte(short type) {
  struct flock lock{};
  lock.l_type = type;
  lock.l_whence = SEEK_SET;
  lock.l_start = kWriterByte;
  lock.l_len = 1;
  return lock;
}

// Whether what is in the way is not this lock. On NFS, flock(2) locks all bytes.
bool is_under_other_lock(int fd) {
  struct flock found = writer_byte(F_WRLCK);
  if (fcntl(fd, F_OFD_GETLK, &found) != 0) return true;
  return found.l_type != F_UNLCK && (found.l_start != kWriterByte || found.l_len != 1);
}

}  // namespace

Status take_writer_lock(int fd, const std::string& name, Deadline deadline) {
  for (;;) {
    struct flock lock = writer_byte(F_WRLCK);
    if (fcntl(fd, F_OFD_SETLK, &lock) == 0) return {};
    if ((errno != EAGAIN && errno != EACCES) || is_under_other_lock(fd)) return {};
    if (deadline.passed(std::chrono::steady_clock::now())) {
      return Error(Code::kBusy,
                   fmt::format("{} is still being written by another server, or by one that was "
                               "killed while its disk did not answer; try again later",
                               name));
    }
    std::this_thread::sleep_for(kWriterLockPause);
  }
}

void release_writer_lock(int fd) noexcept {
  struct flock lock = writer_byte(F_UNLCK);
  (void)fcntl(fd, F_OFD_SETLK, &lock);
}

}  // namespace strata::device
