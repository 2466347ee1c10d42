// Writes escaped or verbatim text and progress lines to standard output and error.
#include "strata/base/terminal.h"

#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <iostream>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/codec/json.h"
#include "common/base/colour.h"
#include "common/base/mutex.h"
#include "common/base/strings.h"
#include "strata/base/highlight.h"

namespace strata::app {
namespace {

Mutex progress_mutex;
// Of the progress line that the cursor is in; 0: there is none.
size_t progress_columns GUARDED_BY(progress_mutex) = 0;

void erase_progress_line() REQUIRES(progress_mutex) {
  const size_t taken = std::exchange(progress_columns, 0);
  if (taken > 0) std::cerr << "\r" + std::string(taken, ' ') + "\r";
}

void write_over_progress(std::ostream& stream, std::string_view text) {
  if (text.empty()) return;
  const MutexLock lock(progress_mutex);
  erase_progress_line();
  stream << text << std::flush;
}

std::string shown_lines(std::string_view lines, int descriptor,
                        std::string (*highlight)(std::string_view)) {
  const bool with_colour = takes_colour(descriptor);
  std::string out;
  while (!lines.empty()) {
    const bool has_end = lines.find('\n') != std::string_view::npos;
    const std::string line = escape_text(take_until(lines, '\n'));
    out += with_colour ? highlight(line) : line;
    if (has_end) out += '\n';
  }
  return out;
}

// A line that wraps cannot be overwritten, so a long one loses its middle.
std::string fitted_to_terminal(std::string line) {
  constexpr size_t kColumnsMin = 20;
  constexpr std::string_view kGap = "...";
  winsize size{};
  if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col < kColumnsMin ||
      columns(line) < size.ws_col) {
    return line;
  }
  const size_t usable = size_t{size.ws_col} - 1 - kGap.size();
  size_t head = usable / 3;
  size_t tail = line.size() - (usable - head);
  const auto continues = [&](size_t at) { return (static_cast<uint8_t>(line[at]) >> 6U) == 2; };
  while (continues(head)) --head;
  while (continues(tail)) ++tail;
  return line.replace(head, tail - head, kGap);
}

}  // namespace

nlohmann::json shown_json(const nlohmann::json& value) {
  if (value.is_string()) return escape_text(value.get_ref<const std::string&>());
  nlohmann::json out = value;
  if (value.is_array()) {
    for (nlohmann::json& one : out) one = shown_json(one);
  } else if (value.is_object()) {
    out.clear();
    for (const auto& [name, member] : value.items()) out[escape_text(name)] = shown_json(member);
  }
  return out;
}

void print(std::string_view lines) {
  print_exact(shown_lines(lines, STDOUT_FILENO, highlight_result));
}

void print_help(std::string_view lines, bool asked) {
  write_over_progress(asked ? std::cout : std::cerr,
                      shown_lines(lines, asked ? STDOUT_FILENO : STDERR_FILENO, highlight_help));
}

void print_exact(std::string_view text) {
  write_over_progress(std::cout, text);
}

ExitCode print_json(const nlohmann::json& value) {
  print_exact(codec::dump_json(value, 2) + "\n");
  return ExitCode::kOk;
}

void print_note(std::string_view line) {
  write_over_progress(std::cerr,
                      shown_lines(escape_text(line) + "\n", STDERR_FILENO, highlight_result));
}

void print_error(std::string_view message) {
  const std::string line = "strata: " + escape_text(message) + "\n";
  write_over_progress(std::cerr, takes_colour(STDERR_FILENO)
                                     ? coloured(line, 0, line.find(' '), Colour::kRed)
                                     : line);
}

void print_on_both_streams(std::string_view line) {
  const std::string whole = escape_text(line) + "\n";
  print_exact(whole);
  struct stat out{};
  struct stat err{};
  if (fstat(STDOUT_FILENO, &out) != 0 || fstat(STDERR_FILENO, &err) != 0) return;
  if (out.st_dev != err.st_dev || out.st_ino != err.st_ino) std::cerr << whole;
}

std::string last_message(std::string_view text) {
  constexpr std::string_view kOwnName = "strata: ";
  while (text.ends_with('\n')) text.remove_suffix(1);
  std::string_view line = text.substr(text.rfind('\n') + 1);
  if (line.starts_with(kOwnName)) line.remove_prefix(kOwnName.size());
  return std::string(line);
}

ExitCode report_usage(const Error& error) {
  print_error(error.message);
  return ExitCode::kUsage;
}

bool shows_progress() {
  return isatty(STDERR_FILENO) != 0;
}

void print_progress(std::string_view line) {
  if (!shows_progress()) return;
  const std::string shown = fitted_to_terminal(escape_text(line));
  const MutexLock lock(progress_mutex);
  std::cerr << "\r" + pad_to_columns(shown, progress_columns);
  progress_columns = std::max(progress_columns, columns(shown));
}

void end_progress() {
  const MutexLock lock(progress_mutex);
  if (std::exchange(progress_columns, 0) > 0) std::cerr << '\n';
}

void erase_progress() {
  const MutexLock lock(progress_mutex);
  erase_progress_line();
}

}  // namespace strata::app
