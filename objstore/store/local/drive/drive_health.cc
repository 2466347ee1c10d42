// Classifies a drive's write errors, and takes the drive out of service.
#include "objstore/store/local/drive/drive_health.h"

#include <fmt/format.h>

#include "common/base/log.h"
#include "objstore/store/local/drive/index.h"

namespace strata::drive {

Status DriveHealth::check() const {
  if (in_service()) return {};
  const MutexLock lock(mutex_);
  return Error(Code::kIo, fmt::format("drive {} is out of service: {}", folder_.path(), reason_));
}

void DriveHealth::leave(const std::string& reason, bool waits) {
  {
    const MutexLock lock(mutex_);
    if (out_.load(std::memory_order_relaxed)) return;
    reason_ = reason;
    waits_ = waits;
    out_.store(true, std::memory_order_release);
  }
  log::error("drive.out", {{"path", folder_.path()}, {"reason", reason}});
}

Error DriveHealth::wait_for_folder() {
  Error gone(Code::kNotFound, "its folder is gone");
  let_wait(gone.message);
  return gone;
}

void DriveHealth::check_folder() {
  if (in_service() && folder_.is_gone()) (void)wait_for_folder();
}

void DriveHealth::index_failed(const Error& error) {
  // A file that could not be made: the folder may be gone, and then nothing has been lost.
  if (error.code == Code::kNotFound || error.code == Code::kInvalidArgument ||
      error.reason == kReasonIndexDamaged) {
    check_folder();
  }
  // Too many open files, or no space left: the index can be opened again when that has passed.
  if (error.code == Code::kBusy || error.code == Code::kNoSpace) {
    let_wait(error.message);
  } else {
    take_out(error.message);
  }
}

Error DriveHealth::write_failed(const Error& error) {
  if (error.code == Code::kNoSpace || error.code == Code::kBusy) return error;
  // A file that could not be made because there is no folder for it any more: nothing was written
  // that could have been lost.
  const bool no_folder = error.code == Code::kNotFound || error.code == Code::kInvalidArgument;
  if (no_folder) check_folder();
  take_out(error.to_string());  // if it is not out already
  return error;
}

}  // namespace strata::drive
