// DiskChecker: mounts the states of a disk's recording, runs the checker in them, and finds out why
// a state fails.
//
// Thread rule: the main thread of the worker.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "blockdev/crash_test/pass_checker.h"
#include "blockdev/crash_test/recorder.h"

namespace strata::crash_test {

// Opens the recording at report.recording, and describes it in the report. `run` and `report`
// outlive the result.
[[nodiscard]] Result<std::unique_ptr<PassChecker>> open_disk_checker(const RunContext& run,
                                                                     PassReport& report,
                                                                     WorkloadTraces traces = {});

class DiskChecker final : public PassChecker {
 public:
  DiskChecker(const RunContext& run, PassReport& report, Recording recording,
              WorkloadTraces traces);

  [[nodiscard]] Status check_without_cut() override;
  [[nodiscard]] bool pick() override;
  [[nodiscard]] Result<std::optional<FailedState>> check_picked() override;
  [[nodiscard]] Result<std::optional<FailedState>> check_named(std::string_view name) override;
  // An unmountable state is still served, for fsck.
  [[nodiscard]] Status hold(std::string_view name) override;

 private:
  struct ServedState {
    const CrashedDisk& crashed;  // its content has moved to the disk
    LogDevice& disk;
    const ServedDisk& served;
    const Status& mounted;
  };

  [[nodiscard]] CrashState without_cut() const {
    return {recording_.workload.size(), layers::Keep::kAll};
  }
  // The recording has a filesystem that this process cannot mount.
  [[nodiscard]] bool lacks_mount() const { return recording_.volume.has_filesystem() && !mounts_; }
  [[nodiscard]] Status require_checker_on_disk() const;
  [[nodiscard]] Status serve(const CrashState& state,
                             const std::function<Status(const ServedState&)>& use);
  [[nodiscard]] Result<std::optional<FailedState>> check(const CrashState& state);
  [[nodiscard]] FailedState describe(const CrashState& state, const ServedState& served) const;
  // Adds the files that differ and the cause. It mounts the state anew, because the checker may
  // have changed it, and runs the checker once more if writes were lost.
  void diagnose(const CrashState& state, FailedState& failed);
  [[nodiscard]] Result<FileList> files_of(const CrashState& state);
  [[nodiscard]] Status compare_with_uncut(const CrashState& state, FailedState& failed,
                                          const FileList& files);

  const RunContext& run_;
  PassReport& report_;
  const Recording recording_;
  const WorkloadTraces traces_;
  const bool mounts_;
  StatePicker picker_;
  std::optional<CrashState> picked_;
  bool checker_used_disk_ = false;
};

}  // namespace strata::crash_test
