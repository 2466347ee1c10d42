// Progress lines, errors of several lines, and the pieces that reports share.
#include "common/runtime/harness/output.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <utility>

#include "common/base/escape.h"
#include "common/base/strings.h"

namespace strata::harness {

void Progress::show(std::string_view line) {
  constexpr uint64_t kLinesPerNote = 25;
  ++count_;
  if (isatty(STDERR_FILENO) != 0) {
    output_.progress(line);
    line_open_ = true;
  } else if (count_ == 1 || count_ % kLinesPerNote == 0) {
    output_.note(line);
  }
}

void Progress::end() {
  if (std::exchange(line_open_, false)) output_.end_progress();
}

void show_error(const Output& output, std::string_view message) {
  output.error(take_until(message, '\n'));
  while (!message.empty()) output.note(take_until(message, '\n'));
}

std::string indented(std::string_view lines) {
  std::string out;
  while (!lines.empty()) {
    out += fmt::format("  {}\n", take_until(lines, '\n'));
  }
  std::ranges::replace(out, '\t', ' ');
  return out;
}

std::string own_command() {
  const bool by_sudo = geteuid() == 0 && std::getenv("SUDO_USER") != nullptr;
  return (by_sudo ? "sudo " : "") + shell_word(program_invocation_name);
}

}  // namespace strata::harness
