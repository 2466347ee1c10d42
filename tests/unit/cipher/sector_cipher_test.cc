#include "blockdev/device/cipher/sector_cipher.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "common/base/random.h"

namespace strata::cipher {
namespace {

constexpr uint64_t kBytes = 4 * kUnitBytes;

crypto::Secret key_of(char c) {
  return crypto::Secret(as_bytes(std::string(crypto::kKeyBytes, c)));
}

ByteVector random_bytes(uint64_t seed) {
  SeededRandom random(seed);
  ByteVector out(kBytes);
  random.fill(out);
  return out;
}

TEST(SectorCipher, a_part_of_a_unit_is_stored_as_it_would_be_with_the_rest) {
  SectorCipher cipher(key_of('k'));
  const ByteVector plain = random_bytes(1);
  ByteVector whole(kBytes);
  cipher.encrypt(0, plain, whole);
  for (uint64_t from = 0; from < kBytes; from += kSectorBytes) {
    for (uint64_t length = kSectorBytes; from + length <= kBytes; length += 3 * kSectorBytes) {
      ByteVector part(length);
      cipher.encrypt(from, Bytes(plain).subspan(from, length), part);
      ASSERT_TRUE(std::ranges::equal(part, Bytes(whole).subspan(from, length))) << from;
      cipher.decrypt(from, part);
      ASSERT_TRUE(std::ranges::equal(part, Bytes(plain).subspan(from, length))) << from;
    }
  }
}

TEST(SectorCipher, a_sector_that_is_stored_as_zeroes_reads_as_zeroes_whatever_is_beside_it) {
  SectorCipher cipher(key_of('k'));
  ByteVector plain = random_bytes(2);
  ByteVector stored(kBytes);
  cipher.encrypt(0, plain, stored);
  for (const uint64_t sector : {1, 2, 9, 24, 25, 26, 27, 28, 29, 30, 31}) {
    std::fill_n(stored.begin() + static_cast<ptrdiff_t>(sector * kSectorBytes), kSectorBytes,
                std::byte{0});
    std::fill_n(plain.begin() + static_cast<ptrdiff_t>(sector * kSectorBytes), kSectorBytes,
                std::byte{0});
  }
  cipher.decrypt(0, stored);
  EXPECT_EQ(stored, plain);
}

TEST(SectorCipher, equal_bytes_are_stored_differently_at_every_place_and_with_every_key) {
  SectorCipher cipher(key_of('k'));
  SectorCipher other(key_of('o'));
  const ByteVector plain(kBytes, std::byte{7});
  ByteVector stored(kBytes);
  ByteVector beside(kBytes);
  cipher.encrypt(0, plain, stored);
  other.encrypt(0, plain, beside);
  EXPECT_NE(stored, beside);
  for (uint64_t at = 16; at < kBytes; at += 16) {
    ASSERT_FALSE(std::ranges::equal(Bytes(stored).first(16), Bytes(stored).subspan(at, 16))) << at;
  }
}

TEST(Recode, brings_bytes_from_any_key_to_any_other_and_leaves_holes) {
  SectorCipher first(key_of('1'));
  SectorCipher second(key_of('2'));
  ByteVector plain = random_bytes(3);
  std::fill_n(plain.begin() + kUnitBytes, kUnitBytes, std::byte{0});
  ByteVector bytes = plain;
  const auto hole = [&] { return Bytes(bytes).subspan(kUnitBytes, kUnitBytes); };
  const auto is_hole = [&] {
    return std::ranges::all_of(hole(), [](std::byte one) { return one == std::byte{0}; });
  };
  reencrypt(kUnitBytes, bytes, nullptr, &first);
  EXPECT_TRUE(is_hole());
  reencrypt(kUnitBytes, bytes, &first, &second);
  EXPECT_TRUE(is_hole());
  ByteVector read = bytes;
  second.decrypt(kUnitBytes, read);
  EXPECT_EQ(read, plain);
  reencrypt(kUnitBytes, bytes, &second, nullptr);
  EXPECT_EQ(bytes, plain);
}

}  // namespace
}  // namespace strata::cipher
