// Runs the workload of the syscalls pass: stops it before the system calls that change the volume,
// syncs the filesystem, and reports each such step.
//
// Thread rule: the main thread of a process that does nothing else (subprocess.h).
#pragma once

#include <cstdint>
#include <string>

#include "common/base/result.h"

namespace strata::crash_test {

struct SteppedWorkload {
  std::string command;    // for sh -c
  std::string folder;     // where the volume is mounted
  std::string step_pipe;  // gets a line for each step, once the sync has returned
  uint64_t states = 0;    // how many of the steps will be checked
};

// Ends the process when the command ends, with its exit status. Returns only if it cannot start.
[[nodiscard]] Status run_in_steps(const SteppedWorkload& workload);

}  // namespace strata::crash_test
