// With an even number of copies, half of the drives may start. So two starts can share no drive;
// neither begins a generation or an epoch.
#include <gtest/gtest.h>

#include "tests/unit/replica/failing_drives.h"

namespace strata::store::local {
namespace {

TEST(DisjointStarts, an_absent_drive_does_not_outrank_three_of_four_that_acknowledged_a_write) {
  FailingDrives set(4, 4);
  ASSERT_TRUE(set.starts({0, 1, 2, 3}));
  ASSERT_TRUE(set.starts({0, 1}));
  ASSERT_TRUE(set.starts({0, 1}));

  ASSERT_TRUE(set.starts({2, 3}));
  ASSERT_TRUE(drive::discard_index(set.disk(1), "/d1").ok());
  ASSERT_TRUE(set.bring_back(1).ok());
  ASSERT_TRUE(set.fixture.resync().ok());
  ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
  ASSERT_TRUE(set.starts({0, 1, 2, 3}));
  EXPECT_TRUE(set.serves("acknowledged"));
}

TEST(DisjointStarts, the_other_half_returns_without_a_start) {
  FailingDrives set(4, 4);
  ASSERT_TRUE(set.starts({0, 1, 2, 3}));
  ASSERT_TRUE(set.starts({0, 1}));
  ASSERT_TRUE(set.starts({2, 3}));
  EXPECT_TRUE(set.bring_back(0).ok());
  EXPECT_TRUE(set.bring_back(1).ok());
  ASSERT_TRUE(set.fixture.resync().ok());
  ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
  ASSERT_TRUE(set.starts({0, 1}));
  EXPECT_TRUE(set.serves("acknowledged"));
}

TEST(DisjointStarts, a_drive_that_took_part_in_no_other_start_returns_to_half_of_the_drives) {
  FailingDrives set(4, 4);
  ASSERT_TRUE(set.starts({0, 1, 2, 3}));
  ASSERT_TRUE(set.starts({2, 3}));
  set.fail_log_writes(3, 0);
  ASSERT_TRUE(set.bring_back(0).ok());
  ASSERT_TRUE(set.fixture.resync().ok());
  ASSERT_TRUE(set.bring_back(3).ok());
  ASSERT_TRUE(set.fixture.resync().ok());
  EXPECT_TRUE(set.fixture.put("acknowledged", "value").ok());
}

// A write needs both drives, so none is left that could outrank them.
TEST(DisjointStarts, two_copies_lose_nothing) {
  for (uint64_t skip = 0; skip < 6; ++skip) {
    SCOPED_TRACE(skip);
    FailingDrives set(2, 2);
    ASSERT_TRUE(set.starts({0, 1}));
    ASSERT_TRUE(set.starts({0}));
    (void)set.starts({0}, {0}, skip);

    ASSERT_TRUE(set.starts({1}));
    if (!set.bring_back(0).ok()) {
      ASSERT_GT(skip, 0U) << "only a drive with a later epoch is refused";
      ASSERT_TRUE(set.starts({0, 1}));
    }
    ASSERT_TRUE(set.fixture.resync().ok());
    ASSERT_TRUE(set.fixture.put("acknowledged", "value").ok());
    ASSERT_TRUE(set.starts({0, 1}));
    EXPECT_TRUE(set.serves("acknowledged"));
  }
}

}  // namespace
}  // namespace strata::store::local
