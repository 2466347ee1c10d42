// ReturnMonitor: the worker that detects missing drive folders, and readmits drives once they are
// usable again: a disk that was unmounted and mounted, a folder that was moved away and back, a
// filesystem that was read-only and takes writes again.
//
// Only for drives that *wait* (DriveInstance::waits): away or unusable at the start, or while they
// served, without having failed. A drive that failed a write or a flush cannot be trusted, and
// stays out until an operator returns it (ReplicaSet::return_drive). Either way it joins like any
// other: it is compared with the others before it serves.
//
// A folder counts as back when it has the drive's identity, takes a file (drive/usable.h), and its
// index looked the same twice in a row, so that one that is being copied there is not opened
// half-way.
//
// Thread rule: step() by one thread at a time, one that may block; progress() and refusal() from
// any thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/worker/worker.h"
#include "objstore/store/local/core.h"
#include "objstore/store/local/members/moves.h"

namespace strata::store::local {

// How often the folders are looked at.
inline constexpr Duration kReturnPollInterval = std::chrono::seconds(5);

class ReturnMonitor final : public worker::Worker {
 public:
  // folders: where drives are looked for, beside the paths of those that have gone.
  ReturnMonitor(Core& core, Moves& moves, std::vector<DriveFolderOption> folders)
      : core_(core), moves_(moves), folders_(std::move(folders)) {
    shown_.unit = "drives missing";
  }

  [[nodiscard]] std::string_view name() const noexcept override { return "return"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "returns missing drives to service when their folders are back";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}  // every step polls
  [[nodiscard]] worker::Progress progress() const override;
  // Why the drive in this folder was not taken back; empty if it was not refused.
  [[nodiscard]] std::string refusal(const std::string& path) const;

 private:
  // The members that wait, and the folders in which they may turn up.
  struct Missing {
    std::vector<drive::Id128> drives;
    std::vector<DriveFolderOption> folders;
  };
  [[nodiscard]] Missing poll_drives() const;
  // The identity of one of them, if it is in the folder.
  [[nodiscard]] std::optional<drive::Identity> find_in(const DriveFolderOption& folder,
                                                       const std::vector<drive::Id128>& missing);
  // Whether the drive's folder can be used and is no longer changing.
  [[nodiscard]] bool is_ready(const DriveFolderOption& folder);
  // True if the drive has returned.
  [[nodiscard]] Result<bool> try_return(const DriveFolderOption& folder,
                                        const drive::Identity& identity);

  Core& core_;
  Moves& moves_;
  const std::vector<DriveFolderOption> folders_;
  std::map<std::string, std::string> seen_;  // the last index fingerprint, by folder
  // A folder that was refused for its content is not opened again until its index looks different.
  struct Refused {
    std::string fingerprint;
    Error error;
  };
  std::map<std::string, Refused> refused_;

  mutable Mutex mutex_;
  worker::Progress shown_ GUARDED_BY(mutex_);
  std::map<std::string, std::string> refusals_ GUARDED_BY(mutex_);  // of the last step, by folder
};

}  // namespace strata::store::local
