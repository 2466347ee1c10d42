// Runs the workload of the syscalls pass: stops it before the system calls that change the volume,
// syncs the filesystem, and reports each such step.
//
// Thread rule: the main thread of a process that does nothing else (subprocess.h).
#pragma once

#include <cstdint>
#include <string>

#include "blockdev/crash_test/trace/unseen.h"
#include "common/base/result.h"

namespace strata::crash_test {

struct SteppedWorkload {
  std::string command;      // for sh -c
  std::string folder;       // where the volume is mounted
  std::string step_pipe;    // gets a line for each step, once the sync has returned
  std::string unseen_file;  // for load_unseen()
  uint64_t states = 0;      // how many of the steps will be checked
  bool allows_io_uring = false;
};

// Ends the process when the command ends, with its exit status. Returns only if it cannot start.
[[nodiscard]] Status run_in_steps(const SteppedWorkload& workload);
// What that process could not see. It may have been killed.
[[nodiscard]] UnseenList load_unseen(const std::string& unseen_file);

}  // namespace strata::crash_test
