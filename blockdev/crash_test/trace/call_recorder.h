// Records what a workload does to an ordinary folder. It needs no privilege.
//
// Thread rule: the main thread of a worker (harness/worker.h) that has no other child.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/runtime/harness/user_command.h"

namespace strata::crash_test {

struct RecordingPlan {
  std::string folder;     // as the setup has left it
  std::string mark_pipe;  // is made, in place of any file there
  std::string recording;  // a new file
  uint32_t block_bytes = 4096;
  uint64_t limit_bytes = UINT64_MAX;  // the folder's first content does not count
  // For a folder whose disk is recorded too: syncs must reach it, and marks before the next call.
  bool runs_syncs = false;
  std::function<Status(const std::string&)> on_mark = {};
};

struct RecordedRun {
  harness::CommandResult end;
  bool refused_io_uring = false;  // which may be why the workload failed
};

// The recording is kept only if the workload succeeds. kUnsupported if it cannot be traced here, or
// uses ptrace itself. kNoSpace if the recording is full.
[[nodiscard]] Result<RecordedRun> record_calls(const harness::UserCommand& workload,
                                               const RecordingPlan& plan);

}  // namespace strata::crash_test
