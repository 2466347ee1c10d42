// SectorCipher: encrypts and decrypts the sectors of a volume.
//
// AES-256-XTS over units of 4096 bytes; the tweak is the unit's number in the volume. A sector of
// 512 bytes that is stored as zeroes reads as zeroes, so holes, trim and sparse copies work as
// without encryption. A written sector encrypts to all zeroes with a probability of only 2^-4096.
//
// Each 16-byte block is encrypted independently, so a write torn by a power cut leaves every sector
// old or new, as on a plain disk.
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

  // Takes whole sectors (CHECK). `stored` is as long as `plain`, and may be the same buffer.
  void encrypt(uint64_t offset, Bytes plain, MutableBytes stored) noexcept;
  // In place.
  void decrypt(uint64_t offset, MutableBytes bytes) noexcept;

 private:
  void decrypt_unit(uint64_t unit, MutableBytes bytes) noexcept;

  crypto::AesXts xts_;
  std::array<std::byte, kUnitBytes> unit_{};  // scratch buffer for a partial unit
};

// Re-encrypts bytes in place from one key to another; a null cipher means plaintext. Takes whole
// units from `offset` on (CHECK); all-zero units stay zero.
void reencrypt(uint64_t offset, MutableBytes bytes, SectorCipher* from, SectorCipher* to) noexcept;

}  // namespace strata::cipher
