// Runs a shell below a worker, which reports its end and kills what it leaves.
#include "common/runtime/harness/background_command.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "common/runtime/harness/processes.h"
#include "common/runtime/harness/worker.h"

namespace strata::harness {
namespace {

constexpr int kBackgroundPollMs = 5;
constexpr int kNotStartedStatus = W_EXITCODE(127, 0);

// Returns the shell's wait status, once it has failed or no process is left.
int await_background_shell(pid_t shell) {
  int shell_status = 0;
  while (shell_status == 0 && check_interrupt().ok()) {
    int status = 0;
    const pid_t ended = waitpid(-1, &status, WNOHANG);
    if (ended < 0) break;
    if (ended == shell) shell_status = status;
    if (ended == 0) poll(nullptr, 0, kBackgroundPollMs);
  }
  return shell_status;
}

int keep_background_command(UserCommand& command, int status_pipe) {
  const Result<pid_t> shell = start_shell(command);
  const int status = shell.ok() ? await_background_shell(*shell) : kNotStartedStatus;
  const std::vector<pid_t> left = descendants_of(getpid());
  // All stop first, so that none sees another die.
  for (const int signal : {SIGSTOP, SIGKILL}) {
    for (const pid_t process : left) kill(process, signal);
  }
  end_descendants();
  if (write(status_pipe, &status, sizeof(status)) < 0) return 1;
  // The owner will signal this process id, so it must stay taken.
  while (check_interrupt().ok()) poll(nullptr, 0, kBackgroundPollMs);
  return 0;
}

}  // namespace

Result<std::unique_ptr<BackgroundCommand>> BackgroundCommand::start(UserCommand command) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0) return errno_error(errno, "pipe");
  UniqueFd reading(ends[0]);
  const UniqueFd writing(ends[1]);
  TRY_ASSIGN(const pid_t process,
             start_worker([&] { return keep_background_command(command, writing.get()); }));
  return std::unique_ptr<BackgroundCommand>(
      new BackgroundCommand(std::move(command), process, std::move(reading)));
}

BackgroundCommand::BackgroundCommand(UserCommand command, pid_t worker, UniqueFd status)
    : command_(std::move(command)), worker_(worker), status_(std::move(status)) {
  set_spared(worker_, true);
}

BackgroundCommand::~BackgroundCommand() {
  if (waitpid(worker_, nullptr, WNOHANG) == 0) {
    kill(worker_, SIGTERM);
    waitpid(worker_, nullptr, 0);
  }
  set_spared(worker_, false);
}

const std::optional<CommandResult>& BackgroundCommand::result() {
  int status = W_EXITCODE(0, SIGKILL);  // if the worker has died without a word
  if (!result_ && read(status_.get(), &status, sizeof(status)) >= 0) {
    result_ = result_of_exit(command_, status);
  }
  return result_;
}

std::string BackgroundCommand::output() const {
  return result_of_exit(command_, 0).output;
}

}  // namespace strata::harness
