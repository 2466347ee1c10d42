// The child that observes the process group's signals, and the question to it.
#include "strata/exec/group_signals.h"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <array>

#include "strata/exec/dependent_process.h"

namespace strata::app {
namespace {

// Somebody may have stopped the observer.
constexpr timeval kObserverTimeout{.tv_sec = 2, .tv_usec = 0};

[[noreturn]] void observe_group_signals(int socket) {
  prctl(PR_SET_NAME, "group-signals");  // a kill by the program's name is not one to the group
  siginfo_t asked{};
  while (recv(socket, &asked, sizeof asked, 0) > 0) {
    sigset_t one;
    sigemptyset(&one);
    sigaddset(&one, asked.si_signo);
    siginfo_t pending{};
    const timespec no_wait{};
    const bool same = sigtimedwait(&one, &pending, &no_wait) > 0 && pending.si_pid == asked.si_pid;
    send(socket, &same, sizeof same, MSG_NOSIGNAL);
  }
  _exit(0);
}

}  // namespace

GroupSignals::GroupSignals() {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) return;
  socket_.reset(ends[0]);
  const UniqueFd other_end(ends[1]);
  setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &kObserverTimeout, sizeof kObserverTimeout);
  if (const Result<pid_t> child = fork_dependent(); child.ok()) observer_ = *child;
  if (observer_ == 0) observe_group_signals(other_end.get());
}

GroupSignals::~GroupSignals() {
  if (observer_ < 0 || waitpid(observer_, nullptr, WNOHANG) != 0) return;
  kill(observer_, SIGKILL);
  waitpid(observer_, nullptr, 0);
}

bool GroupSignals::went_to_group(const siginfo_t& received) {
  bool same = false;
  if (send(socket_.get(), &received, sizeof received, MSG_NOSIGNAL) > 0 &&
      recv(socket_.get(), &same, sizeof same, 0) > 0) {
    return same;
  }
  socket_.reset();  // a late reply must not be taken for the next one
  return received.si_code == SI_KERNEL;
}

}  // namespace strata::app
