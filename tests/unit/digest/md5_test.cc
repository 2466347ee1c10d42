#include "common/base/digest/md5.h"

#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <vector>

#include "common/base/codec/text.h"
#include "common/base/digest/md5_lanes.h"
#include "common/base/random.h"

namespace strata::digest {
namespace {

constexpr uint64_t kMd5Seed = 20261223;

ByteVector random_bytes(SeededRandom& random, size_t count) {
  ByteVector bytes(count);
  random.fill(bytes);
  return bytes;
}

std::string alone(Bytes text) {
  Md5 md5;
  md5.update(text);
  return md5.finish();
}

TEST(Md5, gives_the_published_digest) {
  EXPECT_EQ(codec::to_hex(alone(as_bytes("abc"))), "900150983cd24fb0d6963f7d28e17f72");
}

// Texts of any lengths, each begun at any place in a block, joined and left by others.
TEST(Md5, gives_the_same_together_as_alone) {
  SeededRandom random(kMd5Seed);
  for (size_t count = 1; count <= kMd5Lanes; ++count) {
    std::vector<ByteVector> texts;
    std::deque<Md5> md5s(count);
    std::vector<Md5::Rest> rests;
    for (size_t i = 0; i < count; ++i) {
      texts.push_back(random_bytes(random, random.next_u64() % 5000));
      const Bytes text(texts.back());
      const size_t begun = text.empty() ? 0 : random.next_u64() % text.size();
      md5s[i].update(text.first(begun));
      rests.push_back({&md5s[i], text.subspan(begun)});
    }
    for (int round = 0; !rests.empty(); ++round) {
      ASSERT_LT(round, 1000) << "it does not come to an end";
      std::erase_if(rests, [](const Md5::Rest& rest) { return rest.bytes.empty(); });
      if (!rests.empty()) Md5::update_together(rests, 1024);
    }
    for (size_t i = 0; i < count; ++i) EXPECT_EQ(md5s[i].finish(), alone(texts[i])) << i;
  }
}

// The number of bits that is added at the end has two halves.
TEST(Md5, counts_more_than_half_a_gigabyte_together) {
  const ByteVector piece(kMiB, std::byte{7});
  std::array<Md5, 2> together;
  Md5 one;
  for (int i = 0; i < 513; ++i) {
    std::array<Md5::Rest, 2> rests = {{{&together[0], piece}, {&together[1], piece}}};
    while (!rests[0].bytes.empty()) Md5::update_together(rests, kMiB);
    one.update(piece);
  }
  const std::string expected = one.finish();
  EXPECT_EQ(together[0].finish(), expected);
  EXPECT_EQ(together[1].finish(), expected);
}

}  // namespace
}  // namespace strata::digest
