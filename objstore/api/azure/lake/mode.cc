// Parses and formats octal and symbolic POSIX permissions.
#include "objstore/api/azure/lake/mode.h"

#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

// Source: "Path - Create".
constexpr unsigned kUsualUmask = 0027;
constexpr unsigned kSticky = 01000;
constexpr std::string_view kModeLetters = "rwxrwxrwx";

unsigned widest_mode(bool directory) {
  return directory ? 0777 : 0666;
}

// "0750", "750"
std::optional<unsigned> octal_mode(std::string_view text) {
  if (text.size() != 3 && text.size() != 4) return std::nullopt;
  unsigned mode = 0;
  for (const char c : text) {
    if (c < '0' || c > '7') return std::nullopt;
    mode = mode * 8 + static_cast<unsigned>(c - '0');
  }
  if (mode > (kSticky | 0777)) return std::nullopt;
  return mode;
}

// "rwxr-x---"; the sticky bit is a last 't', or 'T' without the right to execute.
std::optional<unsigned> symbolic_mode(std::string_view text) {
  if (text.size() != kModeLetters.size()) return std::nullopt;
  const bool sticky = text.back() == 't' || text.back() == 'T';
  std::string letters(text);
  if (sticky) letters.back() = text.back() == 't' ? 'x' : '-';
  unsigned mode = 0;
  for (size_t i = 0; i < letters.size(); ++i) {
    if (letters[i] != '-' && letters[i] != kModeLetters[i]) return std::nullopt;
    mode = mode * 2 + (letters[i] == '-' ? 0 : 1);
  }
  return sticky ? mode | kSticky : mode;
}

std::string letters_of(unsigned mode) {
  std::string letters(kModeLetters);
  for (size_t i = 0; i < letters.size(); ++i) {
    if ((mode & (0400u >> i)) == 0) letters[i] = '-';
  }
  return letters;
}

unsigned mode_of(const BlobState& state, bool directory) {
  return state.mode ? *state.mode : widest_mode(directory) & ~kUsualUmask;
}

}  // namespace

Result<std::optional<uint16_t>> mode_of_new(const http::Headers& headers, bool directory) {
  const std::string_view requested = headers.get("x-ms-permissions");
  std::optional<unsigned> wanted =
      requested.empty() ? widest_mode(directory) : octal_mode(requested);
  if (!wanted) wanted = symbolic_mode(requested);
  if (!wanted) return bad_header("x-ms-permissions");
  const std::string_view masked = headers.get("x-ms-umask");
  const std::optional<unsigned> umask = masked.empty() ? kUsualUmask : octal_mode(masked);
  if (!umask) return bad_header("x-ms-umask");
  const unsigned mode = *wanted & ~*umask;
  if (mode == mode_of({}, directory)) return std::optional<uint16_t>();
  return std::optional<uint16_t>(static_cast<uint16_t>(mode));
}

std::string mode_text(const BlobState& state, bool directory) {
  const unsigned mode = mode_of(state, directory);
  std::string letters = letters_of(mode);
  if ((mode & kSticky) != 0) letters.back() = letters.back() == 'x' ? 't' : 'T';
  return letters;
}

void add_access_headers(const BlobState& state, bool directory, http::Headers& headers) {
  const std::string letters = letters_of(mode_of(state, directory));
  headers.add("x-ms-owner", "$superuser");
  headers.add("x-ms-group", "$superuser");
  headers.add("x-ms-permissions", mode_text(state, directory));
  headers.add("x-ms-acl", "user::" + letters.substr(0, 3) + ",group::" + letters.substr(3, 3) +
                              ",other::" + letters.substr(6));
}

}  // namespace strata::azure
