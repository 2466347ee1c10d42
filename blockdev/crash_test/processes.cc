// Forks the crash test's worker, handles signals, and runs user commands with a timeout.
#include "blockdev/crash_test/processes.h"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "blockdev/export/host/command.h"
#include "common/base/deadline.h"
#include "common/base/parse.h"

namespace strata::crash_test {
namespace {

constexpr int kCommandPollMs = 5;
constexpr std::streamoff kOutputTailBytes = 4096;

std::atomic<bool> stop_requested = false;
std::atomic<pid_t> worker_process = 0;  // 0 in the worker itself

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

// Finds the children in /proc/PID/stat: "PID (NAME) STATE PARENT ...".
void kill_own_children() {
  std::error_code error;
  std::filesystem::directory_iterator at("/proc", error);
  for (const std::filesystem::directory_iterator end; !error && at != end; at.increment(error)) {
    const std::optional<uint64_t> process = parse_u64(at->path().filename().string());
    if (!process) continue;
    std::string text;
    std::getline(std::ifstream(at->path() / "stat"), text, '\0');
    std::istringstream fields(text.substr(std::min(text.rfind(')') + 1, text.size())));
    std::string state;
    pid_t parent = 0;
    fields >> state >> parent;
    if (parent == getpid()) kill(static_cast<pid_t>(*process), SIGKILL);
  }
}

// The worker adopts orphans, so each round reaches the next generation, daemons too.
void end_descendants() {
  const Deadline deadline = Deadline::after(host::kCommandTimeout);
  while (!deadline.passed(std::chrono::steady_clock::now())) {
    const pid_t ended = waitpid(-1, nullptr, WNOHANG);
    if (ended < 0) return;
    if (ended > 0) continue;
    kill_own_children();
    poll(nullptr, 0, kCommandPollMs);
  }
}

// Waits for the shell, and returns the text for CommandResult::failure.
Result<std::string> await_command(pid_t shell, const UserCommand& command) {
  const Deadline deadline = Deadline::after(command.timeout);
  while (!deadline.passed(std::chrono::steady_clock::now())) {
    TRY(check_interrupt());
    TRY(command.watch());
    int status = 0;
    // Reap adopted daemons too: a script that stops one waits for its process to disappear.
    const pid_t ended = waitpid(-1, &status, WNOHANG);
    if (ended == shell) {
      if (!WIFEXITED(status)) return fmt::format("was killed by signal {}", WTERMSIG(status));
      if (WEXITSTATUS(status) == 0) return std::string();
      return fmt::format("exited with status {}", WEXITSTATUS(status));
    }
    pollfd wake{command.wake, POLLIN, 0};
    if (ended <= 0) poll(&wake, 1, kCommandPollMs);
  }
  return fmt::format("did not end within {} (--timeout)",
                     format_duration(std::chrono::duration<double>(command.timeout).count()));
}

std::string tail_of_output(const std::string& path) {
  std::ifstream file(path, std::ios::ate);
  const std::streamoff skipped = std::max<std::streamoff>(0, file.tellg() - kOutputTailBytes);
  file.seekg(skipped);
  std::string text(kOutputTailBytes, '\0');
  file.read(text.data(), kOutputTailBytes);
  text.resize(static_cast<size_t>(file.gcount()));
  if (skipped > 0) text.replace(0, text.substr(0, 200).find('\n') + 1, "...\n");
  return text;
}

}  // namespace

Result<int> run_in_worker(const std::function<int()>& work) {
  for (const int signal : {SIGINT, SIGTERM, SIGQUIT}) handle_signal(signal, on_end_signal);
  struct sigaction hangup{};
  sigaction(SIGHUP, nullptr, &hangup);
  if (hangup.sa_handler != SIG_IGN) handle_signal(SIGHUP, on_end_signal);  // as nohup leaves it
  for (const int signal : {SIGPIPE, SIGXFSZ}) handle_signal(signal, [](int) {});
  handle_signal(SIGCHLD, SIG_DFL);
  const pid_t parent = getpid();
  const pid_t worker = fork();
  if (worker < 0) return errno_error(errno, "fork");
  if (worker == 0) {
    setsid();  // out of reach of a SIGKILL for the whole process group
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (getppid() != parent) stop_requested = true;
    _exit(work());
  }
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

Status check_interrupt() {
  if (stop_requested) return Error(Code::kClosed, "interrupted");
  return {};
}

Result<CommandResult> run_user_command(const UserCommand& command) {
  std::vector<std::string> words = {"env"};
  words.insert(words.end(), command.environment.begin(), command.environment.end());
  words.insert(words.end(), {"/bin/sh", "-c", command.text});
  (void)unlink(command.output_file.c_str());
  TRY_ASSIGN(const pid_t shell, host::start_child(words, command.output_file));
  const Result<std::string> failure = await_command(shell, command);
  end_descendants();
  TRY(failure);
  // A command that fails because its disk did is not to blame.
  TRY(command.watch());
  return CommandResult{.failure = *failure, .output = tail_of_output(command.output_file)};
}

}  // namespace strata::crash_test
