// A file lock that makes an image's new writer wait for the in-flight writes of a dead process.
//
// A direct write that an io_uring has handed to the disk goes on after its process is gone, and so
// after the locks on the data folder are free. It could land on top of what the next server has
// written and flushed. But it keeps its open file alive, and with that a lock on that very file.
#pragma once

#include <chrono>
#include <string>

#include "common/base/deadline.h"
#include "common/base/result.h"

namespace strata::device {

// How long to wait for a killed server's last writes. On a healthy disk they take milliseconds.
inline constexpr std::chrono::seconds kEarlierWriterWait{10};
// The retry interval. A blocking lock call would have no deadline.
inline constexpr std::chrono::milliseconds kWriterLockPause{2};

// fd: the descriptor that the writes will use. Blocks while another open file of the image has the
// lock; kBusy at the deadline. Succeeds without a lock on a filesystem that has none, and where
// another program's lock covers it.
[[nodiscard]] Status take_writer_lock(int fd, const std::string& name, Deadline deadline);

// Whether any open file of the image holds the lock, including this process's. False if unknown.
[[nodiscard]] bool has_writer_lock(const std::string& path);
// The kBusy error for a wait for the lock that timed out.
[[nodiscard]] Error writer_busy_error(const std::string& name);

// Call only with no write in flight. Closing the descriptor is not enough: a ring may release a
// registered file later.
void release_writer_lock(int fd) noexcept;

}  // namespace strata::device
