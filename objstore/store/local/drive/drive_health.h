// DriveHealth: whether a drive is in service, and which errors take it out.
//
// A drive that has left service never returns in the same object: it must be opened again.
// Thread rule: any thread. Only the calls that say so may block.
#pragma once

#include <atomic>
#include <string>

#include "common/base/mutex.h"
#include "objstore/store/local/drive/drive_folder.h"

namespace strata::drive {

class DriveHealth {
 public:
  explicit DriveHealth(const OpenFolder& folder) : folder_(folder) {}

  [[nodiscard]] bool in_service() const noexcept { return !out_.load(std::memory_order_acquire); }
  // kIo, with the reason, if the drive is out of service.
  [[nodiscard]] Status check() const;
  // The drive has failed: it stays out until an operator returns it.
  void take_out(const std::string& reason) { leave(reason, false); }
  // The drive has lost nothing that was flushed, but cannot be used now. It is opened again
  // automatically when it can be (usable.h, ReturnMonitor).
  void let_wait(const std::string& reason) { leave(reason, true); }
  [[nodiscard]] bool waits() const noexcept { return waits_.load(); }

  // A write of the index failed, so the index takes no more. The drive waits if space, descriptors
  // or its folder were missing, and is taken out otherwise. May block.
  void index_failed(const Error& error);
  // Any other write failed. The drive leaves service, except for kNoSpace and kBusy (too many open
  // files). Returns the error. May block.
  Error write_failed(const Error& error);
  // Lets the drive wait if its folder was unmounted, moved or emptied. May block.
  void check_folder();
  // The same for a folder that is known to be gone; returns that as an error.
  Error wait_for_folder();

 private:
  void leave(const std::string& reason, bool waits);

  const OpenFolder& folder_;
  std::atomic<bool> out_{false};
  std::atomic<bool> waits_{false};
  mutable Mutex mutex_;
  std::string reason_ GUARDED_BY(mutex_);
};

}  // namespace strata::drive
