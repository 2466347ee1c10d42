// Which writes cannot make an object of an image longer.
#include "blockdev/volume/rbd/object_lengths.h"

#include <gtest/gtest.h>

#include "common/base/bytes.h"

namespace strata::rbd {
namespace {

TEST(ObjectLengths, cover_what_lies_before_the_last_written_byte_of_each_object) {
  ObjectLengths lengths(64 * kMiB);
  EXPECT_FALSE(lengths.cover(0, 512));
  lengths.written(3 * kMiB, 2 * kMiB);
  lengths.written(4 * kMiB, 512);
  EXPECT_TRUE(lengths.cover(0, 5 * kMiB));
  EXPECT_FALSE(lengths.cover(5 * kMiB - 512, 1024));
  EXPECT_FALSE(lengths.cover(8 * kMiB, 512));
  lengths.forget();
  EXPECT_FALSE(lengths.cover(0, 512));
}

TEST(ObjectLengths, end_where_a_trim_begins) {
  ObjectLengths lengths(64 * kMiB);
  lengths.written(0, 12 * kMiB);
  lengths.cut(kMiB, 7 * kMiB);
  EXPECT_TRUE(lengths.cover(0, kMiB));
  EXPECT_FALSE(lengths.cover(kMiB, 512));
  EXPECT_FALSE(lengths.cover(4 * kMiB, 512));
  EXPECT_TRUE(lengths.cover(8 * kMiB, 4 * kMiB));
}

TEST(ObjectLengths, are_asked_for_once_while_one_server_writes) {
  ObjectLengths lengths(64 * kMiB);
  EXPECT_EQ(lengths.begin_query(9 * kMiB), 2U);
  EXPECT_EQ(lengths.begin_query(8 * kMiB), std::nullopt);
  lengths.end_query(2, 3 * kMiB);
  EXPECT_TRUE(lengths.cover(8 * kMiB, 3 * kMiB));
  EXPECT_FALSE(lengths.cover(11 * kMiB, 512));
  EXPECT_EQ(lengths.begin_query(11 * kMiB), std::nullopt);
  lengths.forget();
  EXPECT_EQ(lengths.begin_query(11 * kMiB), 2U);
  lengths.end_query(2, 8 * kMiB);
  EXPECT_FALSE(lengths.cover(12 * kMiB, 512));
}

TEST(ObjectLengths, are_not_learned_from_a_query_that_may_have_passed_a_trim) {
  ObjectLengths lengths(64 * kMiB);
  EXPECT_EQ(lengths.begin_query(0), 0U);
  lengths.cut(kMiB, 7 * kMiB);
  lengths.end_query(0, 4 * kMiB);
  EXPECT_FALSE(lengths.cover(kMiB, 512));
  EXPECT_EQ(lengths.begin_query(4 * kMiB), std::nullopt);
}

TEST(ObjectLengths, of_one_object_say_nothing_of_another_however_large_the_image) {
  ObjectLengths lengths(64 * kMiB);
  for (uint64_t offset = uint64_t{1} << 44U; offset >= 4 * kMiB; offset /= 2) {
    lengths.written(offset, 4096);
    EXPECT_TRUE(lengths.cover(offset, 4096));
    EXPECT_FALSE(lengths.cover(0, 4096));
    EXPECT_FALSE(lengths.cover(offset / 2, 4096));
  }
}

}  // namespace
}  // namespace strata::rbd
