#include <gtest/gtest.h>

#include <array>

#include "blockdev/volume/rbd/extent_scanner.h"
#include "blockdev/volume/rbd/peer_notifier.h"

namespace strata::rbd {
namespace {

using volume::ByteRange;

std::vector<std::pair<uint64_t, bool>> extents(uint64_t offset, uint64_t length,
                                               const std::vector<ByteRange>& data,
                                               size_t room = 8) {
  std::array<device::Extent, 8> into;
  const size_t count = describe_extents(offset, length, data, std::span(into).first(room));
  std::vector<std::pair<uint64_t, bool>> out;
  for (size_t i = 0; i < count; ++i) out.emplace_back(into.at(i).length, into.at(i).hole);
  return out;
}
using Expected = std::vector<std::pair<uint64_t, bool>>;

TEST(ExtentTellerTest, holes_are_what_has_no_data) {
  EXPECT_EQ(extents(0, 100, {}), (Expected{{100, true}}));
  EXPECT_EQ(extents(0, 100, {{0, 100}}), (Expected{{100, false}}));
  EXPECT_EQ(extents(10, 90, {{0, 20}, {40, 10}}),
            (Expected{{10, false}, {20, true}, {10, false}, {50, true}}));
  EXPECT_EQ(extents(0, 50, {{40, 20}, {80, 10}}), (Expected{{40, true}, {10, false}}));
}

TEST(ExtentTellerTest, neighbours_are_one_and_room_ends_the_list) {
  EXPECT_EQ(extents(0, 60, {{0, 10}, {10, 10}, {30, 10}}),
            (Expected{{20, false}, {10, true}, {10, false}, {20, true}}));
  EXPECT_EQ(extents(0, 60, {{0, 10}, {30, 10}}, 1), (Expected{{10, false}}));
  EXPECT_EQ(extents(0, 60, {{0, 10}, {30, 10}}, 2), (Expected{{10, false}, {20, true}}));
  EXPECT_EQ(extents(0, 60, {{10, 10}, {20, 10}}, 1), (Expected{{10, true}}));
}

// Two clients answered, the second with a word; a third did not.
constexpr std::string_view kAnswer(
    "\2\0\0\0"
    "\7\0\0\0\0\0\0\0"
    "\1\0\0\0\0\0\0\0"
    "\0\0\0\0"
    "\x09\1\0\0\0\0\0\0"
    "\2\0\0\0\0\0\0\0"
    "\3\0\0\0yes"
    "\1\0\0\0"
    "\5\0\0\0\0\0\0\0"
    "\1\0\0\0\0\0\0\0",
    67);

TEST(BulletinTest, those_who_answered_are_found) {
  EXPECT_EQ(responding_clients(as_bytes(kAnswer)), (std::set<uint64_t>{7, 0x109}));
}

TEST(BulletinTest, an_answer_that_is_cut_off_names_nobody) {
  // Up to the end of the second answer.
  for (size_t bytes = 0; bytes < 47; ++bytes) {
    EXPECT_TRUE(responding_clients(as_bytes(kAnswer.substr(0, bytes))).empty()) << bytes;
  }
}

}  // namespace
}  // namespace strata::rbd
