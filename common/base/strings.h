// ASCII character classes without a locale, and small searches in text and lists.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace strata {

[[nodiscard]] constexpr bool is_digit(char c) noexcept {
  return c >= '0' && c <= '9';
}
[[nodiscard]] constexpr bool is_lower(char c) noexcept {
  return c >= 'a' && c <= 'z';
}
[[nodiscard]] constexpr bool is_upper(char c) noexcept {
  return c >= 'A' && c <= 'Z';
}
[[nodiscard]] constexpr bool is_letter(char c) noexcept {
  return is_lower(c) || is_upper(c);
}
[[nodiscard]] constexpr bool is_alphanumeric(char c) noexcept {
  return is_letter(c) || is_digit(c);
}

// A tab does not count, as in HTTP's header values.
[[nodiscard]] constexpr bool has_control_character(std::string_view text) noexcept {
  return std::any_of(text.begin(), text.end(), [](char c) {
    return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
  });
}

// Returns the text before the first separator, or all of it, and removes that and the separator.
constexpr std::string_view take_until(std::string_view& text, char separator) noexcept {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

// `words` are separated by spaces.
[[nodiscard]] constexpr bool has_word(std::string_view words, std::string_view word) noexcept {
  while (!words.empty()) {
    if (take_until(words, ' ') == word) return true;
  }
  return false;
}

template <typename Value, typename List = std::initializer_list<std::string_view>>
[[nodiscard]] constexpr bool is_one_of(const Value& value, const List& list) {
  return std::find(std::begin(list), std::end(list), value) != std::end(list);
}

}  // namespace strata
