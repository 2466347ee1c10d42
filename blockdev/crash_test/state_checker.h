// StateChecker: mounts the states of one recording, runs the checker in them, and finds out why a
// state fails.
//
// Thread rule: the main thread of the worker.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "blockdev/crash_test/report.h"
#include "blockdev/crash_test/run_context.h"

namespace strata::crash_test {

class StateChecker {
 public:
  // Both outlive it.
  StateChecker(const RunContext& run, const Recording& recording);

  // Nullopt if the checker passes. An error means that the state could not be tried.
  [[nodiscard]] Result<std::optional<FailedState>> check(const CrashState& state);
  // Adds the files that differ and the cause. It mounts the state anew, because the checker may
  // have changed it, and runs the checker once more if writes were lost.
  void diagnose(FailedState& failed);
  // Keeps the state available until Ctrl-C. An unmountable state is still served, for fsck.
  [[nodiscard]] Status hold(const CrashState& state);

  [[nodiscard]] CrashState without_cut() const {
    return {recording_.workload.size(), layers::Keep::kAll};
  }
  [[nodiscard]] bool mounts() const noexcept { return mounts_; }
  // The recording has a filesystem that this process cannot mount.
  [[nodiscard]] bool lacks_mount() const { return recording_.volume.has_filesystem() && !mounts_; }
  [[nodiscard]] bool checker_used_disk() const noexcept { return checker_used_disk_; }
  // For each state: the time until the checker could begin.
  [[nodiscard]] const std::vector<double>& ready_seconds() const { return ready_seconds_; }

 private:
  struct ServedState {
    const CrashedDisk& crashed;  // its content has moved to the disk
    LogDevice& disk;
    const ServedDisk& served;
    const Status& mounted;
  };
  [[nodiscard]] Status serve(const CrashState& state,
                             const std::function<Status(const ServedState&)>& use);
  [[nodiscard]] FailedState describe(const CrashState& state, const ServedState& served) const;
  [[nodiscard]] Result<FileList> files_of(const CrashState& state);
  [[nodiscard]] Status compare_with_uncut(FailedState& failed, const FileList& files);

  const RunContext& run_;
  const Recording& recording_;
  const bool mounts_;
  bool checker_used_disk_ = false;
  std::vector<double> ready_seconds_;
};

}  // namespace strata::crash_test
