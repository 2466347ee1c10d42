// AES-256-XTS (IEEE 1619, NIST SP 800-38E) for disk encryption. Data keeps its length and offset.
// It is not authenticated: a changed ciphertext byte decrypts to 16 bytes of garbage.
//
// Thread rule: one thread at a time.
#pragma once

#include <cstdint>
#include <memory>

#include "common/base/bytes.h"
#include "common/base/crypto/secret.h"

namespace strata::crypto {

class AesXts {
 public:
  // The data key and the tweak key must differ (CHECK).
  AesXts(const Secret& key, const Secret& tweak_key);
  ~AesXts();
  AesXts(const AesXts&) = delete;
  AesXts& operator=(const AesXts&) = delete;

  // Processes one data unit. `from` and `into` have the same size, a multiple of 16 (CHECK), and
  // may be the same buffer. unit: its number, used as the 16-byte little-endian tweak.
  void encrypt(uint64_t unit, Bytes from, MutableBytes into) noexcept;
  void decrypt(uint64_t unit, Bytes from, MutableBytes into) noexcept;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace strata::crypto
