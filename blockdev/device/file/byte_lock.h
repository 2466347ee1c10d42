// Single-byte fcntl locks, by which the users of an image file announce how they use it.
#pragma once

#include <fcntl.h>

namespace strata::device {

// For fcntl's F_OFD_SETLK and F_OFD_GETLK. type: F_RDLCK, F_WRLCK or F_UNLCK.
[[nodiscard]] inline struct flock byte_lock(short type, off_t offset) noexcept {
  struct flock lock{};
  lock.l_type = type;
  lock.l_whence = SEEK_SET;
  lock.l_start = offset;
  lock.l_len = 1;
  return lock;
}

}  // namespace strata::device
