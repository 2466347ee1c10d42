// Colours for text on a terminal, and whether a stream should get them.
//
// Thread rule: any thread.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

namespace strata {

enum class Colour : uint8_t { kBold, kRed, kYellow, kGreen };

// True for a terminal, unless NO_COLOR is set and not empty, or TERM is "dumb".
[[nodiscard]] inline bool takes_colour(int descriptor) {
  if (isatty(descriptor) == 0) return false;
  const char* const no_colour = std::getenv("NO_COLOR");  // NOLINT(concurrency-mt-unsafe)
  const char* const terminal = std::getenv("TERM");       // NOLINT(concurrency-mt-unsafe)
  return (no_colour == nullptr || *no_colour == '\0') &&
         (terminal == nullptr || std::string_view(terminal) != "dumb");
}

// The line with `length` bytes from `at` in that colour. Escape untrusted text before.
[[nodiscard]] inline std::string coloured(std::string_view line, size_t at, size_t length,
                                          Colour colour) {
  // In the order of Colour.
  static constexpr std::string_view kCodes[] = {"\x1b[1m", "\x1b[1;31m", "\x1b[33m", "\x1b[32m"};
  std::string out(line.substr(0, at));
  out.append(kCodes[static_cast<size_t>(colour)]).append(line.substr(at, length));
  return out.append("\x1b[0m").append(line.substr(at + length));
}

}  // namespace strata
