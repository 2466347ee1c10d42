// Makes RSA signatures: RSASSA-PKCS1-v1_5 (RFC 8017).
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::crypto {

enum class SignatureHash : uint8_t { kSha1, kSha256 };

// A private key of 2048 bits that exists only in memory. Thread rule: immutable; any thread.
class RsaSigner {
 public:
  // Takes up to a second of CPU. name: the common name in the certificate.
  [[nodiscard]] static Result<RsaSigner> generate(const std::string& name);

  // In PEM; self-signed, and valid for ten years.
  [[nodiscard]] const std::string& certificate() const noexcept { return certificate_; }
  // Takes about a millisecond. kInternal if the system's policy forbids the hash.
  [[nodiscard]] Result<std::string> sign(Bytes text, SignatureHash hash) const;

 private:
  RsaSigner(std::shared_ptr<void> key, std::string pem)
      : key_(std::move(key)), certificate_(std::move(pem)) {}

  std::shared_ptr<void> key_;
  std::string certificate_;
};

}  // namespace strata::crypto
