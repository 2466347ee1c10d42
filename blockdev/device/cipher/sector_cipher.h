// SectorCipher: encrypts and decrypts the sectors of a volume.
//
// AES-256-XTS over units of 4096 bytes; the tweak is the unit's number in the volume. A sector of
// 512 bytes that is stored as zeroes reads as zeroes, so holes, trim and sparse copies work as
// without encryption. A sector that is written is never stored so: that would take 2^4096 tries.
//
// Every 16 bytes are encrypted by themselves, so a write that the power cuts short leaves every
// sector old or new, as on a disk.
//
// Thread rule: one thread at a time.
#pragma once

#include <array>
#include <cstdint>

#include "common/base/bytes.h"
#include "common/base/crypto/aes_xts.h"
#include "common/base/crypto/secret.h"

namespace strata::cipher {

inline constexpr uint64_t kSectorBytes = 512;
inline constexpr uint64_t kUnitBytes = 4096;

class SectorCipher {
 public:
  explicit SectorCipher(const crypto::Secret& data_key);
  ~SectorCipher();
  SectorCipher(const SectorCipher&) = delete;
  SectorCipher& operator=(const SectorCipher&) = delete;

  // Whole sectors from the offset on (CHECK). `stored` is as long as `plain`, and may be the same.
  void encrypt(uint64_t offset, Bytes plain, MutableBytes stored) noexcept;
  // In place.
  void decrypt(uint64_t offset, MutableBytes bytes) noexcept;

 private:
  void decrypt_unit(uint64_t unit, MutableBytes bytes) noexcept;

  crypto::AesXts xts_;
  std::array<std::byte, kUnitBytes> unit_{};  // of which a request has a part
};

// Re-encrypts bytes in place from one key to another; a null cipher means plaintext. Takes whole
// units from `offset` on (CHECK); all-zero units stay zero.
void reencrypt(uint64_t offset, MutableBytes bytes, SectorCipher* from, SectorCipher* to) noexcept;

}  // namespace strata::cipher
