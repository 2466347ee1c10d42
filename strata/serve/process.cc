// Memory statistics, descriptor limits, the new-handler, and the shutdown watchdog.
#include "strata/serve/process.h"

#include <fmt/format.h>
#include <pthread.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <new>

#include "common/base/log.h"
#include "common/base/thread.h"
#include "strata/serve/allocator.h"

namespace strata::app {
namespace {

// The process has one start, so it is kept here.
std::chrono::steady_clock::time_point program_start = std::chrono::steady_clock::now();
const char* called_as_text = "strata";

// Wakes the watchdog to end itself after a drain that went well.
constexpr int kWatchdogSignal = SIGUSR2;

struct Pages {
  uint64_t resident = 0;
  uint64_t shared = 0;
};
Pages read_pages() {
  std::ifstream statm("/proc/self/statm");
  uint64_t total = 0;
  Pages pages;
  if (!(statm >> total >> pages.resident >> pages.shared)) return {};
  return pages;
}

// The new-handler waits, and operator new then retries. If no memory is freed within this time, the
// process ends.
constexpr std::chrono::seconds kMemoryWaitMax{30};
constexpr std::chrono::milliseconds kMemoryRetry{20};
void wait_for_memory() {
  using Clock = std::chrono::steady_clock;
  static thread_local Clock::time_point first;
  static thread_local Clock::time_point last;
  const Clock::time_point now = Clock::now();
  if (now - last > std::chrono::seconds(1)) first = now;
  last = now;
  if (now - first > kMemoryWaitMax) throw std::bad_alloc();
  release_free_memory();
  std::this_thread::sleep_for(kMemoryRetry);
}

sigset_t stop_signals() noexcept {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGINT);
  return set;
}

}  // namespace

void record_program_start(const char* called_as) noexcept {
  called_as_text = called_as;
  program_start = std::chrono::steady_clock::now();
}

const char* program_called_as() noexcept {
  return called_as_text;
}

std::chrono::milliseconds process_age() noexcept {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() -
                                                               program_start);
}

uint64_t resident_bytes() {
  return read_pages().resident * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
}

uint64_t own_bytes() {
  const Pages pages = read_pages();
  const uint64_t own = pages.resident - std::min(pages.resident, pages.shared);
  return own * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
}

Result<uint64_t> prepare_process() {
  umask(077);
  struct sigaction ignore{};
  ignore.sa_handler = SIG_IGN;
  if (sigaction(SIGPIPE, &ignore, nullptr) != 0) return errno_error(errno, "ignore SIGPIPE");
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return errno_error(errno, "limit of open files");
  if (files.rlim_cur < files.rlim_max) {
    rlimit raised = files;
    raised.rlim_cur = files.rlim_max;
    if (setrlimit(RLIMIT_NOFILE, &raised) == 0) files = raised;
  }
  return static_cast<uint64_t>(files.rlim_cur);
}

Status check_descriptors(uint64_t limit, uint32_t loops, size_t drives) {
  // Descriptor estimates: standard streams, locks and listeners; the HTTP and NBD loops; an index's
  // locks, logs and tables; and some clients. The sum must fit into the connections' share.
  constexpr uint64_t kForServer = 16;
  constexpr uint64_t kForLoop = 4;
  constexpr uint64_t kForDrive = 14;
  constexpr uint64_t kForClients = 16;
  const uint64_t taken = kForServer + kForLoop * loops + kForDrive * drives + kForClients;
  const uint64_t needed = (taken * 4 + 2) / 3;
  if (limit >= needed) return {};
  return Error(Code::kBusy,
               fmt::format("a server with {} drives needs at least {} open files, and may have {}: "
                           "raise the limit (ulimit -n {}, LimitNOFILE= of a service)",
                           drives, needed, limit, needed));
}

void install_waiting_new_handler() noexcept {
  std::set_new_handler(&wait_for_memory);
}

StopSignals::StopSignals(std::chrono::milliseconds echo) : echo_(echo) {
  sigset_t set = stop_signals();
  sigaddset(&set, kWatchdogSignal);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
}

StopSignals::~StopSignals() {
  if (!watchdog_.joinable()) return;
  drained_.store(true, std::memory_order_release);
  pthread_kill(watchdog_.native_handle(), kWatchdogSignal);
  watchdog_.join();
}

int StopSignals::wait() {
  const sigset_t set = stop_signals();
  while (true) {
    const int signal = sigwaitinfo(&set, nullptr);
    if (signal <= 0) continue;
    echo_ends_ = std::chrono::steady_clock::now() + echo_;
    return signal;
  }
}

void StopSignals::exit_hard_after(std::chrono::seconds bound) {
  auto watchdog = start_thread("the end of the server", [this, bound] {
    sigset_t set = stop_signals();
    sigaddset(&set, kWatchdogSignal);
    const timespec wait{.tv_sec = bound.count(), .tv_nsec = 0};
    int signal = 0;
    do {
      signal = sigtimedwait(&set, nullptr, &wait);
    } while (signal > 0 && signal != kWatchdogSignal &&
             std::chrono::steady_clock::now() < echo_ends_);
    if (drained_.load(std::memory_order_acquire)) return;
    // Killing the process is always safe: the next start recovers whatever was in flight.
    log::error("server.exit_hard",
               {{"why", signal < 0 ? "the drain took too long" : "second signal"}});
    _exit(1);
  });
  if (!watchdog.ok()) {
    // Let the kernel end the process, unlogged: by the alarm, or by a second signal.
    alarm(static_cast<unsigned>(bound.count()));
    const sigset_t set = stop_signals();
    pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
    return;
  }
  watchdog_ = std::move(watchdog).value();
  pthread_setname_np(watchdog_.native_handle(), "watchdog");
}

}  // namespace strata::app
