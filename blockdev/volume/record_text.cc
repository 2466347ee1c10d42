// Parses "KEY VALUE" lines, and formats data keys and checksums.
#include "blockdev/volume/record_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::volume {
namespace {

constexpr std::string_view kCipherName = "aes-256-xts";

}  // namespace

std::optional<std::string_view> take_value(std::string_view& text, std::string_view key) {
  const size_t end = text.find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  std::string_view line = text.substr(0, end);
  if (!line.starts_with(key) || line.substr(key.size(), 1) != " ") return std::nullopt;
  line.remove_prefix(key.size() + 1);
  text.remove_prefix(end + 1);
  return line;
}

std::string encode_data_key(const crypto::SealedKey& key) {
  return fmt::format("cipher {}\nmaster {} {}\ndata-key {}\n", kCipherName, key.master,
                     key.generation, codec::to_hex(Bytes(key.sealed)));
}

std::optional<crypto::SealedKey> take_data_key(std::string_view& text) {
  std::string_view rest = text;
  const auto cipher = take_value(rest, "cipher");
  const auto master = cipher ? take_value(rest, "master") : std::nullopt;
  const auto hex = master ? take_value(rest, "data-key") : std::nullopt;
  const auto sealed = hex ? codec::from_hex(*hex) : std::nullopt;
  if (!sealed || cipher != kCipherName) return std::nullopt;
  const size_t space = std::min(master->find(' '), master->size());
  crypto::SealedKey out;
  out.master = master->substr(0, space);
  out.generation = master->substr(std::min(space + 1, master->size()));
  if (sealed->size() != out.sealed.size() || !is_sealed_key(out)) return std::nullopt;
  std::ranges::copy(as_bytes(*sealed), out.sealed.begin());
  // Accept only the canonical form.
  if (!text.starts_with(encode_data_key(out))) return std::nullopt;
  text = rest;
  return out;
}

std::string checksum_text(std::string_view text) {
  return fmt::format("{:016x}", digest::xxh3(as_bytes(text)));
}

}  // namespace strata::volume
