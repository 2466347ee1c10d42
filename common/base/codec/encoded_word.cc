// The Q and B encodings of RFC 2047.
#include "common/base/codec/encoded_word.h"

#include <algorithm>

#include "common/base/codec/text.h"

namespace strata::codec {

namespace {

void append_q_byte(std::string& out, char c) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  const auto byte = static_cast<unsigned char>(c);
  if (c == ' ') {
    out += '_';
  } else if (byte > 0x20 && byte < 0x7f && c != '=' && c != '?' && c != '_') {
    out += c;
  } else {
    out += '=';
    out += kDigits[byte >> 4U];
    out += kDigits[byte & 0xfU];
  }
}

}  // namespace

std::string to_header_text(std::string_view text) {
  const auto ascii = std::count_if(text.begin(), text.end(),
                                   [](char c) { return (c >= ' ' && c <= '~') || c == '\t'; });
  if (ascii == static_cast<ptrdiff_t>(text.size())) return std::string(text);
  if (!is_utf8(text)) return to_header_text(from_latin1(text));
  // Counts the lead bytes of multibyte characters.
  const auto other = std::count_if(text.begin(), text.end(),
                                   [](char c) { return static_cast<unsigned char>(c) >= 0xc0; });
  if (ascii <= other) return "=?UTF-8?B?" + to_base64(text) + "?=";
  std::string out = "=?UTF-8?Q?";
  for (const char c : text) append_q_byte(out, c);
  return out + "?=";
}

}  // namespace strata::codec
