// Writes escaped or verbatim text and progress lines to standard output and error.
#include "strata/base/terminal.h"

#include <sys/stat.h>
#include <unistd.h>

#include <iostream>
#include <nlohmann/json.hpp>
#include "common/base/codec/json.h"

namespace strata::app {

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
  while (!lines.empty()) {
    const size_t end = lines.find('\n');
    std::cout << escape_text(lines.substr(0, end));
    if (end == std::string_view::npos) break;
    std::cout << '\n';
    lines.remove_prefix(end + 1);
  }
  std::cout << std::flush;
}

void print_exact(std::string_view text) {
  std::cout << text << std::flush;
}

ExitCode print_json(const nlohmann::json& value) {
  print_exact(codec::dump_json(value, 2) + "\n");
  return ExitCode::kOk;
}

void print_note(std::string_view line) {
  std::cerr << escape_text(line) << '\n';
}

void print_error(std::string_view message) {
  std::cerr << "strata: " << escape_text(message) << '\n';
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

void print_progress(std::string_view line) {
  if (isatty(STDERR_FILENO) != 0) std::cerr << '\r' << escape_text(line) << "   " << std::flush;
}

void end_progress() {
  if (isatty(STDERR_FILENO) != 0) std::cerr << '\n';
}

}  // namespace strata::app
