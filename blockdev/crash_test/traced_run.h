// Runs the workload so that its system calls are recorded for the pass posix.
//
// Thread rule: the main thread of the worker.
#pragma once

#include <string>
#include <string_view>

#include "blockdev/crash_test/served_disk.h"
#include "blockdev/crash_test/trace/call_recorder.h"

namespace strata::crash_test {

// The reason of an error that an untraced run might not have.
inline constexpr std::string_view kFailedWhenTraced = "failed_when_traced";

// In this process, which must serve no disk. A workload that fails is an error.
[[nodiscard]] Status trace_workload(const harness::UserCommand& workload,
                                    const RecordingPlan& plan);
// The same in a subprocess, which passes the marks on to the pipe folder.disk_marks().
[[nodiscard]] Status trace_beside_disk(const harness::UserCommand& workload,
                                       const RecordingPlan& plan, const WorkFolder& folder);
// What that subprocess does. It ends the process, and returns only if the tracer is lost.
[[nodiscard]] Status do_trace_job(const WorkFolder& folder);

}  // namespace strata::crash_test
