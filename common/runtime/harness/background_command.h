// BackgroundCommand: a user's command that runs while others begin and end. It has a worker of its
// own, so it is killed whole, with its daemons, and apart from the others.
//
// Thread rule: the main thread of a worker (worker.h).
#pragma once

#include <memory>
#include <optional>

#include "common/runtime/harness/user_command.h"

namespace strata::harness {

class BackgroundCommand {
 public:
  // The command's timeout and watch are not used.
  [[nodiscard]] static Result<std::unique_ptr<BackgroundCommand>> start(UserCommand command);
  // Sends SIGKILL to all its processes, and waits until they are gone.
  ~BackgroundCommand();
  BackgroundCommand(const BackgroundCommand&) = delete;
  BackgroundCommand& operator=(const BackgroundCommand&) = delete;

  // Empty while it runs. A shell that exits with 0 runs on in the processes that it has left.
  [[nodiscard]] const std::optional<CommandResult>& result();
  // The last lines so far.
  [[nodiscard]] std::string output() const;
  // The ancestor of all its processes.
  [[nodiscard]] pid_t worker() const noexcept { return worker_; }

 private:
  BackgroundCommand(UserCommand command, pid_t worker, UniqueFd status);

  const UserCommand command_;
  const pid_t worker_;
  const UniqueFd status_;  // a pipe, to which the worker writes the shell's wait status
  std::optional<CommandResult> result_;
};

}  // namespace strata::harness
