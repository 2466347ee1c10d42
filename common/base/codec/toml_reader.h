// The bounded TOML parser, used for all TOML input. Depth and the number of values are checked on
// the text, before anything is built; whoever reads the file bounds its length.
//
// Thread rule: pure.
#pragma once

#include <toml++/toml.h>

#include <string>
#include <string_view>
#include <variant>

namespace strata::codec {

// Nesting limit. Parts of table headers and dotted keys, arrays and inline tables all count.
inline constexpr size_t kTomlDepthMax = 32;
// Each part of a header or key, and each item of an array, counts as a value.
inline constexpr size_t kTomlValuesMax = 250'000;

struct TomlError {
  size_t line = 0;  // from 1
  std::string why;
};

// An error for bad syntax, and past a limit.
[[nodiscard]] std::variant<toml::table, TomlError> parse_toml(std::string_view text);

}  // namespace strata::codec
