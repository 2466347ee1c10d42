// The three threads of a stepped workload: one starts the shell under the seccomp filter, one
// receives the stopped calls, and one syncs.
#include "blockdev/crash_test/stepper.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <deque>
#include <fstream>
#include <latch>

#include "blockdev/crash_test/steps.h"
#include "blockdev/crash_test/trace/file_operation.h"
#include "common/base/mutex.h"
#include "common/base/thread.h"

namespace strata::crash_test {
namespace {

// Databases probe for persistent memory with such an mmap, which fails on every volume.
bool needs_dax(const seccomp_data& map) {
  constexpr uint64_t kFlags = MAP_SHARED_VALIDATE | MAP_SYNC;
  return (map.args[3] & kFlags) == kFlags;
}

// Its threads and waits end with the process, which the worker kills at the workload's timeout.
class Stepper {
 public:
  explicit Stepper(const SteppedWorkload& workload)
      : workload_(workload), sampler_(workload.states) {}

  Status run() {
    volume_.reset(open(workload_.folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    struct stat info{};
    if (!volume_.valid() || fstat(volume_.get(), &info) != 0) {
      return errno_error(errno, "opening " + workload_.folder);
    }
    folder_ = {workload_.folder, info.st_dev};
    pipe_.reset(open(workload_.step_pipe.c_str(), O_WRONLY | O_CLOEXEC));
    if (!pipe_.valid()) return errno_error(errno, "opening " + workload_.step_pipe);
    unseen_file_.reset(
        open(workload_.unseen_file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    if (!unseen_file_.valid()) return errno_error(errno, "opening " + workload_.unseen_file);
    TRY_ASSIGN(std::thread shell, start_thread("the workload", [this] { run_shell(); }));
    install_ended_.wait();
    if (!installed_.ok()) {
      shell.join();
      return installed_.error();
    }
    listener_ = std::move(*installed_);
    const Result<std::thread> receiver =
        start_thread("the workload's system calls", [this] { receive_calls(); });
    if (!receiver.ok()) give_up(receiver.error());
    take_steps();
  }

 private:
  struct Pending {
    Step step;
    uint64_t call = 0;               // the notification's id
    std::optional<int> exit_status;  // in place of a call: the shell has ended
  };

  [[noreturn]] static void give_up(const Error& error) {
    fmt::print(stderr, "strata crash-test: {}\n", error.message);
    _exit(1);
  }

  // A filter binds only the thread that installs it, and what that thread starts.
  void run_shell() {
    installed_ = intercept_file_changes();
    const bool installed = installed_.ok();
    install_ended_.count_down();
    if (!installed) return;
    const pid_t shell = fork();
    if (shell == 0) {
      setsid();  // as in the other passes: a signal to the workload's group must not come here
      execl("/bin/sh", "/bin/sh", "-c", workload_.command.c_str(), nullptr);
      _exit(127);
    }
    int status = 0;
    if (shell < 0 || waitpid(shell, &status, 0) != shell) {
      give_up(errno_error(errno, "running the workload"));
    }
    request_last_step(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
    // Once no thread has the filter, the receiver's wait would return at once, again and again.
    while (true) pause();
  }

  void request_last_step(int exit_status) {
    const MutexLock lock(mutex_);
    pending_.push_back({{last_call_, ""}, 0, exit_status});
    has_pending_.notify_one();
  }

  // This thread never syncs: until a call is received, a signal can make it fail with EINTR.
  void receive_calls() {
    while (true) {
      seccomp_notif call{};
      if (ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
        if (errno == EINTR || errno == ENOENT) continue;  // ENOENT: the caller got a signal
        give_up(errno_error(errno, "receiving a system call"));
      }
      handle(call);
    }
  }

  void handle(const seccomp_notif& call) {
    std::string text;
    for (const FileOperation& operation : operations_of(static_cast<pid_t>(call.pid), call.data)) {
      if (operation.kind == CallKind::kSetUpRing) {
        note_unseen(workload_.allows_io_uring ? Unseen::kRingSteps : Unseen::kRingRefused, "");
        return resume(call.id, workload_.allows_io_uring ? 0 : ENOSYS);
      }
      if (!changes_volume(operation)) continue;
      if (operation.kind == CallKind::kMap) {
        if (!needs_dax(call.data)) note_unseen(Unseen::kMappingSteps, operation.first.path);
      } else if (text.empty()) {
        text = operation.text(folder_);
      } else {
        note_unseen(Unseen::kAioSteps, operation.first.path);
      }
    }
    if (text.empty() || !hold_for_step(call.id, text)) resume(call.id);
  }

  [[nodiscard]] bool changes_volume(const FileOperation& operation) const {
    if (operation.is_sync || operation.makes_unnamed_file()) return false;
    if (operation.kind == CallKind::kMap && (operation.flags & PROT_WRITE) == 0) return false;
    const NamedFile& named = operation.second.path.empty() ? operation.first : operation.second;
    // A subvolume of btrfs has another device, and a bind mount has another path.
    return folder_.holds(named.path) ||
           (named.file.exists() ? named.file : named.parent).info.st_dev == folder_.device;
  }

  void note_unseen(Unseen what, const std::string& path) {
    const std::string file = folder_.shown(path);
    if (!unseen_.add(what, file)) return;
    const std::string line = fmt::format("{} {}\n", static_cast<int>(what), file);
    if (write(unseen_file_.get(), line.data(), line.size()) < 0) {
      give_up(errno_error(errno, "writing " + workload_.unseen_file));
    }
  }

  bool hold_for_step(uint64_t call, const std::string& text) {
    const MutexLock lock(mutex_);
    Step step{std::exchange(last_call_, text), text};
    if (step.previous_call.empty() || !sampler_.wants(step)) return false;
    pending_.push_back({std::move(step), call, std::nullopt});
    has_pending_.notify_one();
    return true;
  }

  // With an error, the call fails and is not made.
  void resume(uint64_t call, int error = 0) const {
    seccomp_notif_resp reply{.id = call, .val = 0, .error = -error, .flags = 0};
    if (error == 0) reply.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    if (ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_SEND, &reply) != 0 && errno != ENOENT) {
      give_up(errno_error(errno, "resuming a system call"));
    }
  }

  Pending next_pending() {
    UniqueLock lock(mutex_);
    has_pending_.wait(lock, [this]() REQUIRES(mutex_) { return !pending_.empty(); });
    Pending next = std::move(pending_.front());
    pending_.pop_front();
    return next;
  }

  [[noreturn]] void take_steps() {
    while (true) {
      const Pending next = next_pending();
      if (syncfs(volume_.get()) != 0) give_up(errno_error(errno, "syncing the filesystem"));
      const std::string line = step_text(next.step) + "\n";
      if (write(pipe_.get(), line.data(), line.size()) < 0) {
        give_up(errno_error(errno, "reporting a step"));
      }
      if (next.exit_status) _exit(*next.exit_status);
      resume(next.call);
    }
  }

  const SteppedWorkload& workload_;
  WatchedFolder folder_;
  UniqueFd volume_;
  UniqueFd pipe_;
  UniqueFd unseen_file_;
  UnseenList unseen_;  // of the receiving thread
  UniqueFd listener_;
  Result<UniqueFd> installed_ = UniqueFd();
  // Not a promise: UBSan checks its virtual calls with a write, which nobody would resume yet.
  std::latch install_ended_{1};
  Mutex mutex_;
  std::condition_variable has_pending_;
  std::deque<Pending> pending_ GUARDED_BY(mutex_);  // at most one for each thread of the workload
  std::string last_call_ GUARDED_BY(mutex_);
  StepSampler sampler_ GUARDED_BY(mutex_);
};

}  // namespace

Status run_in_steps(const SteppedWorkload& workload) {
  return Stepper(workload).run();
}

UnseenList load_unseen(const std::string& unseen_file) {
  UnseenList unseen;
  std::ifstream lines(unseen_file);
  std::string file;
  for (int what = 0; lines >> what && std::getline(lines.ignore(), file);) {
    unseen.add(static_cast<Unseen>(what), file);
  }
  return unseen;
}

}  // namespace strata::crash_test
