// Makes one recording: a new filesystem, the setup, and the workload.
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
[[nodiscard]] Result<WorkloadTraces> record_workload(const RunContext& run,
                                                     const VolumeSpec& volume,
                                                     const std::string& path, uint64_t states);

}  // namespace strata::crash_test
