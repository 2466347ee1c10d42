#include "common/base/digest/wide_registers.h"

#include <gtest/gtest.h>

#include "common/base/digest/checksum.h"
#include "common/base/digest/crc32c.h"
#include "common/base/digest/xxh3_uncached.h"

#if defined(__x86_64__)
#include <cpuid.h>

namespace strata::digest {
namespace {

// The processor's own record of it (XINUSE); false where it keeps none.
bool upper_halves_are_in_use() {
  static const bool kTells = [] {
    unsigned a = 0, b = 0, c = 0, d = 0;
    return __builtin_cpu_supports("avx") && __get_cpuid_count(0xd, 1, &a, &b, &c, &d) != 0 &&
           (a & 4) != 0;
  }();
  if (!kTells) return false;
  unsigned low = 0, high = 0;
  __asm__ volatile("xgetbv" : "=a"(low), "=d"(high) : "c"(1));
  return (low & 4) != 0;
}

TEST(WideRegisters, no_digest_leaves_them_in_use) {
  const ByteVector bytes(4 * kKiB, std::byte{7});
  clear_wide_registers();
  const bool when_clear = upper_halves_are_in_use();  // a processor may always say so
  const auto leaves_them = [when_clear](auto digest) {
    digest();
    return upper_halves_are_in_use() && !when_clear;
  };
  EXPECT_FALSE(leaves_them([&] { return xxh3(bytes, 1); }));
  EXPECT_FALSE(leaves_them([&] { return xxh3_uncached(bytes, 1); }));
  EXPECT_FALSE(leaves_them([&] { return crc32c(bytes, 0); }));
  Xxh3 in_pieces;
  EXPECT_FALSE(leaves_them([&] { in_pieces.update(bytes); }));
  for (const ChecksumAlgorithm algorithm : kChecksumAlgorithms) {
    const std::unique_ptr<Hasher> hasher = make_hasher(algorithm);
    EXPECT_FALSE(leaves_them([&] { hasher->update(bytes); })) << checksum_name(algorithm);
  }
}

}  // namespace
}  // namespace strata::digest
#endif
