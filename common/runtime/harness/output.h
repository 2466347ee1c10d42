// How a test of a user's program shows its progress, errors and report.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace strata::harness {

// Output callbacks. Each call flushes.
struct Output {
  std::function<void(std::string_view)> result;    // lines for people
  std::function<void(std::string_view)> json;      // printed verbatim
  std::function<void(std::string_view)> note;      // one line
  std::function<void(std::string_view)> error;     // one line
  std::function<void(std::string_view)> progress;  // replaces the last one, on a terminal
  std::function<void()> end_progress;
};

// One changing line on a terminal; elsewhere the first line, and then every 25th.
class Progress {
 public:
  // The output outlives this.
  explicit Progress(const Output& output) : output_(output) {}
  void show(std::string_view line);
  // For a line that explains a long wait: a log gets it in any case.
  void announce(std::string_view line);
  // Call it before anything else is printed.
  void end();

 private:
  const Output& output_;
  uint64_t count_ = 0;
  bool line_open_ = false;
};

// Lines after the first, if any, are a command's output.
void show_error(const Output& output, std::string_view message);
// Each line with two spaces before it, and without colours.
[[nodiscard]] std::string indented(std::string_view lines);
// This program as the user started it, for a command to copy: "sudo ./strata".
[[nodiscard]] std::string own_command();

}  // namespace strata::harness
