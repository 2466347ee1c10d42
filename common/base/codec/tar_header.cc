// Reads the numbers, names and pax records of tar headers.
#include "common/base/codec/tar_header.h"

#include <fmt/format.h>

#include "common/base/bytes.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::codec::tar {
namespace {

constexpr size_t kChecksumAt = 148;
constexpr size_t kChecksumBytes = 8;
constexpr size_t kMagicAt = 257;
constexpr size_t kPrefixAt = 345;
constexpr uint64_t kNumberMax = 128 * kTiB;

}  // namespace

Error bad_tar(std::string_view what) {
  return {Code::kCorrupt, fmt::format("the tar archive is damaged: {}", what)};
}

std::string_view up_to_zero(std::string_view field) {
  return field.substr(0, field.find('\0'));
}

Result<uint64_t> number_in(std::string_view field) {
  const bool binary = field.starts_with('\x80');
  uint64_t value = 0;
  for (const char c : binary ? field.substr(1) : trim(up_to_zero(field))) {
    if (!binary && (c < '0' || c > '7')) return bad_tar("a number is not one");
    value =
        binary ? value * 256 + static_cast<uint8_t>(c) : value * 8 + static_cast<uint8_t>(c - '0');
    if (value > kNumberMax) return bad_tar("a file in it is too large");
  }
  return value;
}

Status check_header(std::string_view header) {
  uint64_t sum = kChecksumBytes * ' ';
  for (size_t i = 0; i < header.size(); ++i) {
    if (i < kChecksumAt || i >= kChecksumAt + kChecksumBytes)
      sum += static_cast<uint8_t>(header[i]);
  }
  const Result<uint64_t> stored = number_in(header.substr(kChecksumAt, kChecksumBytes));
  return stored.ok() && *stored == sum ? Status() : bad_tar("the checksum of a header is wrong");
}

std::string path_in(std::string_view header) {
  const std::string_view name = up_to_zero(header.substr(0, 100));
  // GNU's own format has other fields where ustar has the prefix.
  const bool has_prefix = up_to_zero(header.substr(kMagicAt, 6)) == "ustar";
  const std::string_view prefix = has_prefix ? up_to_zero(header.substr(kPrefixAt, 155)) : "";
  return prefix.empty() ? std::string(name) : fmt::format("{}/{}", prefix, name);
}

Result<PaxRecord> take_pax_record(std::string_view& text) {
  const size_t space = text.find(' ');
  const auto length = parse_u64(text.substr(0, space));
  if (space == std::string_view::npos || !length || *length > text.size() || *length < space + 2) {
    return bad_tar("a pax record has no good length");
  }
  std::string_view value = text.substr(space + 1, *length - space - 2);
  const std::string_view key = take_until(value, '=');
  text.remove_prefix(*length);
  return PaxRecord(key, value);
}

}  // namespace strata::codec::tar
