// The ptrace loop: attaches to the shell, handles each kind of stop, and lets calls take turns.
#include "blockdev/crash_test/trace/tracer.h"

#include <elf.h>
#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <fstream>
#include <map>
#include <set>

#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

constexpr std::chrono::milliseconds kTracerTick{5};
// A call that takes longer may be waiting for another traced process, such as a FUSE server.
constexpr std::chrono::seconds kTurnTimeout{5};
constexpr std::chrono::seconds kTracedKillTimeout{60};
constexpr int kCallExitSignal = SIGTRAP | 0x80;
constexpr uint64_t kTraceOptions = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                                   PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                                   PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL;

// PTRACE_GET_SYSCALL_INFO and its result, which older C libraries lack.
constexpr int kGetCallInfo = 0x420e;
struct StopInfo {
  enum Stop : uint8_t { kExit = 2, kSeccomp = 3 };
  uint8_t stop;
  uint32_t architecture;
  uint64_t instruction, stack;
  int64_t number_or_result;
  std::array<uint64_t, 6> arguments;
};

// The callers of most requests ignore a failure: the thread was killed, and waitpid will say so.
bool trace_request(int request, pid_t thread, uint64_t data = 0) {
  return syscall(SYS_ptrace, long{request}, long{thread}, 0L, data) >= 0;
}

bool trace_transfer(int request, pid_t thread, uint64_t what, void* data) {
  return syscall(SYS_ptrace, long{request}, long{thread}, what, data) >= 0;
}

// The kernel skips a call whose number is -1.
void skip_call([[maybe_unused]] pid_t thread, [[maybe_unused]] int64_t result) {
#if defined(__x86_64__) || defined(__aarch64__)
  user_regs_struct registers{};
  iovec all{&registers, sizeof registers};
  if (!trace_transfer(PTRACE_GETREGSET, thread, NT_PRSTATUS, &all)) return;
#if defined(__x86_64__)
  registers.orig_rax = UINT64_MAX;
  registers.rax = result;
#else
  int number = -1;
  iovec only_number{&number, sizeof number};
  trace_transfer(PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, &only_number);
  registers.regs[0] = result;
#endif
  trace_transfer(PTRACE_SETREGSET, thread, NT_PRSTATUS, &all);
#endif
}

// The file begins with "ID (NAME) STATE". A wait for the disk has another state.
bool is_asleep(pid_t thread) {
  std::string text;
  std::getline(std::ifstream(fmt::format("/proc/{0}/task/{0}/stat", thread)), text, '\0');
  return text.substr(text.rfind(')') + 1).starts_with(" S");
}

// LeakSanitizer attaches to its own process with ptrace. AddressSanitizer reads this variable too,
// and after its own.
std::string without_leak_detection() {
  const char* const options = std::getenv("LSAN_OPTIONS");
  return fmt::format("LSAN_OPTIONS={}:detect_leaks=0", options == nullptr ? "" : options);
}

// Settings of the tracing process that the command must not inherit. SIGCHLD is blocked, in order
// to wait for it. The limit of descriptors is raised, because each mapped file is kept open.
class TracingScope {
 public:
  TracingScope() {
    sigemptyset(&child_signal_);
    sigaddset(&child_signal_, SIGCHLD);
    pthread_sigmask(SIG_BLOCK, &child_signal_, &old_mask_);
    getrlimit(RLIMIT_NOFILE, &old_limit_);
    const rlimit raised{old_limit_.rlim_max, old_limit_.rlim_max};
    setrlimit(RLIMIT_NOFILE, &raised);
  }
  ~TracingScope() {
    setrlimit(RLIMIT_NOFILE, &old_limit_);
    pthread_sigmask(SIG_SETMASK, &old_mask_, nullptr);
  }
  TracingScope(const TracingScope&) = delete;
  TracingScope& operator=(const TracingScope&) = delete;

  void await_child() const {
    const timespec tick{0, std::chrono::nanoseconds(kTracerTick).count()};
    sigtimedwait(&child_signal_, nullptr, &tick);
  }

 private:
  sigset_t child_signal_{};
  sigset_t old_mask_{};
  rlimit old_limit_{};
};

