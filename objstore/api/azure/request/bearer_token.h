// Verifies Microsoft Entra bearer tokens against a configured key, the server's only way to tell
// whether a token is genuine; or checks only their claims, as Azurite does.
//
// Source: RFC 7519 (JSON Web Token) and RFC 7515, with RS256. Thread rule: immutable; any thread.
#pragma once

#include <string>
#include <string_view>

#include "common/base/crypto/rsa.h"
#include "common/base/result.h"
#include "common/runtime/io/clock.h"

namespace strata::azure {

// Whom a token names. An id is empty if the token lacks it, or it cannot stand in a signature.
struct TokenHolder {
  std::string object_id{};
  std::string tenant_id{};
  bool verified = false;  // by the token's signature
};

// Checks the times, the issuer and the audience, but not the signature: anybody can make such a
// token. Fails with AuthenticationFailed and Azurite's detail.
[[nodiscard]] Result<TokenHolder> check_token_claims(std::string_view token,
                                                     std::string_view account, io::WallTime now);

class TokenVerifier {
 public:
  explicit TokenVerifier(crypto::RsaKey key) : key_(std::move(key)) {}

  // Checks the signature, the audience (Azure Storage) and the validity period. Fails with
  // InvalidAuthenticationInfo.
  [[nodiscard]] Result<TokenHolder> check(std::string_view token, io::WallTime now) const;

 private:
  crypto::RsaKey key_;
};

}  // namespace strata::azure
