// Both ends of the hidden command: starting it, and the jobs that it does.
#include "blockdev/crash_test/subprocess.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <cstdlib>
#include <ctime>

#include "blockdev/crash_test/crash_test.h"
#include "blockdev/crash_test/stepper.h"
#include "blockdev/crash_test/traced_run.h"
#include "common/base/parse.h"

namespace strata::crash_test {
namespace {

constexpr std::chrono::minutes kListingTime{10};
// Arguments travel in the environment, where they need no quoting.
constexpr const char* kFolderVariable = "STRATA_CRASH_FOLDER";
constexpr const char* kWorkloadVariable = "STRATA_CRASH_WORKLOAD";
constexpr const char* kStatesVariable = "STRATA_CRASH_STATES";
constexpr const char* kRingVariable = "STRATA_CRASH_IO_URING";

std::string unseen_file_in(const WorkFolder& folder) {
  return folder.path + "/unseen";
}

Result<FileList> list_in_subprocess(std::string_view job, const WorkFolder& folder) {
  const harness::UserCommand plain{
      .text = {}, .environment = {}, .output_file = folder.output(), .timeout = kListingTime};
  TRY_ASSIGN(const harness::CommandResult end, run_user_command(as_subprocess(plain, job, folder)));
  if (end.failure.empty()) return load_file_list(folder.file_list());
  return Error(Code::kIo,
               fmt::format("listing the volume's files {}\n{}", end.failure, end.output));
}

// File times come from a clock that ticks every 1 to 10 ms. A change within the same tick as the
// one before would leave a file's time as it is.
void await_file_clock_tick() {
  timespec tick{};
  clock_getres(CLOCK_REALTIME_COARSE, &tick);
  poll(nullptr, 0, static_cast<int>(tick.tv_nsec / 1'000'000) + 1);
}

Status do_job(const std::string& job) {
  const WorkFolder folder{take_variable(kFolderVariable)};
  if (folder.path.empty() || (job != "list" && job != "stat" && job != "step" && job != "trace")) {
    return Error(Code::kInvalidArgument, "only strata crash-test starts this command");
  }
  if (job == "trace") return do_trace_job(folder);
  if (job == "step") {
    return run_in_steps({.command = take_variable(kWorkloadVariable),
                         .folder = folder.mount_point(),
                         .step_pipe = folder.steps(),
                         .unseen_file = unseen_file_in(folder),
                         .states = parse_u64(take_variable(kStatesVariable)).value_or(0),
                         .allows_io_uring = take_variable(kRingVariable) == "true"});
  }
  ListLimits limits;
  if (job == "stat") {
    limits.content_bytes = 0;
    await_file_clock_tick();
  }
  return save_file_list(list_files(folder.mount_point(), limits), folder.file_list());
}

}  // namespace

// Through /proc, which still works when the program's file has been replaced.
harness::UserCommand as_subprocess(harness::UserCommand command, std::string_view job,
                                   const WorkFolder& folder) {
  command.text = fmt::format("exec /proc/{}/exe {} {}", getpid(), kSubprocessCommand, job);
  command.environment.push_back(fmt::format("{}={}", kFolderVariable, folder.path));
  return command;
}

std::string take_variable(const char* name) {
  const char* const value = std::getenv(name);
  std::string out = value == nullptr ? "" : value;
  unsetenv(name);
  return out;
}

Result<FileList> list_volume(const WorkFolder& folder) {
  return list_in_subprocess("list", folder);
}

Result<FileList> stat_volume(const WorkFolder& folder) {
  return list_in_subprocess("stat", folder);
}

harness::UserCommand in_steps(harness::UserCommand workload, const WorkFolder& folder,
                              uint64_t states, bool allows_io_uring) {
  workload.environment.push_back(fmt::format("{}={}", kWorkloadVariable, workload.text));
  workload.environment.push_back(fmt::format("{}={}", kStatesVariable, states));
  workload.environment.push_back(fmt::format("{}={}", kRingVariable, allows_io_uring));
  return as_subprocess(std::move(workload), "step", folder);
}

UnseenList unseen_in_steps(const WorkFolder& folder) {
  return load_unseen(unseen_file_in(folder));
}

int run_subprocess(const std::string& job, const harness::Output& output) {
  const Status done = do_job(job);
  if (!done.ok()) output.error(done.error().message);
  return done.ok() ? 0 : 1;
}

}  // namespace strata::crash_test
