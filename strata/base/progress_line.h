// ProgressLine: shows on a terminal what a command that blocks is doing, and for how long.
//
// Thread rule: the command's thread.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <string>
#include <thread>

#include "common/base/mutex.h"

namespace strata::app {

// Work that usually ends sooner than this shows no line.
inline constexpr std::chrono::milliseconds kProgressDelay{500};

// While it lives, a thread keeps one line on standard error up to date; then the line is erased.
// It does nothing if standard error is no terminal, or while another one lives.
class ProgressLine {
 public:
  // text: called on that thread, several times a second.
  explicit ProgressLine(std::function<std::string()> text,
                        std::chrono::milliseconds delay = kProgressDelay);
  explicit ProgressLine(std::string text)
      : ProgressLine([text = std::move(text)] { return text; }) {}
  ~ProgressLine();
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

 private:
  void show(const std::function<std::string()>& text, std::chrono::milliseconds delay);

  Mutex mutex_;
  bool ended_ GUARDED_BY(mutex_) = false;
  std::condition_variable wake_;
  std::thread thread_;
};

// What this process has read and written by system calls so far, in bytes; 0 if it is not known.
[[nodiscard]] uint64_t process_bytes_read();
[[nodiscard]] uint64_t process_bytes_written();

}  // namespace strata::app
