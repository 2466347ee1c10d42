// Encodes and decodes version ids and snapshot ids.
#include "objstore/object/records/version_id.h"

#include <array>

#include "common/base/bytes.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"

namespace strata::object {
namespace {

constexpr size_t kRandomBytes = 16;
constexpr size_t kCheckOffset = 8;
// XORed with the check value of an id that begins with a time.
constexpr uint32_t kTimedCheckMask = UINT32_MAX;
constexpr size_t kRawBytes = kRandomBytes + sizeof(uint64_t);
constexpr size_t kTextBytes = kRawBytes * 4 / 3;
// No hyphen: an id that began with one would look like an option of a command.
constexpr std::string_view kAlphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._";
static_assert(kAlphabet.size() == 64);

constexpr char kSnapshotMark = '@';
constexpr std::string_view kNullMarker = "null.";

using Raw = std::array<std::byte, kRawBytes>;

uint64_t cover_of(const Raw& raw) noexcept {
  return digest::xxh3(Bytes(raw).first(kRandomBytes));
}

// The value for the four bytes at kCheckOffset: a hash of all the others, with the stamp uncovered.
uint32_t check_value_of(Raw raw, uint64_t stamp) noexcept {
  store_big(raw.data() + kCheckOffset, uint32_t{0});
  store_big(raw.data() + kRandomBytes, stamp);
  return static_cast<uint32_t>(digest::xxh3(Bytes(raw)));
}

uint64_t stamp_in(const Raw& raw) noexcept {
  return load_big<uint64_t>(raw.data() + kRandomBytes) ^ cover_of(raw);
}

std::optional<Raw> raw_version_id(std::string_view id) noexcept {
  if (id.size() != kTextBytes) return std::nullopt;
  Raw raw{};
  for (size_t i = 0; i < kRawBytes; i += 3) {
    uint32_t three = 0;
    for (size_t j = 0; j < 4; ++j) {
      const size_t digit = kAlphabet.find(id[i / 3 * 4 + j]);
      if (digit == std::string_view::npos) return std::nullopt;
      three = three << 6 | static_cast<uint32_t>(digit);
    }
    raw[i] = static_cast<std::byte>(three >> 16);
    raw[i + 1] = static_cast<std::byte>(three >> 8 & 0xff);
    raw[i + 2] = static_cast<std::byte>(three & 0xff);
  }
  return raw;
}

bool is_null_marker(std::string_view marker) noexcept {
  return marker.size() < kTextBytes && marker.starts_with(kNullMarker);
}

bool has_check_value(const Raw& raw, uint32_t mask) noexcept {
  return load_big<uint32_t>(raw.data() + kCheckOffset) ==
         (check_value_of(raw, stamp_in(raw)) ^ mask);
}

std::string encode_version_id(store::Sequence stamp, uint64_t first, uint64_t second,
                              uint32_t check_mask) {
  Raw raw{};
  store_big(raw.data(), first);
  store_big(raw.data() + sizeof(uint64_t), second);
  store_big(raw.data() + kCheckOffset, check_value_of(raw, stamp.value()) ^ check_mask);
  store_big(raw.data() + kRandomBytes, stamp.value() ^ cover_of(raw));
  std::string text;
  text.reserve(kTextBytes);
  for (size_t i = 0; i < kRawBytes; i += 3) {
    const uint32_t three = std::to_integer<uint32_t>(raw[i]) << 16 |
                           std::to_integer<uint32_t>(raw[i + 1]) << 8 |
                           std::to_integer<uint32_t>(raw[i + 2]);
    for (int shift = 18; shift >= 0; shift -= 6) text += kAlphabet[three >> shift & 63];
  }
  return text;
}

}  // namespace

std::string make_version_id(store::Sequence stamp, uint64_t random_1, uint64_t random_2) {
  return encode_version_id(stamp, random_1, random_2, 0);
}

std::string make_timed_version_id(store::Sequence stamp, uint64_t tick, uint64_t random) {
  return encode_version_id(stamp, tick, random, kTimedCheckMask);
}

std::optional<uint64_t> tick_of_version_id(std::string_view id) noexcept {
  const std::optional<Raw> raw = raw_version_id(id);
  if (!raw || !has_check_value(*raw, kTimedCheckMask)) return std::nullopt;
  return load_big<uint64_t>(raw->data());
}

std::optional<store::Sequence> stamp_of_version_id(std::string_view id) noexcept {
  const std::optional<Raw> raw = raw_version_id(id);
  if (!raw) return std::nullopt;
  return store::Sequence(stamp_in(*raw));
}

bool has_version_check(std::string_view id) noexcept {
  const std::optional<Raw> raw = raw_version_id(id);
  return raw && (has_check_value(*raw, 0) || has_check_value(*raw, kTimedCheckMask));
}

std::string version_marker(std::string_view id, store::Sequence stamp) {
  if (id != kNullVersion) return std::string(id);
  return std::string(kNullMarker) + std::to_string(stamp.value());
}

std::optional<store::Sequence> stamp_of_version_marker(std::string_view marker) noexcept {
  if (!is_null_marker(marker)) return stamp_of_version_id(marker);
  const std::optional<uint64_t> stamp = parse_u64(marker.substr(kNullMarker.size()));
  if (!stamp) return std::nullopt;
  return store::Sequence(*stamp);
}

std::string_view id_of_version_marker(std::string_view marker) noexcept {
  return is_null_marker(marker) ? kNullVersion : marker;
}

std::string snapshot_id(uint64_t tick) {
  return kSnapshotMark + std::to_string(tick);
}

std::optional<uint64_t> tick_of_snapshot(std::string_view id) noexcept {
  if (!id.starts_with(kSnapshotMark)) return std::nullopt;
  id.remove_prefix(1);
  if (id.starts_with('0')) return std::nullopt;
  return parse_u64(id);
}

}  // namespace strata::object
