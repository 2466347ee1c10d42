// JSON Web Tokens as the clouds' clients send them. Only RS256 signatures can be verified.
//
// Source: RFC 7519 and RFC 7515. Thread rule: immutable once made.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/crypto/rsa.h"
#include "common/runtime/io/clock.h"

namespace strata::api {

inline constexpr size_t kTokenBytesMax = 16 * kKiB;

class WebToken {
 public:
  // Nullopt if the token is malformed or uses another algorithm.
  [[nodiscard]] static std::optional<WebToken> parse(std::string_view token);
  // Accepts any algorithm and signature. No key has signed the result.
  [[nodiscard]] static std::optional<WebToken> parse_claims(std::string_view token);

  [[nodiscard]] bool signed_by(const crypto::RsaKey& key) const;
  // Whether `now` is within the token's validity period.
  [[nodiscard]] bool is_valid_at(io::WallTime now) const;
  // A numeric claim such as "exp", in whole seconds.
  [[nodiscard]] std::optional<io::WallTime> time(std::string_view name) const;
  // A string claim, or empty. Trust it only after checking the signature.
  [[nodiscard]] std::string_view claim(std::string_view name) const;

 private:
  std::string text_;  // the signed part of the token
  std::string signature_;
  std::map<std::string, std::string, std::less<>> claims_;
  std::map<std::string, io::WallTime, std::less<>> times_;
  bool names_rs256_ = false;
};

}  // namespace strata::api
