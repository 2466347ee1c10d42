// The table of words that get colour, and the shapes of headings.
#include "strata/base/highlight.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "common/base/colour.h"
#include "common/base/strings.h"

namespace strata::app {
namespace {

enum class InLineAt : uint8_t { kWhole, kStart, kAnywhere };

struct Highlight {
  std::string_view text;
  InLineAt at;
  Colour colour;
};

// The first row that fits a line wins.
constexpr auto kHighlights = std::to_array<Highlight>({
    // crash-test, fault-test
    {"FAILED", InLineAt::kStart, Colour::kRed},
    {"Failed:", InLineAt::kStart, Colour::kRed},
    {"Passed:", InLineAt::kStart, Colour::kGreen},
    {"Not tried:", InLineAt::kStart, Colour::kYellow},
    // status, health, drive list, the banner
    {"warning:", InLineAt::kStart, Colour::kYellow},
    {"  Warning ", InLineAt::kStart, Colour::kYellow},
    {"listeners", InLineAt::kWhole, Colour::kBold},
    {"drives", InLineAt::kWhole, Colour::kBold},
    {"cluster", InLineAt::kWhole, Colour::kBold},
    {"volumes", InLineAt::kWhole, Colour::kBold},
    {"ready", InLineAt::kWhole, Colour::kGreen},
    // verify, volume fsck, volume exports
    {"NOT all copies are good", InLineAt::kAnywhere, Colour::kRed},
    {"all copies are good", InLineAt::kAnywhere, Colour::kGreen},
    {"all are good", InLineAt::kAnywhere, Colour::kGreen},
    {"need attention", InLineAt::kAnywhere, Colour::kRed},
    {"needs attention", InLineAt::kAnywhere, Colour::kRed},
    {"its index is damaged", InLineAt::kAnywhere, Colour::kRed},
    {"NOT CLEAN", InLineAt::kWhole, Colour::kRed},
    {"clean", InLineAt::kWhole, Colour::kGreen},
    {"NOT SERVED", InLineAt::kAnywhere, Colour::kRed},
});

// "NAME   SIZE   ACCESS KEYS"
bool is_table_heading(std::string_view line) {
  return !line.empty() && is_upper(line.front()) && line.find("  ") != std::string_view::npos &&
         std::ranges::all_of(line, [](char c) { return is_upper(c) || c == ' '; });
}

// A line of `strata trace` begins with "12:34:56.789   404 ". Returns the status, or nothing.
std::string_view traced_status(std::string_view line) {
  constexpr std::string_view kTime = "00:00:00.000 ";
  constexpr size_t kStatusColumns = 5;
  const auto fits = [](char c, char wanted) { return wanted == '0' ? is_digit(c) : c == wanted; };
  if (line.size() < kTime.size() + kStatusColumns ||
      !std::ranges::equal(line.substr(0, kTime.size()), kTime, fits)) {
    return {};
  }
  const std::string_view status = line.substr(kTime.size(), kStatusColumns);
  return status.substr(status.rfind(' ') + 1);
}

}  // namespace

std::string highlight_result(std::string_view line) {
  if (is_table_heading(line)) return coloured(line, 0, line.size(), Colour::kBold);
  if (const std::string_view status = traced_status(line); !status.empty()) {
    Colour colour = Colour::kRed;  // 5xx, or "reset"
    if (status.front() <= '4') colour = status.front() == '4' ? Colour::kYellow : Colour::kGreen;
    return coloured(line, static_cast<size_t>(status.data() - line.data()), status.size(), colour);
  }
  for (const auto& [text, where, colour] : kHighlights) {
    const size_t at = line.find(text);
    if (at == std::string_view::npos || (where != InLineAt::kAnywhere && at != 0)) continue;
    if (where != InLineAt::kWhole || line == text) return coloured(line, at, text.size(), colour);
  }
  // A drive that serves has this state, after its path. "not in service" is no such state.
  constexpr std::string_view kServing = "in service";
  const size_t at = line.rfind(kServing);
  if (at != std::string_view::npos && line.find('/') < at &&
      !line.substr(0, at).ends_with("not ")) {
    return coloured(line, at, kServing.size(), Colour::kGreen);
  }
  return std::string(line);
}

std::string highlight_help(std::string_view line) {
  constexpr size_t kHeadingBytesMax = 40;  // a longer line is a sentence
  if (line.starts_with("Usage:")) return coloured(line, 0, line.find(' '), Colour::kBold);
  const bool is_heading =
      line.ends_with(':') && is_upper(line.front()) && line.size() <= kHeadingBytesMax;
  return is_heading ? coloured(line, 0, line.size(), Colour::kBold) : std::string(line);
}

}  // namespace strata::app
