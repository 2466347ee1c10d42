// Order-preserving escaping of row keys, and the checksums of omap values.
#include "objstore/store/ceph/omap_entries.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/bytes.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::ceph_store {
namespace {

// NUL and the byte after it become two bytes each, so that the order stays.
constexpr char kEscape = '\x01';
constexpr char kEscapedNul = '\x01';
constexpr char kEscapedEscape = '\x02';
constexpr size_t kHeadBytes = 3 * sizeof(uint64_t);
constexpr size_t kBlobDigits = 32;
// Nothing that begins with less sorts between a name and this many of the greatest byte.
constexpr size_t kGreatestBytes = 16;

uint64_t seed_of(std::string_view name) noexcept {
  return digest::xxh3(as_bytes(name));
}

}  // namespace

uint64_t hash_of(std::string_view placement) noexcept {
  return digest::xxh3(as_bytes(placement));
}

std::string row_name(std::string_view key) {
  std::string name;
  name.reserve(key.size() + 8);
  name += kRowKind;
  for (const char byte : key) {
    if (byte != '\0' && byte != kEscape) {
      name += byte;
      continue;
    }
    name += kEscape;
    name += byte == '\0' ? kEscapedNul : kEscapedEscape;
  }
  return name;
}

std::optional<std::string> key_of_row(std::string_view name) {
  if (name.empty() || name.front() != kRowKind) return std::nullopt;
  std::string key;
  key.reserve(name.size());
  for (size_t i = 1; i < name.size(); ++i) {
    if (name[i] != kEscape) {
      key += name[i];
      continue;
    }
    if (++i == name.size()) return std::nullopt;
    if (name[i] != kEscapedNul && name[i] != kEscapedEscape) return std::nullopt;
    key += name[i] == kEscapedNul ? '\0' : kEscape;
  }
  return key;
}

std::string bodies_of(uint64_t placement) {
  return fmt::format("{}{:016x}", kBodyKind, placement);
}

std::string body_name(uint64_t placement, const store::BlobId& blob) {
  return bodies_of(placement) + codec::to_hex(Bytes(blob.bytes));
}

std::string blob_name(char kind, const store::BlobId& blob) {
  return kind + codec::to_hex(Bytes(blob.bytes));
}

std::optional<store::BlobId> blob_of(std::string_view name) {
  if (name.size() <= kBlobDigits) return std::nullopt;
  const std::optional<std::string> raw = codec::from_hex(name.substr(name.size() - kBlobDigits));
  if (!raw) return std::nullopt;
  store::BlobId blob;
  std::ranges::copy(as_bytes(*raw), blob.bytes.begin());
  return blob;
}

std::string name_before(std::string_view name) {
  std::string before(name);
  if (before.empty()) return before;
  const char last = before.back();
  before.pop_back();
  // Names have no NUL, so nothing lies between one and itself with the least byte behind it.
  if (last == '\x01') return before;
  before += static_cast<char>(last - 1);
  before.append(kGreatestBytes, '\xff');
  return before;
}

std::string common_start(std::string_view from, std::string_view to) {
  if (to.empty()) return {};
  const auto [a, b] = std::ranges::mismatch(from, to);
  const auto same = static_cast<size_t>(a - from.begin());
  // "ab" to "ac" is all that begins with "ab".
  const bool next = a != from.end() && b != to.end() && same + 1 == to.size() &&
                    static_cast<unsigned char>(*a) + 1 == static_cast<unsigned char>(*b);
  return std::string(from.substr(0, next ? same + 1 : same));
}

void append_name(std::string& list, std::string_view name) {
  std::byte bytes[sizeof(uint32_t)];
  store_little(bytes, static_cast<uint32_t>(name.size()));
  list.append(as_text(bytes));
  list.append(name);
}

Result<std::vector<std::string>> names_of(std::string_view list) {
  std::vector<std::string> names;
  while (!list.empty()) {
    if (list.size() < sizeof(uint32_t)) return Error(Code::kCorrupt, "a list of names is cut off");
    const auto bytes = load_little<uint32_t>(as_bytes(list).data());
    list.remove_prefix(sizeof(uint32_t));
    if (bytes > list.size()) return Error(Code::kCorrupt, "a list of names is cut off");
    names.emplace_back(list.substr(0, bytes));
    list.remove_prefix(bytes);
  }
  return names;
}

std::string seal_value(std::string_view name, const Value& value) {
  std::string sealed(kHeadBytes, '\0');
  sealed += value.bytes;
  auto* const at = reinterpret_cast<std::byte*>(sealed.data());
  store_little(at + sizeof(uint64_t), value.placement);
  store_little(at + 2 * sizeof(uint64_t), value.sequence);
  const Bytes checked = as_bytes(sealed).subspan(sizeof(uint64_t));
  store_little(at, digest::xxh3(checked, seed_of(name)));
  return sealed;
}

Result<Value> open_value(std::string_view name, std::string_view sealed) {
  const Bytes bytes = as_bytes(sealed);
  if (bytes.size() < kHeadBytes ||
      load_little<uint64_t>(bytes.data()) !=
          digest::xxh3(bytes.subspan(sizeof(uint64_t)), seed_of(name))) {
    return Error(Code::kCorrupt, "an entry in the cluster does not match its checksum");
  }
  return Value{load_little<uint64_t>(bytes.data() + sizeof(uint64_t)),
               load_little<uint64_t>(bytes.data() + 2 * sizeof(uint64_t)),
               sealed.substr(kHeadBytes)};
}

}  // namespace strata::ceph_store
