// ChildProgram: a background child process of the server, with its output in a log file.
//
// Thread rule: one thread at a time; the one that starts it lives as long as the program may run.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/result.h"

namespace strata::host {

class ChildProgram {
 public:
  ChildProgram() = default;
  ~ChildProgram() { end(); }
  ChildProgram(ChildProgram&& other) noexcept
      : pid_(std::exchange(other.pid_, 0)), status_(other.status_) {}
  ChildProgram& operator=(ChildProgram&& other) noexcept {
    end();
    pid_ = std::exchange(other.pid_, 0);
    status_ = other.status_;
    return *this;
  }
  ChildProgram(const ChildProgram&) = delete;
  ChildProgram& operator=(const ChildProgram&) = delete;

  // Starts the program in a new session, appending its output to `log`. kNotFound if there is no
  // such program.
  [[nodiscard]] static Result<ChildProgram> start(const std::vector<std::string>& arguments,
                                                  const std::string& log);

  [[nodiscard]] bool runs();
  // Once it has ended: its exit status, or 128 + signal.
  [[nodiscard]] std::optional<int> status();
  // Bytes that it and its descendants have written to files and pipes; 0 once it has exited. Serves
  // as the progress of a copy.
  [[nodiscard]] uint64_t bytes_written() const;
  // Asks it to end, and returns at once.
  void request_stop();
  // Requests a stop and waits. After `timeout`, kills the program and its descendants.
  void end(std::chrono::milliseconds timeout = std::chrono::seconds(10));

 private:
  pid_t pid_ = 0;  // 0: none runs
  std::optional<int> status_;
};

}  // namespace strata::host
