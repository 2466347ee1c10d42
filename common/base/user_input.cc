// UTF-16 and line-end conversion, switch parsing, tilde expansion and edit distance.
#include "common/base/user_input.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <vector>

#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata {
namespace {

void append_utf8(std::string& out, char32_t code) {
  constexpr std::array<char32_t, 4> kLeads = {0x00, 0xc0, 0xe0, 0xf0};
  size_t more = 0;
  for (const char32_t limit : {U'\x80', U'\x800', U'\x10000'}) more += code >= limit ? 1 : 0;
  out.push_back(static_cast<char>(kLeads.at(more) | (code >> (6 * more))));
  while (more-- > 0) out.push_back(static_cast<char>(0x80 | ((code >> (6 * more)) & 0x3f)));
}

// Half a surrogate pair becomes U+FFFD.
std::string from_utf16(std::string_view raw, bool big_endian) {
  const auto unit = [&](size_t at) {
    const auto high = static_cast<unsigned char>(raw[at + (big_endian ? 0 : 1)]);
    const auto low = static_cast<unsigned char>(raw[at + (big_endian ? 1 : 0)]);
    return static_cast<char32_t>(high << 8 | low);
  };
  std::string out;
  out.reserve(raw.size() * 2);
  for (size_t at = 0; at + 1 < raw.size(); at += 2) {
    char32_t code = unit(at);
    if ((code & 0xfc00) == 0xd800 && at + 3 < raw.size() && (unit(at + 2) & 0xfc00) == 0xdc00) {
      at += 2;
      code = 0x10000 + ((code & 0x3ff) << 10 | (unit(at) & 0x3ff));
    } else if ((code & 0xf800) == 0xd800) {
      code = 0xfffd;
    }
    append_utf8(out, code);
  }
  return out;
}

std::string as_utf8(std::string_view raw) {
  if (raw.starts_with("\xef\xbb\xbf")) return std::string(raw.substr(3));
  if (raw.starts_with("\xff\xfe")) return from_utf16(raw.substr(2), false);
  if (raw.starts_with("\xfe\xff")) return from_utf16(raw.substr(2), true);
  // Without a mark, UTF-16 shows by the zero byte of its first character, which is ASCII.
  const bool wide = raw.size() >= 2 && raw.size() % 2 == 0 && (raw[0] == 0) != (raw[1] == 0);
  return wide ? from_utf16(raw, raw[0] == 0) : std::string(raw);
}

// Edit distance: insertions, deletions, substitutions and swaps of adjacent letters.
size_t edit_distance(std::string_view from, std::string_view to) {
  std::vector<std::vector<size_t>> steps(from.size() + 1, std::vector<size_t>(to.size() + 1));
  for (size_t i = 0; i <= from.size(); ++i) {
    for (size_t j = 0; j <= to.size(); ++j) {
      if (i == 0 || j == 0) {
        steps[i][j] = i + j;
        continue;
      }
      const size_t replaced = steps[i - 1][j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
      steps[i][j] = std::min({replaced, steps[i - 1][j] + 1, steps[i][j - 1] + 1});
      const bool swapped = i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1];
      if (swapped) steps[i][j] = std::min(steps[i][j], steps[i - 2][j - 2] + 1);
    }
  }
  return steps[from.size()][to.size()];
}

// A few errors turn a short word into another: "port" into "cors", "detach" into "attach", "resume"
// into "rename". So beyond one error, the word must be longer and begin as the name does.
bool is_plausible_typo(std::string_view word, std::string_view name, size_t errors) {
  if (errors == 0) return true;
  if (word.size() < 3 || name.empty()) return false;
  if (errors == 1) return word.size() > 4 || word.front() == name.front();
  if (word.size() < 6 || word.front() != name.front()) return false;
  if (word.size() >= 8) return errors <= (word.size() >= 12 ? 3 : 2);
  const auto has_letters = [](std::string_view text, std::string_view letters) {
    return letters.find_first_not_of(text) == std::string_view::npos;
  };
  return errors == 2 && (has_letters(word, name) || has_letters(name, word));
}

}  // namespace

std::string decode_text_file(std::string_view raw) {
  // In place, so that no copy of a secret is left behind.
  std::string text = as_utf8(raw);
  size_t kept = 0;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\r' && at + 1 < text.size() && text[at + 1] == '\n') continue;
    text[kept++] = text[at] == '\r' ? '\n' : text[at];
  }
  std::fill(text.begin() + static_cast<std::ptrdiff_t>(kept), text.end(), '\0');
  text.resize(kept);
  return text;
}

std::string_view trim_lines(std::string_view text) noexcept {
  constexpr std::string_view kWhite = " \t\r\n";
  const size_t first = text.find_first_not_of(kWhite);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kWhite) - first + 1);
}

std::optional<bool> parse_switch(std::string_view text) {
  const std::string word = ascii_lower(trim_lines(text));
  if (is_one_of(word, {"on", "true", "yes", "1", "enabled"})) return true;
  if (is_one_of(word, {"off", "false", "no", "0", "disabled", "none"})) return false;
  return std::nullopt;
}

std::string expand_home(const std::string& path) {
  if (path != "~" && !path.starts_with("~/")) return path;
  const char* const home = std::getenv("HOME");  // NOLINT(concurrency-mt-unsafe): nobody sets any
  if (home == nullptr || *home == '\0' || ::access(path.c_str(), F_OK) == 0) return path;
  return home + path.substr(1);
}

std::optional<std::string> nearest_name(std::string_view word, std::span<const std::string> names) {
  constexpr size_t kWordBytesMax = 64;
  if (word.size() > kWordBytesMax) return std::nullopt;
  std::optional<std::string> best;
  size_t fewest = 0;
  for (const std::string& name : names) {
    const size_t errors = edit_distance(word, name);
    if ((best && errors >= fewest) || !is_plausible_typo(word, name, errors)) continue;
    best = name;
    fewest = errors;
  }
  return best;
}

std::string environment_variable(const char* name) {
  const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets any
  return value == nullptr ? std::string() : value;
}

}  // namespace strata
