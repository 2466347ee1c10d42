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

io::WallTime time_in(const Json& number) {
  constexpr double kLatest = 253'402'300'799.0;  // the end of the year 9999
  const auto seconds = static_cast<int64_t>(std::clamp(number.get<double>(), 0.0, kLatest));
  return io::WallTime(std::chrono::seconds(seconds));
}

}  // namespace

std::optional<WebToken> WebToken::parse(std::string_view token) {
  std::optional<WebToken> out = parse_claims(token);
  if (!out || !out->names_rs256_) return std::nullopt;
  std::optional<std::string> signature = decode_part(token.substr(out->text_.size() + 1));
  if (!signature) return std::nullopt;
  out->signature_ = std::move(*signature);
  return out;
}

std::optional<WebToken> WebToken::parse_claims(std::string_view token) {
  if (token.size() > kTokenBytesMax) return std::nullopt;
  const size_t first = token.find('.');
  if (first == std::string_view::npos) return std::nullopt;
  const size_t second = token.find('.', first + 1);
  if (second == std::string_view::npos) return std::nullopt;
  const std::optional<Json> head = json_part(token.substr(0, first));
  const std::optional<Json> claims = json_part(token.substr(first + 1, second - first - 1));
  if (!head || !claims) return std::nullopt;
  WebToken out;
  out.text_ = token.substr(0, second);
  out.names_rs256_ = head->value("alg", Json()) == "RS256";
  for (const auto& [name, value] : claims->items()) {
    if (value.is_string()) out.claims_[name] = value.get<std::string>();
    if (value.is_number()) out.times_[name] = time_in(value);
  }
  return out;
}

bool WebToken::signed_by(const crypto::RsaKey& key) const {
  return key.verifies(as_bytes(text_), as_bytes(signature_));
}

bool WebToken::is_valid_at(io::WallTime now) const {
  return now >= time("nbf").value_or(now) && now < time("exp").value_or(now);
}

std::optional<io::WallTime> WebToken::time(std::string_view name) const {
  const auto found = times_.find(name);
  if (found == times_.end()) return std::nullopt;
  return found->second;
}

std::string_view WebToken::claim(std::string_view name) const {
  const auto found = claims_.find(name);
  return found == claims_.end() ? std::string_view() : found->second;
}

}  // namespace strata::api
