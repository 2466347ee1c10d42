// Forks workers, passes signals on to them, and ends their descendants.
#include "common/runtime/harness/worker.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <set>

#include "common/base/deadline.h"
#include "common/runtime/harness/processes.h"

namespace strata::harness {
namespace {

constexpr std::chrono::seconds kKillTimeout{60};

std::atomic<bool> stop_requested = false;
std::atomic<pid_t> worker_process = 0;  // 0 in the worker itself
std::set<pid_t> spared_children;

void on_end_signal(int /*signal*/) {
  const int saved = errno;
  stop_requested = true;
  if (worker_process > 0) kill(worker_process, SIGTERM);
  errno = saved;
}

// A handler, because SIG_IGN and blocked signals would be passed on to the user's commands.
void handle_signal(int signal, void (*handler)(int)) {
  struct sigaction action{};
  action.sa_handler = handler;
  action.sa_flags = SA_RESTART;
  sigaction(signal, &action, nullptr);
}

// False if only spared ones are left.
bool kill_own_children() {
  std::vector<pid_t> children = children_of(getpid());
  std::erase_if(children, [](pid_t child) { return spared_children.contains(child); });
  for (const pid_t child : children) kill(child, SIGKILL);
  return !children.empty() || spared_children.empty();
}

}  // namespace

Result<pid_t> start_worker(const std::function<int()>& work) {
  const pid_t parent = getpid();
  const pid_t worker = fork();
  if (worker < 0) return errno_error(errno, "fork");
  if (worker > 0) return worker;
  spared_children.clear();
  setsid();  // out of reach of a SIGKILL for the whole process group
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (getppid() != parent) stop_requested = true;
  _exit(work());
}

Result<int> run_in_worker(const std::function<int()>& work) {
  for (const int signal : {SIGINT, SIGTERM, SIGQUIT}) handle_signal(signal, on_end_signal);
  struct sigaction hangup{};
  sigaction(SIGHUP, nullptr, &hangup);
  if (hangup.sa_handler != SIG_IGN) handle_signal(SIGHUP, on_end_signal);  // as nohup leaves it
  for (const int signal : {SIGPIPE, SIGXFSZ}) handle_signal(signal, [](int) {});
  handle_signal(SIGCHLD, SIG_DFL);
  TRY_ASSIGN(const pid_t worker, start_worker(work));
  worker_process = worker;
  if (stop_requested) kill(worker, SIGTERM);
  int status = 0;
  const pid_t ended = waitpid(worker, &status, 0);
  worker_process = 0;
  if (ended != worker) return errno_error(errno, "waitpid");
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  return Error(Code::kInternal,
               fmt::format("the worker process was killed by signal {}", WTERMSIG(status)));
}

void adopt_orphans() {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  for (const pid_t child : children_of(getpid())) set_spared(child, true);
}

Status check_interrupt() {
  if (stop_requested) return Error(Code::kClosed, "interrupted");
  return {};
}

void set_spared(pid_t child, bool spared) {
  if (spared) {
    spared_children.insert(child);
  } else {
    spared_children.erase(child);
  }
}

std::vector<pid_t> unspared_descendants() {
  return descendants_of(getpid(), spared_children);
}

// A worker adopts orphans, so each round reaches the next generation.
void end_descendants() {
  const Deadline deadline = Deadline::after(kKillTimeout);
  while (!deadline.passed(std::chrono::steady_clock::now())) {
    const pid_t ended = waitpid(-1, nullptr, WNOHANG);
    if (ended < 0) return;
    if (ended > 0) continue;
    if (!kill_own_children()) return;
    poll(nullptr, 0, 1);
  }
}

}  // namespace strata::harness
