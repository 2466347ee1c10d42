// Starts a script in a session of its own, waits for it, and ends it on request.
#include "strata/init/script_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <thread>
#include <vector>

#include "common/base/deadline.h"

namespace strata::app {
namespace {

constexpr const char* kShell = "/bin/sh";
constexpr std::chrono::milliseconds kPollTime{5};
constexpr std::chrono::seconds kGraceTime{2};  // between SIGTERM and SIGKILL

// The shell searches the PATH, runs a file without "#!", and explains a failure to start.
const char* shell_command(const std::string& path) {
  if (path.ends_with(".py")) return R"(exec python3 "$0")";
  return ::access(path.c_str(), X_OK) == 0 ? R"(exec "$0")" : R"(exec bash "$0")";
}

// In the child, so only async-signal-safe calls. Undoes the server's own process settings.
void prepare_script_process(pid_t server) {
  setsid();
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != server) _exit(127);
  umask(022);
  (void)std::signal(SIGPIPE, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  pthread_sigmask(SIG_SETMASK, &none, nullptr);
  const int null = open("/dev/null", O_RDONLY);
  if (null >= 0) dup2(null, STDIN_FILENO);
  syscall(SYS_close_range, 3, ~0U, 0);
}

Result<pid_t> start_script(const std::string& path, const ScriptEnvironment& environment) {
  if (::access(kShell, X_OK) != 0) return errno_error(errno, kShell);
  std::vector<std::string> entries;
  entries.reserve(environment.size());  // so that the pointers stay valid
  std::vector<char*> pointers;
  pointers.reserve(environment.size() + 1);
  for (const auto& [name, value] : environment) {
    pointers.push_back(entries.emplace_back(fmt::format("{}={}", name, value)).data());
  }
  pointers.push_back(nullptr);
  const char* const command = shell_command(path);
  const pid_t server = getpid();
  const pid_t pid = fork();
  if (pid < 0) return errno_error(errno, "fork");
  if (pid > 0) return pid;
  prepare_script_process(server);
  execle(kShell, "sh", "-c", command, path.c_str(), nullptr, pointers.data());
  _exit(127);
}

// Returns whether the process has ended. It is not reaped, so its id still names its group.
bool wait_for_exit(pid_t pid, const std::function<bool()>& give_up) {
  while (true) {
    siginfo_t info{};
    const int failed = waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOHANG | WNOWAIT);
    if (failed != 0 || info.si_pid != 0) return true;
    if (give_up()) return false;
    std::this_thread::sleep_for(kPollTime);
  }
}

void end_process_group(pid_t pid) {
  if (kill(-pid, SIGTERM) != 0) kill(pid, SIGKILL);  // it has not made its group yet
  wait_for_exit(pid, [end = Deadline::after(kGraceTime)] {
    return end.passed(std::chrono::steady_clock::now());
  });
  kill(-pid, SIGKILL);
}

}  // namespace

Status run_script(const std::string& path, const ScriptEnvironment& environment,
                  const std::function<bool()>& cancelled) {
  TRY_ASSIGN(const pid_t pid, start_script(path, environment));
  const bool finished = wait_for_exit(pid, cancelled);
  if (!finished) end_process_group(pid);
  int status = 0;
  if (waitpid(pid, &status, 0) != pid) return errno_error(errno, "waitpid");
  if (!finished) return Error(Code::kClosed, "ended, because the server stops");
  if (WIFSIGNALED(status)) return Error(Code::kIo, fmt::format("signal {}", WTERMSIG(status)));
  if (WEXITSTATUS(status) == 0) return {};
  return Error(Code::kIo, fmt::format("exit status {}", WEXITSTATUS(status)));
}

}  // namespace strata::app
