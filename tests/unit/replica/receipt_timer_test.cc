// Receipts are sent from the drives' loop, while commits run and drives fail and return.
#include <gtest/gtest.h>

#include "tests/unit/replica/failing_drives.h"

namespace strata::store::local {
namespace {

TEST(ReceiptTimer, gives_no_receipt_for_a_write_that_a_drive_lacks) {
  constexpr size_t kWritesInARound = 40;
  const FailingDrives::Numbers all = {0, 1, 2, 3};
  for (const auto durability : {drive::Durability::kStrict, drive::Durability::kRelaxed}) {
    FailingDrives set(all.size(), 3);
    set.fixture.durability = durability;
    set.fixture.receipt_period = std::chrono::milliseconds(1);
    ASSERT_TRUE(set.starts(all));
    size_t written = 0;
    for (const size_t failing : all) {
      set.fail_log_writes(failing, 0);
      for (size_t i = 0; i < kWritesInARound; ++i) {
        ASSERT_TRUE(set.fixture.put(std::to_string(written++), "value").ok());
      }
      if (failing == all.back()) break;
      ASSERT_TRUE(set.bring_back(failing).ok());
      ASSERT_TRUE(set.fixture.resync().ok());
    }
    ASSERT_TRUE(set.starts({1, 2, 3}));
    ASSERT_TRUE(set.starts(all));
    EXPECT_EQ(set.fixture.scan().value().size(), written);
  }
}

}  // namespace
}  // namespace strata::store::local
