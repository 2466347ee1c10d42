// Decodes UTF-8, escapes unsafe characters and counts terminal columns.
#include "common/base/escape.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <locale.h>
#include <wchar.h>

#include <algorithm>
#include <array>
#include "common/base/description.h"
#include "common/base/strings.h"

namespace strata {
namespace {

struct Codes {
  char32_t first;
  char32_t last;
};
// Control characters, and of Unicode's others those that are invisible, break lines or set the
// direction. The joiners U+200C and U+200D stay: words and emoji are written with them.
constexpr auto kNotPlain = std::to_array<Codes>({{0x00, 0x1f},
                                                 {0x7f, 0x9f},
                                                 {0xad, 0xad},
                                                 {0x61c, 0x61c},
                                                 {0x180e, 0x180e},
                                                 {0x200b, 0x200b},
                                                 {0x200e, 0x200f},
                                                 {0x2028, 0x202e},
                                                 {0x2060, 0x206f},
                                                 {0xfeff, 0xfeff},
                                                 {0xfff9, 0xfffb},
                                                 {0xe0000, 0xe0fff}});

// Looks up character widths in the C library, under a UTF-8 locale.
class Widths {
 public:
  Widths() : before_(locale() == nullptr ? nullptr : uselocale(locale())) {}
  ~Widths() {
    if (before_ != nullptr) uselocale(before_);
  }
  Widths(const Widths&) = delete;
  Widths& operator=(const Widths&) = delete;
  [[nodiscard]] size_t of(char32_t code) const {
    const int width = before_ == nullptr ? 1 : wcwidth(static_cast<wchar_t>(code));
    return width < 0 ? 1 : static_cast<size_t>(width);
  }

 private:
  static locale_t locale() {
    static const locale_t kUtf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    return kUtf8;
  }
  const locale_t before_;
};

}  // namespace

Character first_character(std::string_view text) noexcept {
  const size_t bytes = utf8_sequence_length(text);
  if (bytes == 0) return {};
  constexpr std::array<unsigned char, 5> kBitsOfFirst = {0, 0x7f, 0x1f, 0x0f, 0x07};
  char32_t code = static_cast<unsigned char>(text.front()) & kBitsOfFirst.at(bytes);
  for (const char c : text.substr(1, bytes - 1)) {
    code = code << 6U | (static_cast<unsigned char>(c) & 0x3fU);
  }
  const bool plain = std::ranges::none_of(
      kNotPlain, [&](const Codes& codes) { return code >= codes.first && code <= codes.last; });
  return {.bytes = bytes, .code = code, .valid = true, .plain = plain};
}

std::string escape_text(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const Character next = first_character(text);
    if (next.plain) {
      out += text.substr(0, next.bytes);
    } else {
      for (const char c : text.substr(0, next.bytes)) {
        out += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
      }
    }
    text.remove_prefix(next.bytes);
  }
  return out;
}

size_t columns(std::string_view text) {
  const Widths widths;
  size_t total = 0;
  while (!text.empty()) {
    const Character next = first_character(text);
    total += next.valid ? widths.of(next.code) : 1;
    text.remove_prefix(next.bytes);
  }
  return total;
}

std::string pad_to_columns(std::string_view text, size_t width) {
  std::string out(text);
  const size_t taken = columns(text);
  if (taken < width) out.append(width - taken, ' ');
  return out;
}

std::string shell_word(std::string_view text) {
  if (!text.empty() && is_alphanumeric_or(text, "_-./:@%+=,")) return std::string(text);
  if (escape_text(text) == text)
    return fmt::format("'{}'", fmt::join(split(text, '\''), R"('\'')"));
  return fmt::format("$'{}'", fmt::join(split(printable(text), '\''), R"(\')"));
}

}  // namespace strata
