// Splits a key into words, and replaces those that a program may have generated.
#include "common/gateway/fault_test/key_shape.h"

#include <algorithm>

#include "common/base/strings.h"

namespace strata::fault_test {
namespace {

constexpr size_t kPlainWordBytesMax = 15;

bool is_shape_separator(char c) {
  return c >= ' ' && c <= '~' && !is_alphanumeric(c) && c != '*' && c != '?' && c != '#';
}

bool seems_generated(std::string_view word) {
  if (word.size() > kPlainWordBytesMax || !std::ranges::all_of(word, is_letter)) return true;
  // The folder of a hash's first byte, or a group of a UUID, that happens to have no digit.
  const bool is_hex = word.find_first_not_of("abcdef") == std::string_view::npos ||
                      word.find_first_not_of("ABCDEF") == std::string_view::npos;
  return is_hex && (word.size() == 2 || word.size() == 4 || word.size() >= 8);
}

}  // namespace

std::string key_shape(std::string_view key) {
  std::string shape;
  while (!key.empty() && shape.size() < kShapeBytesMax) {
    const auto length =
        static_cast<size_t>(std::ranges::find_if(key, is_shape_separator) - key.begin());
    const std::string_view word = key.substr(0, std::max<size_t>(length, 1));
    key.remove_prefix(word.size());
    if (length == 0 || !seems_generated(word)) {
      shape += word;
    } else if (shape.size() >= 2 && shape[shape.size() - 2] == '#' && shape.back() != '/') {
      shape.pop_back();  // the groups of one UUID or date
    } else {
      shape += '#';
    }
  }
  shape.resize(std::min(shape.size(), kShapeBytesMax));
  return shape;
}

}  // namespace strata::fault_test
