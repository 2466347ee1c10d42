// The thread that redraws a progress line, and the process's counters of I/O.
#include "strata/base/progress_line.h"

#include <fmt/format.h>
#include <signal.h>

#include <atomic>
#include <fstream>

#include "common/base/thread.h"
#include "strata/base/terminal.h"

namespace strata::app {
namespace {

constexpr std::chrono::milliseconds kProgressRedraw{200};

std::atomic<bool> progress_line_lives = false;

uint64_t process_io_counter(std::string_view wanted) {
  std::ifstream counters("/proc/self/io");
  std::string name;
  for (uint64_t value = 0; counters >> name >> value;) {
    if (name == wanted) return value;
  }
  return 0;
}

}  // namespace

ProgressLine::ProgressLine(std::function<std::string()> text, std::chrono::milliseconds delay) {
  if (!shows_progress() || progress_line_lives.exchange(true)) return;
  // The thread must take no signal that the command's thread blocks for a moment.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  Result<std::thread> started =
      start_thread("a progress line", [this, text = std::move(text), delay] { show(text, delay); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (started.ok()) thread_ = std::move(*started);
  progress_line_lives = started.ok();  // without a thread, the work goes on unseen
}

ProgressLine::~ProgressLine() {
  if (!thread_.joinable()) return;
  {
    const MutexLock lock(mutex_);
    ended_ = true;
  }
  wake_.notify_one();
  thread_.join();
  erase_progress();
  progress_line_lives = false;
}

void ProgressLine::show(const std::function<std::string()>& text, std::chrono::milliseconds delay) {
  using std::chrono::steady_clock;
  const steady_clock::time_point began = steady_clock::now();
  UniqueLock lock(mutex_);
  for (steady_clock::time_point next = began + delay;;) {
    if (const steady_clock::time_point now = steady_clock::now(); now >= next) {
      const auto seconds = std::chrono::floor<std::chrono::seconds>(now - began);
      print_progress(fmt::format("{} ({} s)", text(), seconds.count()));
      next = now + kProgressRedraw;
    }
    if (ended_) return;
    wake_.wait_until(lock, next);
  }
}

uint64_t process_bytes_read() {
  return process_io_counter("rchar:");
}

uint64_t process_bytes_written() {
  return process_io_counter("wchar:");
}

}  // namespace strata::app
