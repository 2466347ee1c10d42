// The fork, signal forwarding and reaping loop of PID 1.
#include "strata/init/pid1.h"

#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>

namespace strata::app {
namespace {

constexpr std::array<int, 6> kForwardedSignals = {SIGTERM, SIGINT,  SIGHUP,
                                                  SIGQUIT, SIGUSR1, SIGUSR2};
constexpr int kSignalStatus = 128;  // of a process that a signal ended, as shells count

// The child's exit status once it has ended.
std::optional<int> reap(pid_t child) {
  std::optional<int> ended;
  int status = 0;
  for (pid_t one = waitpid(-1, &status, WNOHANG); one > 0; one = waitpid(-1, &status, WNOHANG)) {
    if (one != child) continue;
    ended = WIFSIGNALED(status) ? kSignalStatus + WTERMSIG(status) : WEXITSTATUS(status);
  }
  return ended;
}

}  // namespace

std::optional<int> run_as_pid1() {
  if (getpid() != 1) return std::nullopt;
  sigset_t set;
  sigemptyset(&set);
  for (const int signal : kForwardedSignals) sigaddset(&set, signal);
  sigaddset(&set, SIGCHLD);
  sigset_t before;
  sigprocmask(SIG_BLOCK, &set, &before);
  const pid_t child = fork();
  if (child <= 0) {  // the child; or no child could be made, and this process serves itself
    sigprocmask(SIG_SETMASK, &before, nullptr);
    return std::nullopt;
  }
  for (;;) {
    const int signal = sigwaitinfo(&set, nullptr);
    if (signal == SIGCHLD) {
      if (const std::optional<int> status = reap(child)) return status;
    } else if (signal > 0) {
      kill(child, signal);
    }
  }
}

}  // namespace strata::app
