#include "common/base/digest/xxh3_uncached.h"

#include <gtest/gtest.h>

#include "common/base/digest/checksum.h"

namespace strata::digest {
namespace {

TEST(Xxh3Uncached, equals_xxh3_at_every_length_and_seed) {
  ByteVector text(64 * kKiB);
  for (size_t i = 0; i < text.size(); ++i) text[i] = static_cast<std::byte>(i * i >> 5);
  for (size_t length = 0; length <= text.size(); length += length < 4 * kKiB ? 1 : 4 * kKiB) {
    const Bytes bytes = Bytes(text).last(length);
    for (const uint64_t seed : {uint64_t{7}, uint64_t{7}, uint64_t{0}, uint64_t{7}, ~uint64_t{0}}) {
      ASSERT_EQ(xxh3_uncached(bytes, seed), xxh3(bytes, seed)) << length << " " << seed;
    }
  }
}

}  // namespace
}  // namespace strata::digest
