// A traced run, and both ends of the subprocess that does one on a served disk.
#include "blockdev/crash_test/traced_run.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <fstream>

#include "blockdev/crash_test/subprocess.h"
#include "common/base/parse.h"
#include "common/runtime/harness/output.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

// Beyond the workload's own time, for copying what the setup has left.
constexpr std::chrono::milliseconds kTracerExtraTime = std::chrono::hours(1);
constexpr const char* kTracedCommandVariable = "STRATA_CRASH_TRACED";
constexpr const char* kTracedTimeoutVariable = "STRATA_CRASH_TIMEOUT";
constexpr const char* kTraceFileVariable = "STRATA_CRASH_RECORDING";
constexpr const char* kTraceBlockVariable = "STRATA_CRASH_BLOCK";
constexpr const char* kTraceLimitVariable = "STRATA_CRASH_LIMIT";

Status trace_from_variables(const WorkFolder& folder) {
  const auto number = [](const char* name) { return parse_u64(take_variable(name)).value_or(0); };
  const UniqueFd disk_marks(open(folder.disk_marks().c_str(), O_WRONLY | O_CLOEXEC));
  if (!disk_marks.valid()) return errno_error(errno, "opening " + folder.disk_marks());
  const auto pass_on = [&disk_marks](const std::string& mark) -> Status {
    const std::string line = mark + "\n";  // at most PIPE_BUF, so it is written whole
    while (write(disk_marks.get(), line.data(), line.size()) < 0) {
      if (errno != EINTR) return errno_error(errno, "passing on a mark");
    }
    return {};
  };
  return trace_workload({.text = take_variable(kTracedCommandVariable),
                         .environment = {},
                         .output_file = folder.output(),
                         .timeout = std::chrono::milliseconds(number(kTracedTimeoutVariable))},
                        {.folder = folder.mount_point(),
                         .mark_pipe = folder.marks(),
                         .recording = take_variable(kTraceFileVariable),
                         .block_bytes = static_cast<uint32_t>(number(kTraceBlockVariable)),
                         .limit_bytes = number(kTraceLimitVariable),
                         .runs_syncs = true,
                         .on_mark = pass_on});
}

}  // namespace

Status trace_workload(const harness::UserCommand& workload, const RecordingPlan& plan) {
  TRY_ASSIGN(const RecordedRun run, record_calls(workload, plan));
  if (run.end.failure.empty()) return {};
  return Error(Code::kIo, kFailedWhenTraced,
               fmt::format("when traced{}, the workload {}\n{}",
                           run.refused_io_uring ? " and denied io_uring" : "", run.end.failure,
                           harness::indented(run.end.output)));
}

Status trace_beside_disk(const harness::UserCommand& workload, const RecordingPlan& plan,
                         const WorkFolder& folder) {
  harness::UserCommand tracer = as_subprocess(workload, "trace", folder);
  const auto tell = [&tracer](const char* name, const auto& value) {
    tracer.environment.push_back(fmt::format("{}={}", name, value));
  };
  tell(kTracedCommandVariable, workload.text);
  tell(kTracedTimeoutVariable, workload.timeout.count());
  tell(kTraceFileVariable, plan.recording);
  tell(kTraceBlockVariable, plan.block_bytes);
  tell(kTraceLimitVariable, plan.limit_bytes);
  tracer.timeout = std::min(tracer.timeout, std::chrono::milliseconds::max() - kTracerExtraTime) +
                   kTracerExtraTime;
  tracer.output_file = folder.trace_error();
  TRY_ASSIGN(const harness::CommandResult end, run_user_command(tracer));
  if (end.failure.empty()) return {};
  std::string message;  // end.output may lack its beginning
  std::getline(std::ifstream(folder.trace_error()), message, '\0');
  return Error(Code::kIo, kFailedWhenTraced,
               message.empty() ? "the tracer " + end.failure : message);
}

Status do_trace_job(const WorkFolder& folder) {
  const auto trace = [&folder] {
    const Status traced = trace_from_variables(folder);
    if (!traced.ok()) fmt::print(stderr, "{}", traced.error().message);
    return traced.ok() ? 0 : 1;
  };
  TRY_ASSIGN(const int status, harness::run_in_worker(trace));
  _exit(status);
}

}  // namespace strata::crash_test
