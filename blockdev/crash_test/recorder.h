// Makes the recordings of one run: a new filesystem or folder, the setup, and the workload.
//
// Thread rule: the main thread of the worker.
#pragma once

#include "blockdev/crash_test/run_context.h"

namespace strata::crash_test {

// Signs that the workload kept its data somewhere else, or wrote it unseen.
struct WorkloadTraces {
  bool volume_untouched = false;         // it changed no file of the mounted filesystem
  bool left_files_off_disk = false;      // nothing is mounted, and it wrote to the plain folder
  std::vector<std::string> unseen = {};  // sentences on writes between which there is no step
};

// path: a new file, which is removed again on an error. states: how many will be checked.
[[nodiscard]] Result<WorkloadTraces> record_workload(const RunContext& run, VolumeSpec volume,
                                                     const std::string& path, uint64_t states);

// Records only the workload's system calls, in an ordinary folder, which stays for the first state.
[[nodiscard]] Status record_in_folder(const RunContext& run, const std::string& path);

struct SharedRun {
  WorkloadTraces traces;
  Status calls;  // whether they were recorded
};

// Records a volume without steps and the system calls in one run. If the workload fails, or cannot
// be traced, the volume alone is recorded in a second.
[[nodiscard]] Result<SharedRun> record_disk_and_calls(const RunContext& run, VolumeSpec volume,
                                                      const std::string& disk_path,
                                                      const std::string& calls_path);

}  // namespace strata::crash_test
