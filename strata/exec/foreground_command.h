// Runs a command as if the user had started it instead of this program.
//
// Thread rule: the process has one thread.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

#include "strata/base/client_environment.h"
#include "strata/base/exit_codes.h"

namespace strata::app {

struct ForegroundCommand {
  std::vector<std::string> words;  // not empty; the first is looked up in PATH
  EnvironmentChanges environment;
  // Gets each other child that ends meanwhile, with its wait status.
  std::function<void(pid_t, int)> child_ended;
};

// Returns the command's wait status; as in a shell, it exits with 127 if it is not found and with
// 126 if it cannot be run. It inherits descriptors, process group, umask, limits and signal state,
// gets the signals that are sent to this process, and is killed if this process is.
[[nodiscard]] Result<int> run_in_foreground(const ForegroundCommand& command);

// The exit status in a wait status. If that names a signal, this process dies of the same one,
// without running destructors: a shell leaves a loop after Ctrl-C only then.
[[nodiscard]] ExitCode exit_like(int status);

}  // namespace strata::app
