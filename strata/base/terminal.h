// All terminal output of the commands. A source check keeps standard output and error out of all
// other files here.
//
// Names, keys, paths and messages of the server are untrusted, so their line breaks and control
// characters are escaped (common/base/escape.h). Output for programs is printed verbatim.
// A terminal also gets colour (common/base/colour.h, highlight.h).
#pragma once

#include <fmt/format.h>

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <type_traits>

#include "common/base/escape.h"
#include "common/base/result.h"
#include "strata/base/exit_codes.h"

namespace strata::app {

// Escapes every string, including member names. Output for people is built from the result.
[[nodiscard]] nlohmann::json shown_json(const nlohmann::json& value);

// Lines for people, on standard output.
void print(std::string_view lines);
// A command's help: on standard output if it was asked for, else on standard error.
void print_help(std::string_view lines, bool asked);
// For programs: JSON, a device's path.
void print_exact(std::string_view text);
ExitCode print_json(const nlohmann::json& value);  // returns kOk
// A line on standard error, print_error() with "strata: " before it.
void print_note(std::string_view line);
void print_error(std::string_view message);
// A line on standard output, and on standard error unless that is the same file.
void print_on_both_streams(std::string_view line);
// The last line of what another process of this program printed, without that "strata: ".
[[nodiscard]] std::string last_message(std::string_view text);
// Prints the error, and returns kUsage.
[[nodiscard]] ExitCode report_usage(const Error& error);
// Whether standard error is a terminal.
[[nodiscard]] bool shows_progress();
// Overwrites the previous progress line, if shows_progress(); from any thread. end_progress() keeps
// that line and moves to the next. Any other output erases it first.
void print_progress(std::string_view line);
void end_progress();
void erase_progress();

// The type of an argument of lines() after escaping.
template <typename T>
using InLine =
    std::conditional_t<std::is_convertible_v<const T&, std::string_view>, std::string, T>;
template <typename T>
[[nodiscard]] InLine<T> in_line(const T& value) {
  if constexpr (std::is_convertible_v<const T&, std::string_view>) {
    return escape_text(value);
  } else {
    return value;
  }
}

// Like fmt::format, but escapes string arguments. For use with print().
template <typename... Arguments>
[[nodiscard]] std::string lines(fmt::format_string<InLine<Arguments>...> layout,
                                const Arguments&... arguments) {
  return fmt::format(layout, in_line(arguments)...);
}

}  // namespace strata::app
