// Verifies RSA signatures: RSASSA-PKCS1-v1_5 with SHA-256 (RFC 8017).
#pragma once

#include <memory>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::crypto {

inline constexpr size_t kPemBytesMax = 16 * kKiB;

// The public half of a key. Thread rule: immutable; any thread.
class RsaKey {
 public:
  // PEM: a public key, a certificate, or a private key without a password. kInvalidArgument for
  // anything else, and for keys of less than 2048 bits.
  [[nodiscard]] static Result<RsaKey> parse(std::string_view pem);

  [[nodiscard]] bool verifies(Bytes text, Bytes signature) const;

 private:
  explicit RsaKey(std::shared_ptr<void> key) : key_(std::move(key)) {}
  std::shared_ptr<void> key_;
};

}  // namespace strata::crypto
