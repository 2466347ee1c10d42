// Runs external programs with fork and exec: captured output, timeouts and daemons.
#include "blockdev/export/host/command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>

#include "common/base/deadline.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/unique_fd.h"
#include "common/runtime/io/posix_file_system.h"
#include "common/runtime/io/space_ledger.h"

namespace strata::host {
namespace {

constexpr size_t kOutputMax = 1024UL * 1024;
constexpr size_t kErrorsMax = 4096;
constexpr int kPipeBytes = 256 * 1024;

std::string find_program(const std::string& name) {
  if (name.find('/') != std::string::npos) return ::access(name.c_str(), X_OK) == 0 ? name : "";
  const char* const variable = std::getenv("PATH");
  std::string folders = variable != nullptr ? variable : "";
  folders += ":/usr/sbin:/sbin:/usr/bin:/bin";
  for (const std::string_view folder : split(folders, ':')) {
    const std::string path = fmt::format("{}/{}", folder, name);
    if (path.front() == '/' && ::access(path.c_str(), X_OK) == 0) return path;
  }
  return "";
}

// Prepared before fork(), because the child must not allocate.
struct Launch {
  std::string program;
  std::vector<char*> argv;  // into the caller's arguments, which execv() does not change
};

Result<Launch> prepare_launch(const std::vector<std::string>& arguments) {
  Launch out{find_program(arguments.front()), {}};
  if (out.program.empty()) {
    return Error(Code::kNotFound, fmt::format("the program {} is not installed", arguments[0]));
  }
  for (const std::string& text : arguments) out.argv.push_back(const_cast<char*>(text.c_str()));
  out.argv.push_back(nullptr);
  return out;
}

// In the child: only async-signal-safe calls.
[[noreturn]] void become(const Launch& launch, int out, int err) {
  const int null = open("/dev/null", O_RDONLY);
  dup2(null, STDIN_FILENO);
  dup2(out, STDOUT_FILENO);
  dup2(err, STDERR_FILENO);
  syscall(SYS_close_range, 3, ~0U, 0);
  execv(launch.program.c_str(), launch.argv.data());
  _exit(127);
}

// Reads the available output; false at EOF.
bool take(int fd, std::string& into, size_t most, bool keep_end) {
  std::array<char, 4096> piece{};
  const ssize_t got = read(fd, piece.data(), piece.size());
  if (got < 0) return errno == EINTR || errno == EAGAIN;
  into.append(piece.data(), static_cast<size_t>(got));
  if (into.size() > most) keep_end ? into.erase(0, into.size() - most) : into.erase(most);
  return got > 0;
}

struct RunOptions {
  std::chrono::seconds timeout = kCommandTimeout;
  int output = -1;  // redirects standard output instead of capturing it
  // Polled while the program runs; an error ends the program.
  std::function<Status()> check_continue = {};
  std::function<Status(Bytes)> sink = {};  // gets standard output, which is then not captured
};

// Passes the available output on; false at EOF.
Result<bool> pass_on(int fd, MutableBytes buffer, const std::function<Status(Bytes)>& sink) {
  const ssize_t got = read(fd, buffer.data(), buffer.size());
  if (got < 0 && errno != EINTR) return errno_error(errno, "reading a program's output");
  if (got > 0) TRY(sink(buffer.first(static_cast<size_t>(got))));
  return got != 0;
}

Status status_of_copy(const std::string& program, const CommandOutput& done) {
  if (done.status == 0) return {};
  const std::string message = done.errors.substr(0, done.errors.find_last_not_of('\n') + 1);
  return Error(Code::kIo,
               fmt::format("{} failed with status {}: {}", program, done.status, message));
}

// In the child: arranges to die with the parent. That takes effect only now, and the parent may
// already have exited.
void end_with(pid_t parent, int signal = SIGKILL) {
  prctl(PR_SET_PDEATHSIG, signal);
  if (getppid() != parent) _exit(127);
}

Result<CommandOutput> run(const std::vector<std::string>& given, const RunOptions& options) {
  TRY_ASSIGN(const Launch launch, prepare_launch(given));
  int out[2];
  int err[2];
  if (pipe2(out, O_CLOEXEC) != 0) return errno_error(errno, "pipe");
  UniqueFd out_read(out[0]);
  UniqueFd out_write(out[1]);
  if (pipe2(err, O_CLOEXEC) != 0) return errno_error(errno, "pipe");
  UniqueFd err_read(err[0]);
  UniqueFd err_write(err[1]);
  const pid_t self = getpid();
  const pid_t pid = fork();
  if (pid < 0) return errno_error(errno, "fork");
  if (pid == 0) {
    end_with(self);
    become(launch, options.output < 0 ? out_write.get() : options.output, err_write.get());
  }
  out_write = UniqueFd();
  err_write = UniqueFd();
  CommandOutput result;
  const Deadline deadline = Deadline::after(options.timeout);
  const int poll_ms = options.check_continue ? 10 : 100;
  ByteVector piped(options.sink ? size_t{kPipeBytes} : 0);
  if (options.sink) (void)fcntl(out_read.get(), F_SETPIPE_SZ, kPipeBytes);
  bool out_open = true;
  bool err_open = true;
  while (out_open || err_open) {
    std::array<pollfd, 2> wait = {pollfd{out_open ? out_read.get() : -1, POLLIN, 0},
                                  pollfd{err_open ? err_read.get() : -1, POLLIN, 0}};
    poll(wait.data(), wait.size(), poll_ms);
    Status good = options.check_continue ? options.check_continue() : Status();
    if (wait[0].revents != 0) {
      const Result<bool> more =
          options.sink ? pass_on(out_read.get(), piped, options.sink)
                       : Result<bool>(take(out_read.get(), result.output, kOutputMax, false));
      if (!more.ok()) good = more.error();
      out_open = more.ok() && *more;
    }
    if (wait[1].revents != 0) err_open = take(err_read.get(), result.errors, kErrorsMax, true);
    if (good.ok() && !deadline.passed(std::chrono::steady_clock::now())) continue;
    kill(pid, SIGKILL);
    waitpid(pid, nullptr, 0);
    if (!good.ok()) return good.error();
    return Error(Code::kTimeout, fmt::format("{} did not end within {} s and was killed",
                                             given.front(), options.timeout.count()));
  }
  int status = 0;
  if (waitpid(pid, &status, 0) != pid) return errno_error(errno, "waitpid");
  result.status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  return result;
}

}  // namespace

Status check_reserve(const std::string& folder) {
  io::PosixFileSystem files;
  TRY_ASSIGN(const io::Space space, files.space(folder));
  const uint64_t reserve = std::min(io::kReserveBytes, space.capacity_bytes / io::kReserveDivisor);
  if (space.available_bytes > reserve) return {};
  return Error(Code::kNoSpace,
               fmt::format("no space is left on the filesystem of {} but the {} that "
                           "the server keeps for itself",
                           folder, format_size(reserve)));
}

std::string program_path(const std::string& name) {
  return find_program(name);
}

bool has_program(const std::string& name) {
  return !find_program(name).empty();
}

Result<CommandOutput> run_command(const std::vector<std::string>& arguments,
                                  std::chrono::seconds timeout) {
  return run(arguments, {.timeout = timeout});
}

Status run_copy(const std::vector<std::string>& arguments, const std::string& folder, int output) {
  TRY_ASSIGN(const CommandOutput done,
             run(arguments, {.timeout = kCopyTime, .output = output, .check_continue = [&folder] {
                               return check_reserve(folder);
                             }}));
  return status_of_copy(arguments.front(), done);
}

Status run_piped(const std::vector<std::string>& arguments,
                 const std::function<Status(Bytes)>& sink) {
  TRY_ASSIGN(const CommandOutput done, run(arguments, {.timeout = kCopyTime, .sink = sink}));
  return status_of_copy(arguments.front(), done);
}

Result<std::string> run_or_fail(const std::vector<std::string>& arguments,
                                std::chrono::seconds timeout) {
  TRY_ASSIGN(CommandOutput done, run_command(arguments, timeout));
  if (done.status == 0)
    return std::string(trim(done.output.substr(0, done.output.find_last_not_of('\n') + 1)));
  std::string message = done.errors.empty() ? done.output : done.errors;
  while (message.ends_with('\n')) message.pop_back();
  // A message is one line.
  return Error(Code::kIo, fmt::format("{} failed with status {}: {}", arguments.front(),
                                      done.status, fmt::join(split(message, '\n'), "; ")))
      .with(kProgramOutput, message);
}

Result<pid_t> start_child(const std::vector<std::string>& given, const std::string& log) {
  TRY_ASSIGN(const Launch launch, prepare_launch(given));
  const UniqueFd output(open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!output.valid()) return errno_error(errno, "open " + log);
  const pid_t self = getpid();
  const pid_t pid = fork();
  if (pid < 0) return errno_error(errno, "fork");
  if (pid == 0) {
    setsid();
    end_with(self, SIGTERM);
    become(launch, output.get(), output.get());
  }
  return pid;
}

Result<pid_t> start_daemon(const std::vector<std::string>& given, const std::string& log) {
  TRY_ASSIGN(const Launch launch, prepare_launch(given));
  const UniqueFd output(open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!output.valid()) return errno_error(errno, "open " + log);
  int ids[2];
  if (pipe2(ids, O_CLOEXEC) != 0) return errno_error(errno, "pipe");
  const UniqueFd id_read(ids[0]);
  UniqueFd id_write(ids[1]);
  // Fork twice, so that the daemon is init's child and leaves no zombie behind.
  const pid_t middle = fork();
  if (middle < 0) return errno_error(errno, "fork");
  if (middle == 0) {
    setsid();
    // The daemon must not keep a mount busy, and is known by its log from its first moment.
    if (chdir("/") != 0 || dup2(output.get(), STDERR_FILENO) < 0) _exit(1);
    const pid_t daemon = fork();
    if (daemon == 0) become(launch, output.get(), output.get());
    const bool sent = write(ids[1], &daemon, sizeof daemon) == sizeof daemon;
    _exit(sent && daemon > 0 ? 0 : 1);
  }
  id_write = UniqueFd();
  int status = 0;
  waitpid(middle, &status, 0);
  pid_t daemon = -1;
  if (read(id_read.get(), &daemon, sizeof daemon) != sizeof daemon || daemon <= 0) {
    return Error(Code::kIo, "cannot start " + given.front());
  }
  return daemon;
}

}  // namespace strata::host
