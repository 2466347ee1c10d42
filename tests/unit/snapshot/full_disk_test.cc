// What a volume remembers of its snapshots, on a disk that is full for a while.
#include <gtest/gtest.h>

#include "blockdev/volume/snapshot/volume_state.h"
#include "tests/disk/faulty_file_system.h"
#include "tests/disk/memory_file_system.h"

namespace strata::snapshot {
namespace {

class StateOnAFullDisk : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(below_.create_directory("v").ok());
    reopen();
    ASSERT_TRUE(state_->prepare_snapshot().ok());
    state_->switch_generation();
    ASSERT_TRUE(state_->finish_snapshot({std::string(32, 'a'), "base", "own"}).ok());
  }
  void reopen() {
    state_.reset();
    state_ = VolumeState::open(files_, "v", std::string(32, '1')).value();
  }
  void fail_writes(Code code = Code::kNoSpace) {
    ASSERT_TRUE(
        files_.set_plan({.rules = {{.operation = fault::Operation::kWrite, .code = code}}}).ok());
  }
  Status mark(uint64_t chunk) { return state_->mark(std::vector<ChunkRange>{{chunk, chunk + 1}}); }
  // What the next snapshot would read.
  uint64_t changed() {
    EXPECT_TRUE(state_->prepare_snapshot().ok());
    state_->switch_generation();
    return state_->frozen()->count({0, Bitmap::kBits});
  }

  io::MemoryFileSystem below_;
  fault::FaultyFileSystem files_{below_};
  std::unique_ptr<VolumeState> state_;
};

TEST_F(StateOnAFullDisk, a_mark_is_refused_until_there_is_room_and_is_then_saved) {
  fail_writes();
  EXPECT_EQ(mark(7).error().code, Code::kNoSpace);
  EXPECT_EQ(mark(7).error().code, Code::kNoSpace);
  files_.clear_plan();
  ASSERT_TRUE(mark(7).ok());
  reopen();
  EXPECT_EQ(changed(), 1U);
}

TEST_F(StateOnAFullDisk, another_failure_lasts) {
  fail_writes(Code::kIo);
  EXPECT_FALSE(mark(7).ok());
  files_.clear_plan();
  EXPECT_FALSE(mark(7).ok());
}

TEST_F(StateOnAFullDisk, a_snapshot_that_could_not_be_given_up_does_not_hinder_the_next) {
  ASSERT_TRUE(mark(7).ok());
  ASSERT_TRUE(state_->prepare_snapshot().ok());
  fail_writes();
  EXPECT_FALSE(state_->abandon_snapshot().ok());
  files_.clear_plan();
  EXPECT_EQ(changed(), 1U);
}

TEST_F(StateOnAFullDisk, a_volume_opens_after_a_crash_within_a_snapshot_and_keeps_every_mark) {
  ASSERT_TRUE(mark(7).ok());
  EXPECT_EQ(changed(), 1U);
  ASSERT_TRUE(mark(9).ok());
  fail_writes();
  reopen();
  reopen();
  files_.clear_plan();
  EXPECT_EQ(changed(), 2U);
}

}  // namespace
}  // namespace strata::snapshot
