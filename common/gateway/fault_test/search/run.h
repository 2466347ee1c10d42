// What the search asks of a runner, and what it gets back. A runner is a job of `strata fault-test`
// or the pytest marker.
#pragma once

#include <optional>
#include <string>

#include "common/gateway/fault_test/contents.h"
#include "common/gateway/fault_test/messages.h"

namespace strata::fault_test {

struct RunRequest {
  TrialSpec trial{};
  uint64_t timeout_ms = 0;        // of each command
  uint64_t other_copy_ms = 0;     // after this, the other copy is taken to wait for the held one
  uint64_t service_pause_ms = 0;  // the longest ServiceEnd::pause_ms without a fault
  JSON_FIELDS(RunRequest, trial, timeout_ms, other_copy_ms, service_pause_ms)
};

struct CommandEnd {
  std::string failure{};  // "exited with status 1"; empty: it succeeded
  std::string output{};   // the last lines
  bool timed_out = false;
  JSON_FIELDS(CommandEnd, failure, output, timed_out)
};

struct ServiceEnd {
  std::string failure{};  // completes "the service ..."; empty: it ran to the end
  std::string output{};   // the last lines, with a line for each restart
  uint64_t restarts = 0;
  uint64_t pause_ms = 0;  // the longest before a request, after the workload's end
  JSON_FIELDS(ServiceEnd, failure, output, restarts, pause_ms)
};

struct RunResult {
  std::string error{};  // why the run could not be made; further lines are a command's output
  Trace trace{};
  CommandEnd workload{};
  CommandEnd checker{};
  std::optional<ServiceEnd> service{};
  bool setup_left_processes = false;
  std::optional<std::string> last_mark{};
  uint64_t workload_ms = 0;
  // A runner that wants its runs compared gives the responses of kGetContents after the setup and
  // after the trial. It may add files and output.
  std::optional<Contents> before{};
  std::optional<Contents> after{};
  std::vector<uint64_t> failed_copies{};
  std::vector<std::string> differences{};  // set by Comparison; with any, the run has failed
  JSON_FIELDS(RunResult, error, trace, workload, checker, service, setup_left_processes, last_mark,
              workload_ms, before, after, failed_copies)
};

}  // namespace strata::fault_test
