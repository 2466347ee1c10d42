#include "common/base/crypto/aes_xts.h"

#include <gtest/gtest.h>

#include "common/base/codec/text.h"

namespace strata::crypto {
namespace {

constexpr size_t kVectorBytes = 512;

struct Vector {
  uint64_t unit;
  const char* first;  // 32 bytes of the ciphertext
  const char* last;
};

// IEEE 1619-2007, annex B, vectors 10, 11 and 14: the plaintext counts from 00 to ff, twice.
constexpr Vector kVectors[] = {
    {0xff, "1c3b3a102f770386e4836c99e370cf9bea00803f5e482357a4ae12d414a3e63b",
     "773dad38014bd2092fa755c824bb5e54c4f36ffda9fcea70b9c6e693e148c151"},
    {0xffff, "77a31251618a15e6b92d1d66dffe7b50b50bad552305ba0217a610688eff7e11",
     "54fbff89eeaeea791f4a7ab1f9868294a4f9e27b42af8100cb9d59cef9645803"},
    {0xffffffffff, "64497e5a831e4a932c09be3e5393376daa599548b816031d224bbf50a818ed23",
     "6975be5e0b4efce51cd3e70c25a1fbbbd609d273ad5b0d59631c531f6a0a57b9"},
};

Secret secret(std::string_view hex) {
  return Secret(as_bytes(codec::from_hex(hex).value()));
}

TEST(AesXts, agrees_with_the_published_test_vectors) {
  AesXts xts(secret("2718281828459045235360287471352662497757247093699959574966967627"),
             secret("3141592653589793238462643383279502884197169399375105820974944592"));
  ByteVector plain(kVectorBytes);
  for (size_t i = 0; i < plain.size(); ++i) plain[i] = static_cast<std::byte>(i);
  for (const Vector& vector : kVectors) {
    ByteVector sealed(kVectorBytes);
    xts.encrypt(vector.unit, plain, sealed);
    EXPECT_EQ(codec::to_hex(Bytes(sealed).first(32)), vector.first);
    EXPECT_EQ(codec::to_hex(Bytes(sealed).last(32)), vector.last);
    xts.decrypt(vector.unit, sealed, sealed);
    EXPECT_EQ(sealed, plain);
  }
}

}  // namespace
}  // namespace strata::crypto
