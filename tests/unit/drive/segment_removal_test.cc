// A segment goes only when two sources agree on it, and when its values have good copies.
#include "tests/unit/drive/index_fixture.h"

namespace strata::drive {
namespace {

class SegmentRemoval : public IndexFixture {
 protected:
  static constexpr size_t kValues = 20;
  static std::string value(std::string_view of) { return std::string(of).append(8'000, 'v'); }
  static Status check(std::string_view of, std::string_view read) {
    return read == value(of) ? Status() : Error(Code::kCorrupt, "it is not what was put");
  }

  void SetUp() override {
    IndexFixture::SetUp();
    for (size_t i = 0; i < kValues; ++i) {
      put(Table::kData, key(i), value(key(i)));
      put(Table::kBlobs, key(i), "owned");
    }
    ASSERT_TRUE(index_->end_segment(here).ok());
    ASSERT_TRUE(index_->checkpoint().ok());
    first_ = index_->segments().value().front();
  }
  void expect_all_values() {
    for (size_t i = 0; i < kValues; ++i) ASSERT_TRUE(check(key(i), get(Table::kData, key(i))).ok());
  }
  bool is_there() { return disk_.info(path(1)).ok(); }

  SegmentUsage first_;
};

TEST_F(SegmentRemoval, not_on_the_word_of_a_walk_that_missed_values) {
  for (const bool records_are_damaged : {false, true}) {
    if (records_are_damaged) tests::flip_in_file(disk_, path(1), 3);
    SegmentUsage missed = first_;
    missed.values = 0;
    EXPECT_EQ(index_->remove_segment(missed, here, check).error().reason, kReasonIndexDamaged);
    ASSERT_TRUE(is_there());
    expect_all_values();
  }
}

TEST_F(SegmentRemoval, also_when_its_records_are_damaged) {
  tests::flip_in_file(disk_, path(1), 3);
  ASSERT_TRUE(index_->remove_segment(first_, here, check).ok());
  EXPECT_FALSE(is_there());
  expect_all_values();
}

TEST_F(SegmentRemoval, reads_that_are_wrong_for_a_while_spoil_nothing) {
  const fault::FaultRule flips{.operation = fault::Operation::kRead,
                               .path_contains = segment_name(1),
                               .effect = fault::Effect::kFlipBit,
                               .times = 12};
  ASSERT_TRUE(faulty_.set_plan({.seed = 1, .rules = {flips}}).ok());
  for (int tries = 0; tries < 12 && is_there(); ++tries) {
    (void)index_->remove_segment(first_, here, check);
  }
  ASSERT_TRUE(faulty_.set_plan({}).ok());
  EXPECT_FALSE(is_there());
  expect_all_values();
}

TEST_F(SegmentRemoval, a_copy_that_does_not_read_back_is_written_again) {
  const uint64_t copies_at = end();
  bool first = true;
  const auto lose_the_first = [&](const std::function<Status()>& work) -> Status {
    TRY(work());
    if (std::exchange(first, false)) tests::zero_in_file(disk_, path(2), copies_at + 8'192, 4'096);
    return {};
  };
  ASSERT_TRUE(index_->remove_segment(first_, lose_the_first, check).ok());
  ASSERT_TRUE(open().ok());
  expect_all_values();
}

TEST_F(SegmentRemoval, a_bad_copy_that_an_interrupted_attempt_left_is_written_again) {
  const uint64_t copies_at = end();
  const auto then_killed = [](const std::function<Status()>& work) -> Status {
    TRY(work());
    return Error(Code::kClosed, "killed");
  };
  ASSERT_FALSE(index_->remove_segment(first_, then_killed, check).ok());
  stop();
  tests::zero_in_file(disk_, path(2), copies_at + 8'192, 4'096);
  ASSERT_TRUE(open().ok());
  ASSERT_TRUE(index_->remove_segment(index_->segments().value().front(), here, check).ok());
  expect_all_values();
}

TEST_F(SegmentRemoval, one_that_is_cut_or_missing_is_known_as_that) {
  EXPECT_FALSE(first_.lost_values);
  tests::cut_file(disk_, path(1), first_.bytes / 2);
  const SegmentUsage cut = index_->segments().value().front();
  EXPECT_TRUE(cut.lost_values);
  EXPECT_EQ(index_->remove_segment(cut, here, check).error().code, Code::kCorrupt);
  ASSERT_TRUE(disk_.remove_file(path(1)).ok());
  EXPECT_TRUE(index_->segments().value().front().lost_values);
}

}  // namespace
}  // namespace strata::drive
