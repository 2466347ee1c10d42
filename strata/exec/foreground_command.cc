// Starts the command, forwards signals to it, and reproduces its end.
#include "strata/exec/foreground_command.h"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "strata/base/terminal.h"
#include "strata/exec/dependent_process.h"
#include "strata/exec/group_signals.h"

namespace strata::app {
namespace {

// As shells count.
constexpr int kExitCannotRun = 126;
constexpr int kExitNotFound = 127;
constexpr int kExitSignalBase = 128;

// Blocks the signals to forward, SIGCHLD and SIGPIPE. Those that nobody took are dropped.
class BlockedSignals {
 public:
  BlockedSignals() {
    sigemptyset(&blocked_);
    for (const int signal : {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2, SIGALRM, SIGABRT,
                             SIGWINCH, SIGCHLD, SIGPIPE}) {
      sigaddset(&blocked_, signal);
    }
    sigprocmask(SIG_BLOCK, &blocked_, &before_);
  }
  ~BlockedSignals() {
    const timespec no_wait{};
    while (sigtimedwait(&blocked_, nullptr, &no_wait) > 0) {
    }
    restore();
  }
  BlockedSignals(const BlockedSignals&) = delete;
  BlockedSignals& operator=(const BlockedSignals&) = delete;

  void restore() const { sigprocmask(SIG_SETMASK, &before_, nullptr); }

  [[nodiscard]] siginfo_t next() const {
    siginfo_t info{};
    while (sigwaitinfo(&blocked_, &info) < 0) {
    }  // interrupted by Ctrl-Z
    return info;
  }

 private:
  sigset_t blocked_{};
  sigset_t before_{};
};

[[noreturn]] void become_command(ForegroundCommand command) {
  change_environment(command.environment);
  std::vector<char*> argv;
  argv.reserve(command.words.size() + 1);
  for (std::string& word : command.words) argv.push_back(word.data());
  argv.push_back(nullptr);
  execvp(argv.front(), argv.data());
  const int failure = errno;
  print_error(fmt::format("cannot run '{}': {}", command.words.front(), std::strerror(failure)));
  _exit(failure == ENOENT ? kExitNotFound : kExitCannotRun);
}

// Reaps every child, since the first process of a container inherits all orphans.
std::optional<int> reap_children(pid_t own, const ForegroundCommand& command) {
  std::optional<int> ended;
  int status = 0;
  for (pid_t child = 0; (child = waitpid(-1, &status, WNOHANG)) > 0;) {
    if (child == own) {
      ended = status;
    } else {
      command.child_ended(child, status);
    }
  }
  return ended;
}

}  // namespace

Result<int> run_in_foreground(const ForegroundCommand& command) {
  const BlockedSignals signals;
  GroupSignals group;
  TRY_ASSIGN(const pid_t child, fork_dependent());
  if (child == 0) {
    restore_child_signal();
    signals.restore();
    become_command(command);
  }
  while (true) {
    const siginfo_t received = signals.next();
    if (received.si_signo == SIGPIPE) continue;  // from a message of ours
    if (received.si_signo == SIGCHLD) {
      if (const std::optional<int> status = reap_children(child, command)) return *status;
    } else if (!group.went_to_group(received) || getpgid(child) != getpgrp()) {
      kill(child, received.si_signo);
    }
  }
}

ExitCode exit_like(int status) {
  if (!WIFSIGNALED(status)) return static_cast<ExitCode>(WEXITSTATUS(status));
  const int signal = WTERMSIG(status);
  prctl(PR_SET_DUMPABLE, 0);  // our core file would replace the command's
  (void)std::signal(signal, SIG_DFL);
  (void)std::raise(signal);
  // The signal is blocked, or this is a container's first process.
  return static_cast<ExitCode>(kExitSignalBase + signal);
}

}  // namespace strata::app