// The child reports whether it has the filter, and then waits until it is traced: without a tracer,
// the filtered calls fail. That is also why it uses send and not write.
Result<pid_t> start_traced_shell(harness::UserCommand& command) {
  TRY_ASSIGN(std::vector<sock_filter> filter, filter_program(SECCOMP_RET_TRACE));
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return errno_error(errno, "socketpair");
  }
  UniqueFd ours(ends[0]);
  UniqueFd theirs(ends[1]);
  const auto in_child = [&] {
    ours.reset();
    int code = install_filter(filter, 0) == 0 ? 0 : errno;
    send(theirs.get(), &code, sizeof code, MSG_NOSIGNAL);
    if (recv(theirs.get(), &code, sizeof code, 0) <= 0) _exit(127);
  };
  TRY_ASSIGN(const pid_t shell, harness::start_shell(command, in_child));
  theirs.reset();
  int error = ESRCH;
  if (recv(ours.get(), &error, sizeof error, 0) <= 0 || error != 0) {
    return Error(Code::kUnsupported,
                 fmt::format("system calls cannot be traced, because a seccomp filter is refused "
                             "({}), as it is under an emulator of another processor",
                             std::strerror(error)));
  }
  if (!trace_request(PTRACE_SEIZE, shell, kTraceOptions)) {
    return Error(Code::kUnsupported,
                 fmt::format("system calls cannot be traced, because ptrace is refused ({}): "
                             "kernel.yama.ptrace_scope must be 0 or 1, a container's seccomp "
                             "profile must allow ptrace, and strata itself must not be traced",
                             std::strerror(errno)));
  }
  send(ours.get(), &error, sizeof error, MSG_NOSIGNAL);
  return shell;
}

class Tracer {
 public:
  Tracer(const harness::UserCommand& command, CallObserver& observer, pid_t shell)
      : command_(command), observer_(observer), shell_(shell), threads_{shell} {}

  Result<harness::CommandResult> run() {
    const Status followed = follow_until(Deadline::after(command_.timeout));
    const std::optional<int> status = shell_status_;
    kill_all();
    TRY(followed);
    TRY(check());
    return status ? result_of_exit(command_, *status) : result_of_timeout(command_);
  }

 private:
  Status check() {
    TRY(harness::check_interrupt());
    TRY(observer_.check());
    return command_.watch();
  }

  Status follow_until(Deadline deadline) {
    Deadline tick = Deadline::after(kTracerTick);
    while (!shell_status_) {
      const bool idle = !take_events();
      const auto now = std::chrono::steady_clock::now();
      if (deadline.passed(now)) break;
      if (idle && holds_up_others(now)) has_turn_ = 0;
      while (has_turn_ == 0 && !waiting_.empty()) {
        const pid_t thread = waiting_.front();
        waiting_.pop_front();
        TRY(serve(thread));
      }
      if (tick.passed(now)) {
        TRY(check());
        tick = Deadline::after(kTracerTick);
      }
      if (idle) scope_.await_child();
    }
    return {};
  }

  // Whether the running call may be waiting for one of those that wait for it.
  [[nodiscard]] bool holds_up_others(SteadyTime now) const {
    if (has_turn_ == 0 || waiting_.empty()) return false;
    return turn_end_.passed(now) ||
           (followed_.at(has_turn_).front().may_block && is_asleep(has_turn_));
  }

  // It takes several, because waitpid prefers some threads and would starve the others.
  bool take_events() {
    size_t taken = 0;
    for (int status = 0; taken <= threads_.size(); ++taken) {
      const pid_t thread = waitpid(-1, &status, __WALL | WNOHANG);
      if (thread <= 0) break;
      if (WIFSTOPPED(status)) {
        on_stop(thread, WSTOPSIG(status), status >> 16);
        continue;
      }
      abandon_call(thread);
      threads_.erase(thread);
      if (thread == shell_ && !shell_status_) shell_status_ = status;
    }
    return taken > 0;
  }

