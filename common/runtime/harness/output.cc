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
namespace {

// A report escapes control characters, and a program's colours would be unreadable then.
std::string without_colours(std::string_view line) {
  std::string out;
  for (size_t at = 0; (at = line.find("\x1b[")) != std::string_view::npos;) {
    const size_t end = line.find_first_not_of("0123456789;", at + 2);
    const bool is_colour = end != std::string_view::npos && line[end] == 'm';
    out += line.substr(0, is_colour ? at : at + 2);
    line.remove_prefix(is_colour ? end + 1 : at + 2);
  }
  return out.append(line);
}

}  // namespace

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

void Progress::announce(std::string_view line) {
  if (isatty(STDERR_FILENO) != 0) {
    show(line);
  } else {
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
    out += fmt::format("  {}\n", without_colours(take_until(lines, '\n')));
  }
  std::ranges::replace(out, '\t', ' ');
  return out;
}

std::string own_command() {
  const bool by_sudo = geteuid() == 0 && std::getenv("SUDO_USER") != nullptr;
  return (by_sudo ? "sudo " : "") + shell_word(program_invocation_name);
}

}  // namespace strata::harness
