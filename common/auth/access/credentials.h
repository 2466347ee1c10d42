// Credentials: the access keys that requests may be signed with, and whom each stands for.
//
// Thread rule: plain data; find() from any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/auth/access/caller.h"
#include "common/base/result.h"

namespace strata::access {

// Bounds of AWS's own key syntax, wide enough for the names that people choose for local servers.
inline constexpr size_t kAccessKeyBytesMin = 3;
inline constexpr size_t kAccessKeyBytesMax = 128;
inline constexpr size_t kSecretBytesMin = 8;
inline constexpr size_t kSecretBytesMax = 128;

struct Credential {
  std::string secret;  // never logged, never sent
  Caller caller;
  // For a temporary key: the required x-amz-security-token, and its expiry in milliseconds since
  // 1970. Empty and 0 for a permanent key, with which no token may be sent.
  std::string session_token{};
  int64_t expires_ms = 0;
};

// Looks up access keys for signature verification.
class CredentialSource {
 public:
  virtual ~CredentialSource() = default;
  // Null for a key that is unknown or switched off. From any thread.
  [[nodiscard]] virtual std::shared_ptr<const Credential> find(
      std::string_view access_key) const = 0;
};

// Whether an access key can appear in a credential scope: at most kAccessKeyBytesMax of ASCII,
// without '/', '=', ',' or white space.
[[nodiscard]] bool fits_in_scope(std::string_view access_key) noexcept;

// Whether key and secret lie in the bounds above and fit into a scope; kInvalidArgument otherwise.
[[nodiscard]] Status check_credential(std::string_view access_key, std::string_view secret);

}  // namespace strata::access
