// This process as the operating system sees it: its age, memory, limits and signals.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <thread>

#include "common/base/result.h"

namespace strata::app {

// Called by main before anything else; process_age counts from here. called_as: argv[0], which
// lives as long as the process.
void record_program_start(const char* called_as) noexcept;
// How the user called the program: a path if one was typed, else its name.
[[nodiscard]] const char* program_called_as() noexcept;
[[nodiscard]] std::chrono::milliseconds process_age() noexcept;

// Bytes of physical memory in use; 0 if the kernel does not say.
[[nodiscard]] uint64_t resident_bytes();
// The same without files and memory that is shared with others.
[[nodiscard]] uint64_t own_bytes();

// Makes new files and sockets private to this user, ignores SIGPIPE, and raises the descriptor
// limit to the hard limit, which it returns.
[[nodiscard]] Result<uint64_t> prepare_process();

// Checks that the descriptor limit suffices for this many event loops and drives. The error names a
// sufficient limit.
[[nodiscard]] Status check_descriptors(uint64_t limit, uint32_t loops, size_t drives);

// From now on a failed allocation waits up to half a minute for memory to be freed.
void install_waiting_new_handler() noexcept;

// SIGTERM and SIGINT as something to wait for. Made before the first thread, so that every thread
// inherits the blocked signals and only wait() takes them.
class StopSignals {
 public:
  // A signal that follows the first within `echo` is no second one: `timeout` sends each to its
  // child and to its group, and wrappers pass on a Ctrl-C that the terminal has sent to all.
  explicit StopSignals(std::chrono::milliseconds echo = std::chrono::milliseconds(100));
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;
  ~StopSignals();

  // Returns the signal's number. Blocks; one thread, once.
  [[nodiscard]] int wait();
  // From now on a second signal, or the passing of `bound`, ends the process at once.
  void exit_hard_after(std::chrono::seconds bound);

 private:
  const std::chrono::milliseconds echo_;
  std::chrono::steady_clock::time_point echo_ends_{};
  std::atomic<bool> drained_{false};
  std::thread watchdog_;
};

}  // namespace strata::app
