// Starts shells in sessions of their own, and collects how they end.
#include "common/runtime/harness/user_command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <map>

#include "common/base/parse.h"
#include "common/runtime/harness/worker.h"

namespace strata::harness {
namespace {

constexpr int kCommandPollMs = 5;
constexpr std::streamoff kOutputTailBytes = 4096;
constexpr int kKilledStatus = W_EXITCODE(0, SIGKILL);

// For execve(). It points into `added` and this process's environment.
std::vector<char*> environment_with(std::vector<std::string>& added) {
  std::map<std::string_view, char*> by_name;
  const auto set = [&by_name](char* entry) {
    const std::string_view text = entry;
    by_name[text.substr(0, text.find('='))] = entry;
  };
  for (char* const* entry = environ; *entry != nullptr; ++entry) set(*entry);
  for (std::string& entry : added) set(entry.data());
  std::vector<char*> entries;
  entries.reserve(by_name.size() + 1);
  for (const auto& [name, entry] : by_name) entries.push_back(entry);
  entries.push_back(nullptr);
  return entries;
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

Result<pid_t> start_shell(UserCommand& command, const std::function<void()>& in_child) {
  const char* const path = command.output_file.c_str();
  (void)unlink(path);
  const UniqueFd input(open("/dev/null", O_RDONLY));
  const UniqueFd output(open(path, O_WRONLY | O_CREAT | O_APPEND, 0600));
  if (!output.valid()) return errno_error(errno, "open " + command.output_file);
  const std::vector<char*> environment = environment_with(command.environment);
  const pid_t parent = getpid();
  const pid_t shell = fork();
  if (shell < 0) return errno_error(errno, "fork");
  if (shell > 0) return shell;
  // The parent may have threads: only async-signal-safe calls follow.
  setsid();
  prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (getppid() != parent) _exit(127);
  if (in_child) in_child();
  dup2(input.get(), STDIN_FILENO);
  dup2(output.get(), STDOUT_FILENO);
  dup2(output.get(), STDERR_FILENO);
  syscall(SYS_close_range, 3, ~0U, 0);
  execle("/bin/sh", "/bin/sh", "-c", command.text.c_str(), nullptr, environment.data());
  _exit(127);
}

CommandResult result_of_exit(const UserCommand& command, int wait_status) {
  CommandResult result;
  result.output = tail_of_output(command.output_file);
  if (!WIFEXITED(wait_status)) {
    result.status = 128 + WTERMSIG(wait_status);
    result.failure = fmt::format("was killed by signal {}", WTERMSIG(wait_status));
  } else if (WEXITSTATUS(wait_status) != 0) {
    result.status = WEXITSTATUS(wait_status);
    result.failure = fmt::format("exited with status {}", result.status);
  }
  return result;
}

CommandResult result_of_timeout(const UserCommand& command) {
  const double seconds = std::chrono::duration<double>(command.timeout).count();
  return {fmt::format("did not end within {} (--timeout)", format_duration(seconds)),
          tail_of_output(command.output_file), 128 + SIGKILL, true};
}

CommandGroup::~CommandGroup() {
  kill_all();
}

Status CommandGroup::start(UserCommand command) {
  TRY_ASSIGN(const pid_t process, start_shell(command));
  const Deadline deadline = Deadline::after(command.timeout);
  UniqueFd exited(static_cast<int>(syscall(SYS_pidfd_open, process, 0)));
  shells_.push_back({std::move(command), process, std::move(exited), deadline, std::nullopt});
  return {};
}

Result<bool> CommandGroup::is_overdue(Shell& shell) {
  const SteadyTime now = std::chrono::steady_clock::now();
  if (shell.result || !shell.deadline.passed(now)) return false;
  if (!shell.command.revise_timeout) return true;
  TRY_ASSIGN(const std::chrono::milliseconds timeout, shell.command.revise_timeout());
  shell.deadline = Deadline::at(shell.deadline.when() + timeout - shell.command.timeout);
  shell.command.timeout = timeout;
  return shell.deadline.passed(now);
}

Status CommandGroup::wait_briefly() {
  TRY(check_interrupt());
  std::vector<pollfd> awaited;
  for (const Shell& shell : shells_) {
    if (shell.result) continue;
    TRY(shell.command.watch());
    awaited.push_back({shell.exited.get(), POLLIN, 0});
    awaited.push_back({shell.command.wake, POLLIN, 0});
  }
  poll(awaited.data(), awaited.size(), kCommandPollMs);
  // Reap adopted daemons too: a script that stops one waits for its process to disappear.
  int status = 0;
  for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
    for (Shell& shell : shells_) {
      if (!shell.result && shell.process == ended) {
        shell.result = result_of_exit(shell.command, status);
      }
    }
  }
  for (Shell& shell : shells_) {
    TRY_ASSIGN(const bool overdue, is_overdue(shell));
    if (!overdue) continue;
    kill(-shell.process, SIGKILL);
    shell.result = result_of_timeout(shell.command);
  }
  return {};
}

void CommandGroup::kill_all() {
  for (Shell& shell : shells_) {
    if (shell.result) continue;
    kill(-shell.process, SIGKILL);  // the whole group at once, so that none sees another die
    shell.result = result_of_exit(shell.command, kKilledStatus);
  }
  end_descendants();
}

Result<CommandResult> run_user_command(const UserCommand& command) {
  CommandGroup group;
  TRY(group.start(command));
  const std::optional<CommandResult>& result = group.result(0);
  while (!result) TRY(group.wait_briefly());
  CommandResult end = *result;
  end.left_processes = waitpid(-1, nullptr, WNOHANG) == 0;
  group.kill_all();
  // A command that fails because its disk did is not to blame.
  TRY(command.watch());
  return end;
}

}  // namespace strata::harness
