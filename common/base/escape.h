// Escapes user-supplied text for terminals and logs, and measures its display width.
//
// A name may hold anything. Printed as it is, it could move the cursor, hide or change the order of
// what stands beside it, or pretend to be a line of ours.
//
// Thread rule: any thread.
#pragma once

#include <string>
#include <string_view>

namespace strata {

// The character at the front of a text that is not empty.
struct Character {
  size_t bytes = 1;
  char32_t code = 0;
  bool valid = false;  // else it is one byte that is no UTF-8
  // Neither a control character nor one that is invisible or changes the direction of others.
  bool plain = false;
};
[[nodiscard]] Character first_character(std::string_view text) noexcept;

// Returns the text on one line: each byte of a character that is not plain becomes \xNN.
// Idempotent, because backslashes are left alone; users who need the exact name ask for JSON.
[[nodiscard]] std::string escape_text(std::string_view text);

// The display width of escaped text, and the text padded with spaces to `width`.
[[nodiscard]] size_t columns(std::string_view text);
[[nodiscard]] std::string pad_to_columns(std::string_view text, size_t width);

}  // namespace strata
