// The worker process of a crash test, and the user's commands that it runs.
//
// Thread rule: the main thread.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::crash_test {

// Runs `work` in a child process and returns its exit status. SIGINT, SIGTERM, SIGHUP and SIGQUIT,
// and the death of this process, make check_interrupt() fail there. No thread may have been
// started.
[[nodiscard]] Result<int> run_in_worker(const std::function<int()>& work);
// kClosed once the worker is asked to end.
[[nodiscard]] Status check_interrupt();

struct UserCommand {
  std::string text;                      // for sh -c
  std::vector<std::string> environment;  // NAME=VALUE
  std::string output_file;
  std::chrono::milliseconds timeout{};
  // Polled while the command runs, and at once when `wake` is readable. An error ends the command.
  std::function<Status()> watch;
  int wake = -1;
};

struct CommandResult {
  std::string failure;  // "exited with status 1"; empty: it succeeded
  std::string output;   // the last lines
};

// In the worker only. When the command has ended, every process that it has left is killed.
[[nodiscard]] Result<CommandResult> run_user_command(const UserCommand& command);

}  // namespace strata::crash_test
