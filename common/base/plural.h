// A number with its noun, for people.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace strata {

// "1 object", "2 objects". plural: the noun with an s if it is left out.
[[nodiscard]] inline std::string count_of(uint64_t count, std::string_view noun,
                                          std::string_view plural = {}) {
  std::string text = std::to_string(count) + " ";
  if (count == 1) return text.append(noun);
  return plural.empty() ? text.append(noun).append("s") : text.append(plural);
}

}  // namespace strata
