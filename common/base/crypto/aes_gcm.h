// AES-256-GCM (NIST SP 800-38D): encrypts a message, and authenticates it and its associated data
// with a 16-byte tag.
//
// A nonce must never be used twice under one key: that is the caller's duty. Thread rule: one
// thread at a time.
#pragma once

#include <array>
#include <memory>

#include "common/base/bytes.h"
#include "common/base/crypto/secret.h"

namespace strata::crypto {

inline constexpr size_t kNonceBytes = 12;
inline constexpr size_t kTagBytes = 16;
using Nonce = std::array<std::byte, kNonceBytes>;

class AesGcm {
 public:
  explicit AesGcm(const Secret& key);
  ~AesGcm();
  AesGcm(const AesGcm&) = delete;
  AesGcm& operator=(const AesGcm&) = delete;

  // Writes ciphertext and tag: `sealed` has plain.size() + kTagBytes (CHECK). `aad`: bytes that
  // must be the same when the message is opened. Messages of up to 1 GiB.
  void seal(const Nonce& nonce, Bytes aad, Bytes plain, MutableBytes sealed);
  // False if authentication fails; `plain` is then zeroed. Its size must be sealed.size() -
  // kTagBytes (CHECK).
  [[nodiscard]] bool open(const Nonce& nonce, Bytes aad, Bytes sealed, MutableBytes plain);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace strata::crypto