  void on_stop(pid_t thread, int signal, int event) {
    threads_.insert(thread);
    if (signal == kCallExitSignal && thread == has_turn_) {
      has_turn_ = 0;
      waiting_.push_front(thread);
    } else if (signal == kCallExitSignal || event == PTRACE_EVENT_SECCOMP) {
      waiting_.push_back(thread);
    } else if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) {
      trace_request(PTRACE_LISTEN, thread);  // a group stop, which lasts until SIGCONT
    } else {
      if (event == PTRACE_EVENT_EXEC) on_exec(thread);
      trace_request(PTRACE_CONT, thread, event == 0 ? signal : 0);
    }
  }

  // A thread that calls exec takes the id of the main thread, whose end is not reported.
  void on_exec(pid_t process) {
    abandon_call(process);
    uint64_t former = 0;
    trace_transfer(PTRACE_GETEVENTMSG, process, 0, &former);
    if (static_cast<pid_t>(former) != process) threads_.erase(static_cast<pid_t>(former));
  }

  void abandon_call(pid_t thread) {
    std::erase(waiting_, thread);
    end_call({thread, std::nullopt});
  }

  void end_call(const CallEnd& end) {
    if (end.thread == has_turn_) has_turn_ = 0;
    const auto call = followed_.extract(end.thread);
    if (call.empty()) return;
    for (const FileOperation& operation : call.mapped()) observer_.after(operation, end);
  }

  // The thread is stopped at the start or the end of a call.
  Status serve(pid_t thread) {
    StopInfo info{};
    if (!trace_transfer(kGetCallInfo, thread, sizeof info, &info) && errno != ESRCH) {
      return Error(Code::kUnsupported, "tracing system calls needs Linux 5.3 or later");
    }
    if (info.stop == StopInfo::kSeccomp) {
      seccomp_data call{};
      call.nr = static_cast<int>(info.number_or_result);
      call.arch = info.architecture;
      std::ranges::copy(info.arguments, call.args);
      TRY(start_call(thread, call));
      trace_request(followed_.contains(thread) ? PTRACE_SYSCALL : PTRACE_CONT, thread);
    } else if (info.stop == StopInfo::kExit) {
      end_call({thread, info.number_or_result});
      trace_request(PTRACE_CONT, thread);
    } else {
      abandon_call(thread);
    }
    return {};
  }

  Status start_call(pid_t thread, const seccomp_data& call) {
    const FileCall* const known = is_native_call(call) ? find_file_call(call.nr) : nullptr;
    if (known != nullptr && known->kind == CallKind::kTrace) {
      return Error(Code::kUnsupported,
                   "the command uses ptrace, as debuggers, strace and LeakSanitizer do, so its "
                   "system calls cannot be traced");
    }
    if (known != nullptr && !observer_.wants(known->kind)) return {};
    for (FileOperation& operation : operations_of(thread, call)) {
      // The files in /proc of a thread that was just killed are closed too.
      if (operation.kind == CallKind::kUnreadable && !is_stopped(thread)) break;
      const CallFate fate = observer_.before(operation);
      if (fate == CallFate::kSkip) skip_call(thread, 0);
      if (fate == CallFate::kRefuse) skip_call(thread, -ENOSYS);
      if (fate != CallFate::kFollow) continue;
      has_turn_ = thread;
      turn_end_ = Deadline::after(kTurnTimeout);
      followed_[thread].push_back(std::move(operation));
    }
    return {};
  }

  static bool is_stopped(pid_t thread) {
    uint64_t message = 0;
    return trace_transfer(PTRACE_GETEVENTMSG, thread, 0, &message);
  }

  // No id in `threads_` has been reaped, so none can belong to another process.
  void kill_all() {
    const Deadline deadline = Deadline::after(kTracedKillTimeout);
    while (!threads_.empty() && !deadline.passed(std::chrono::steady_clock::now())) {
      // An id is gone without a report if its thread was killed within exec.
      std::erase_if(threads_, [](pid_t thread) { return kill(thread, SIGKILL) != 0; });
      if (!take_events()) scope_.await_child();
    }
  }

  const harness::UserCommand& command_;
  CallObserver& observer_;
  const TracingScope scope_;
  const pid_t shell_;
  std::optional<int> shell_status_;
  std::set<pid_t> threads_;
  std::map<pid_t, std::vector<FileOperation>> followed_;
  pid_t has_turn_ = 0;  // its call is running, and the others wait
  Deadline turn_end_ = Deadline::never();
  std::deque<pid_t> waiting_;
};

}  // namespace

Result<harness::CommandResult> run_traced(harness::UserCommand command, CallObserver& observer) {
  command.environment.push_back(without_leak_detection());
  const Result<pid_t> shell = start_traced_shell(command);
  Result<harness::CommandResult> result =
      shell.ok() ? Tracer(command, observer, *shell).run() : shell.error();
  harness::end_descendants();
  return result;
}

}  // namespace strata::crash_test
