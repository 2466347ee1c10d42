// SectorCipher: key derivation, and AES-XTS over whole and partial units.
#include "blockdev/device/cipher/sector_cipher.h"

#include <algorithm>
#include <cstring>

#include "common/base/check.h"
#include "common/base/digest/checksum.h"
#include "common/base/zeros.h"

namespace strata::cipher {
namespace {

crypto::Secret derived(const crypto::Secret& data_key, std::string_view label) {
  std::string raw = digest::hmac_sha256(data_key.bytes(), as_bytes(label));
  const crypto::Secret out(as_bytes(raw));
  crypto::wipe(std::as_writable_bytes(std::span(raw)));
  return out;
}

// Calls step(unit, offset in the unit, part of the range) for each XTS unit of the range.
template <typename Step>
void for_units(uint64_t offset, uint64_t length, Step step) noexcept {
  CHECK((offset | length) % kSectorBytes == 0, "a volume is encrypted by whole sectors");
  for (uint64_t done = 0; done < length;) {
    const uint64_t skip = (offset + done) % kUnitBytes;
    const uint64_t bytes = std::min(length - done, kUnitBytes - skip);
    step((offset + done) / kUnitBytes, skip, done, bytes);
    done += bytes;
  }
}

}  // namespace

SectorCipher::SectorCipher(const crypto::Secret& data_key)
    : xts_(derived(data_key, "strata volume data 1"), derived(data_key, "strata volume place 1")) {}

SectorCipher::~SectorCipher() {
  crypto::wipe(unit_);
}

void SectorCipher::encrypt(uint64_t offset, Bytes plain, MutableBytes stored) noexcept {
  CHECK(plain.size() == stored.size());
  for_units(offset, plain.size(), [&](uint64_t unit, uint64_t skip, uint64_t at, uint64_t bytes) {
    if (bytes == kUnitBytes) {
      return xts_.encrypt(unit, plain.subspan(at, bytes), stored.subspan(at, bytes));
    }
    // The unit's other sectors do not affect the ciphertext of these.
    std::memcpy(&unit_.at(skip), &plain[at], bytes);
    xts_.encrypt(unit, unit_, unit_);
    std::memcpy(&stored[at], &unit_.at(skip), bytes);
  });
}

void SectorCipher::decrypt(uint64_t offset, MutableBytes stored) noexcept {
  for_units(offset, stored.size(), [&](uint64_t unit, uint64_t skip, uint64_t at, uint64_t bytes) {
    if (bytes == kUnitBytes) return decrypt_unit(unit, stored.subspan(at, bytes));
    std::memcpy(&unit_.at(skip), &stored[at], bytes);
    decrypt_unit(unit, unit_);
    std::memcpy(&stored[at], &unit_.at(skip), bytes);
  });
}

void SectorCipher::decrypt_unit(uint64_t unit, MutableBytes bytes) noexcept {
  constexpr uint64_t kSectors = kUnitBytes / kSectorBytes;
  std::array<bool, kSectors> zero{};
  uint64_t zeroes = 0;
  for (uint64_t i = 0; i < kSectors; ++i) {
    zero.at(i) = is_zero(bytes.subspan(i * kSectorBytes, kSectorBytes));
    zeroes += zero.at(i) ? 1 : 0;
  }
  if (zeroes == kSectors) return;
  xts_.decrypt(unit, bytes, bytes);
  for (uint64_t i = 0; zeroes != 0 && i < kSectors; ++i) {
    if (zero.at(i)) std::memset(&bytes[i * kSectorBytes], 0, kSectorBytes);
  }
}

void reencrypt(uint64_t offset, MutableBytes bytes, SectorCipher* from, SectorCipher* to) noexcept {
  CHECK((offset | bytes.size()) % kUnitBytes == 0);
  for (uint64_t at = 0; at < bytes.size(); at += kUnitBytes) {
    const MutableBytes unit = bytes.subspan(at, kUnitBytes);
    if (is_zero(unit)) continue;
    if (from != nullptr) from->decrypt(offset + at, unit);
    if (to != nullptr) to->encrypt(offset + at, unit, unit);
  }
}

}  // namespace strata::cipher
