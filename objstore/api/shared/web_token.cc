// Decodes JWTs and verifies their RS256 signatures.
#include "objstore/api/shared/web_token.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/json_reader.h"
#include "common/base/codec/text.h"

namespace strata::api {

namespace {

using Json = nlohmann::json;

constexpr codec::JsonLimits kTokenJson{
    .bytes_max = kTokenBytesMax, .depth_max = 32, .values_max = 4096};

// base64url without padding.
std::optional<std::string> decode_part(std::string_view text) {
  std::string plain(text);
  std::replace(plain.begin(), plain.end(), '-', '+');
  std::replace(plain.begin(), plain.end(), '_', '/');
  plain.append((4 - plain.size() % 4) % 4, '=');
  return codec::from_base64(plain);
}

std::optional<Json> json_part(std::string_view text) {
  const std::optional<std::string> plain = decode_part(text);
  if (!plain) return std::nullopt;
  Json parsed = codec::json_or_null(*plain, kTokenJson);
  if (!parsed.is_object()) return std::nullopt;
  return parsed;
}

std::optional<io::WallTime> time_in(const Json& claims, const char* name) {
  const auto found = claims.find(name);
  if (found == claims.end() || !found->is_number_integer()) return std::nullopt;
  constexpr int64_t kLatest = 253'402'300'799;  // the end of the year 9999
  const int64_t seconds = std::clamp<int64_t>(found->get<int64_t>(), 0, kLatest);
  return io::WallTime(std::chrono::seconds(seconds));
}

}  // namespace

std::optional<WebToken> WebToken::parse(std::string_view token) {
  if (token.size() > kTokenBytesMax) return std::nullopt;
  const size_t first = token.find('.');
  if (first == std::string_view::npos) return std::nullopt;
  const size_t second = token.find('.', first + 1);
  if (second == std::string_view::npos) return std::nullopt;
  const std::optional<Json> head = json_part(token.substr(0, first));
  const std::optional<Json> claims = json_part(token.substr(first + 1, second - first - 1));
  std::optional<std::string> signature = decode_part(token.substr(second + 1));
  if (!head || !claims || !signature || head->value("alg", Json()) != "RS256") return std::nullopt;
  WebToken out;
  out.text_ = token.substr(0, second);
  out.signature_ = std::move(*signature);
  for (const auto& [name, value] : claims->items()) {
    if (value.is_string()) out.claims_[name] = value.get<std::string>();
  }
  out.begins_ = time_in(*claims, "nbf");
  out.ends_ = time_in(*claims, "exp");
  return out;
}

bool WebToken::signed_by(const crypto::RsaKey& key) const {
  return key.verifies(as_bytes(text_), as_bytes(signature_));
}

bool WebToken::is_valid_at(io::WallTime now) const {
  return ends_ && now < *ends_ && (!begins_ || now >= *begins_);
}

std::string_view WebToken::claim(std::string_view name) const {
  const auto found = claims_.find(name);
  return found == claims_.end() ? std::string_view() : found->second;
}

}  // namespace strata::api
