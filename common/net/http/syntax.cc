// The lookup table of HTTP character classes.
#include "common/net/http/syntax.h"

#include <array>
#include <cstdint>

#include "common/base/byte_scan.h"

namespace strata::http::syntax {
namespace {

enum Class : uint8_t { kToken = 1, kValue = 2, kTarget = 4, kHost = 8, kQuery = 16 };

constexpr std::array<uint8_t, 256> make_classes() {
  std::array<uint8_t, 256> classes{};
  const auto mark = [&classes](std::string_view bytes, uint8_t bits) {
    for (const char byte : bytes) classes[static_cast<unsigned char>(byte)] |= bits;
  };
  mark("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", kToken | kTarget | kHost);
  mark("!#$%&'*+-.^_`|~", kToken);
  mark("-._~%!$&'()*+,;=:", kTarget | kHost);
  // Brackets are gen-delims that RFC 3986 wants encoded in a query; many clients do not.
  mark("[]", kTarget | kHost);
  mark("/?@", kTarget);
  // Browsers leave these as they are, in a path and in a query (WHATWG URL standard, percent-encode
  // sets).
  mark("|^", kTarget);
  mark("{}`\\", kQuery);
  for (unsigned byte = 0x20; byte < 256; ++byte) {
    if (byte != 0x7f) classes[byte] |= kValue;
    if ((classes[byte] & kTarget) != 0) classes[byte] |= kQuery;
  }
  classes['\t'] |= kValue;
  return classes;
}
constexpr std::array<uint8_t, 256> kClasses = make_classes();

bool all_of_class(std::string_view text, uint8_t wanted) noexcept {
  uint8_t common = wanted;
  for (const char byte : text) common &= kClasses[static_cast<unsigned char>(byte)];
  return common != 0;
}

}  // namespace

bool is_token_byte(char byte) noexcept {
  return (kClasses[static_cast<unsigned char>(byte)] & kToken) != 0;
}
bool is_token(std::string_view text) noexcept {
  return !text.empty() && all_of_class(text, kToken);
}
bool is_header_value_byte(char byte) noexcept {
  return (kClasses[static_cast<unsigned char>(byte)] & kValue) != 0;
}
bool is_header_value(std::string_view text) noexcept {
  return all_bytes(text, [](SixteenBytes bytes) {
    return ((bytes >= ' ') & (bytes != 0x7f)) | (bytes == '\t');
  });
}
bool is_target(std::string_view text) noexcept {
  const bool usual = all_bytes(text, [](SixteenBytes bytes) {
    return in_range(bytes, 'a', 'z') | in_range(bytes, '?', 'Z') | in_range(bytes, '$', ';') |
           (bytes == '=') | (bytes == '_');
  });
  if (usual) return !text.empty();
  const std::string_view path = text.substr(0, text.find('?'));
  return all_of_class(path, kTarget) && all_of_class(text.substr(path.size()), kQuery);
}
bool is_host(std::string_view text) noexcept {
  return !text.empty() && all_of_class(text, kHost);
}

}  // namespace strata::http::syntax
