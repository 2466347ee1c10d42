// Finds the line of a syntax error.
#include "strata/options/json_syntax.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/user_input.h"

namespace strata::app {

std::string json_syntax_error(std::string_view text, const codec::JsonLimits& limits) {
  const std::optional<size_t> fault = codec::find_json_error(text, limits);
  if (!fault) return {};
  const std::string_view before = text.substr(0, *fault);
  return fmt::format("line {}: not valid JSON{}", std::ranges::count(before, '\n') + 1,
                     trim_lines(before).ends_with(',') ? " after a comma" : "");
}

}  // namespace strata::app
