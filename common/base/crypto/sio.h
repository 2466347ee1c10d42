// The stream format of secure-io/sio-go: fragments of 16 KiB, each sealed by an AEAD under the
// stream's nonce and its own number. The last is marked, so a stream cannot be cut unnoticed.
//
// Thread rule: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/crypto/secret.h"

namespace strata::crypto {

inline constexpr size_t kSioNonceBytes = 8;

struct SioStream {
  enum class Cipher : uint8_t { kAes256Gcm, kChaCha20Poly1305 };

  Cipher cipher;
  const Secret& key;
  std::string_view nonce;  // kSioNonceBytes (CHECK); never seal twice with one key and nonce

  [[nodiscard]] std::string seal(std::string_view plain) const;
  // Nullopt if authentication fails.
  [[nodiscard]] std::optional<std::string> open(std::string_view sealed) const;
};

}  // namespace strata::crypto
