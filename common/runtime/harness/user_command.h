// Runs a user's shell commands with a timeout, and keeps the end of their output.
//
// Thread rule: the main thread of a worker (worker.h).
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/base/deadline.h"
#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::harness {

struct UserCommand {
  std::string text;                      // for sh -c
  std::vector<std::string> environment;  // NAME=VALUE; of two with one name, the later counts
  std::string output_file;
  std::chrono::milliseconds timeout{};
  // Polled while the command runs, and at once when `wake` is readable. An error ends the command.
  std::function<Status()> watch = [] { return Status(); };
  int wake = -1;
  // A CommandGroup asks this whenever the time is up. It returns the timeout that holds now.
  std::function<Result<std::chrono::milliseconds>()> revise_timeout{};
};

struct CommandResult {
  std::string failure;  // "exited with status 1"; empty: it succeeded
  std::string output;   // the last lines
  int status = 0;       // as a shell gives it: 128 + N after signal N
  bool timed_out = false;
  bool left_processes = false;  // for run_user_command(): the worker still had children then
};

// Commands that run side by side. The destructor kills every process that they have left.
class CommandGroup {
 public:
  CommandGroup() = default;
  ~CommandGroup();
  CommandGroup(const CommandGroup&) = delete;
  CommandGroup& operator=(const CommandGroup&) = delete;

  // Commands are numbered from 0, in the order of their start.
  [[nodiscard]] Status start(UserCommand command);
  // Waits until a command ends, or for a few milliseconds. Fails on an interrupt, or if a `watch`
  // does.
  [[nodiscard]] Status wait_briefly();
  // Sends SIGKILL to all commands and their descendants.
  void kill_all();
  // Empty while the command runs.
  [[nodiscard]] const std::optional<CommandResult>& result(size_t number) const {
    return shells_.at(number).result;
  }

 private:
  struct Shell {
    UserCommand command;
    pid_t process = -1;
    UniqueFd exited;  // a pidfd, where the kernel has them
    Deadline deadline;
    std::optional<CommandResult> result;
  };

  [[nodiscard]] static Result<bool> is_overdue(Shell& shell);

  std::vector<Shell> shells_;
};

// When the command has ended, every process that it has left is killed.
[[nodiscard]] Result<CommandResult> run_user_command(const UserCommand& command);

// For a caller that waits for the shell itself. `in_child` runs between fork and exec, so it may
// make only async-signal-safe calls.
[[nodiscard]] Result<pid_t> start_shell(UserCommand& command,
                                        const std::function<void()>& in_child = {});
[[nodiscard]] CommandResult result_of_exit(const UserCommand& command, int wait_status);
[[nodiscard]] CommandResult result_of_timeout(const UserCommand& command);

}  // namespace strata::harness
