// Forks with a parent-death signal.
#include "strata/exec/dependent_process.h"

#include <sys/prctl.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

namespace strata::app {
namespace {

// Returns the action that the program inherited.
sighandler_t enable_child_signal() {
  static const sighandler_t inherited = std::signal(SIGCHLD, SIG_DFL);
  return inherited;
}

}  // namespace

Result<pid_t> fork_dependent() {
  enable_child_signal();
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child < 0) return errno_error(errno, "cannot start a process");
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) _exit(1);  // it ended before the prctl
  }
  return child;
}

void restore_child_signal() {
  (void)std::signal(SIGCHLD, enable_child_signal());
}

}  // namespace strata::app
