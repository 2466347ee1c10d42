#include "common/base/descriptors.h"

#include <gtest/gtest.h>
#include <sys/eventfd.h>

#include <vector>

namespace strata {
namespace {

TEST(Descriptors, connections_leave_more_of_them_than_requests) {
  const auto limit = static_cast<int>(descriptors_max());
  ASSERT_GE(limit, 64);
  EXPECT_TRUE(may_use(limit / 2, DescriptorUse::kConnection));
  EXPECT_FALSE(may_use(limit - limit / 6, DescriptorUse::kConnection));
  EXPECT_TRUE(may_use(limit - limit / 6, DescriptorUse::kObjectFile));
  EXPECT_FALSE(may_use(limit - 1, DescriptorUse::kObjectFile));
  EXPECT_TRUE(may_use(-1, DescriptorUse::kObjectFile)) << "a file without one takes none";
}

TEST(Descriptors, one_moves_down_to_what_has_become_free) {
  std::vector<UniqueFd> taken;
  for (int i = 0; i < 4; ++i) taken.emplace_back(eventfd(0, EFD_CLOEXEC));
  const int lowest = taken.front().get();
  UniqueFd last = std::move(taken.back());
  const int before = last.get();
  last = dup_to_lowest(std::move(last));
  EXPECT_EQ(last.get(), before);
  taken.front().reset();
  last = dup_to_lowest(std::move(last));
  EXPECT_EQ(last.get(), lowest);
}

}  // namespace
}  // namespace strata
