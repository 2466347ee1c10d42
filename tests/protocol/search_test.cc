// Every history up to small bounds keeps the promises, and each rule of the protocol is needed.
#include "tests/protocol/search.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/support/sweep.h"

namespace strata::protocol_model {
namespace {

constexpr Budget kOneStart{.starts = 1, .writes = 1, .faults = 1};
constexpr Budget kKills{.starts = 2, .writes = 1, .faults = 1};
constexpr Budget kTwoKills{.starts = 2, .writes = 1, .faults = 2};
constexpr Budget kReturns{.starts = 1, .writes = 1, .faults = 1, .outages = 1, .returns = 1};
constexpr Budget kMoves{.starts = 1, .writes = 1, .outages = 2, .commands = 1};
constexpr Budget kTwoCommands{.starts = 1, .writes = 1, .outages = 1, .returns = 1, .commands = 2};
constexpr Budget kKilledMoves{.writes = 1, .faults = 1, .commands = 1};
constexpr Budget kResumedMoves{.starts = 1, .writes = 1, .faults = 1, .commands = 1};
constexpr Budget kFailingMoves{.starts = 1, .writes = 1, .faults = 1, .outages = 1, .commands = 1};
constexpr Budget kLostIndex{.starts = 2, .writes = 1, .returns = 1, .lost_indexes = 1};
constexpr Budget kKilledRefill{.starts = 2, .writes = 1, .faults = 1, .lost_indexes = 1};
constexpr Budget kRestore{.starts = 3, .writes = 1, .restores = 1};
constexpr Budget kRestoreAndReturn{.starts = 2, .writes = 1, .returns = 1, .restores = 1};
constexpr Budget kKilledRestore{.starts = 2, .writes = 1, .faults = 1, .restores = 1};
constexpr Budget kKilledLateRestore{.starts = 3, .writes = 1, .faults = 1, .restores = 1};
constexpr Budget kTwoRestores{.starts = 2, .writes = 2, .restores = 2};
constexpr Budget kRestoredMove{.starts = 1, .writes = 1, .commands = 1, .restores = 1};

constexpr Budget kLive{
    .starts = 1, .writes = 1, .outages = 1, .returns = 1, .restores = 1, .live = 1};
constexpr Budget kLiveTwice{.starts = 2, .writes = 2, .restores = 2, .live = 1};
constexpr Budget kLiveWrites{.starts = 1, .writes = 2, .outages = 1, .restores = 1, .live = 1};
constexpr Budget kLiveKilled{
    .starts = 1, .writes = 1, .faults = 1, .outages = 1, .restores = 1, .live = 1};
constexpr Budget kLiveKilledWrites{.starts = 1, .writes = 2, .faults = 1, .restores = 1, .live = 1};
constexpr Budget kLiveMove{
    .starts = 1, .writes = 1, .outages = 1, .commands = 1, .restores = 1, .live = 1};
constexpr Budget kFailedWrite{.starts = 1, .writes = 2, .faults = 1};

constexpr Budget kLoss{.starts = 2, .writes = 1, .outages = 1, .returns = 1, .losses = 1};
constexpr Budget kKilledLoss{.starts = 2, .writes = 1, .faults = 1, .losses = 1};
constexpr Budget kLossAndWrites{.starts = 2, .writes = 2, .losses = 1};
constexpr Budget kTwoLosses{.starts = 3, .writes = 2, .losses = 2};
constexpr Budget kLossInMove{.starts = 1, .writes = 1, .faults = 1, .commands = 1, .losses = 1};
constexpr Budget kLossAndIndex{.starts = 2, .writes = 1, .lost_indexes = 1, .losses = 1};
constexpr Budget kAcceptedCopy{.starts = 3, .writes = 1, .restores = 1, .losses = 1};
constexpr Budget kKilledCopy{.starts = 2, .writes = 1, .faults = 1, .restores = 1, .losses = 1};
constexpr Budget kCopyAndReturn{
    .starts = 2, .writes = 1, .outages = 1, .returns = 1, .restores = 1, .losses = 1};
constexpr Budget kKilledUnion{
    .starts = 2, .writes = 1, .faults = 1, .outages = 1, .returns = 1, .restores = 1, .losses = 1};
constexpr Budget kCopyPutBack{.starts = 2, .writes = 1, .restores = 2, .losses = 1};
constexpr Budget kLiveLoss{.starts = 2, .writes = 1, .restores = 1, .live = 1, .losses = 1};

struct Theme {
  const char* name;
  Budget budget;
  int drives_max;        // in a plain run
  int whole_drives_max;  // in the complete sweep
};

constexpr auto kThemes =
    std::to_array<Theme>({{"one_start", kOneStart, 5, 6},
                          {"kills", kKills, 4, 5},
                          {"two_kills", kTwoKills, 3, 4},
                          {"returns", kReturns, 3, 5},
                          {"moves", kMoves, 3, 4},
                          {"two_commands", kTwoCommands, 2, 3},
                          {"killed_moves", kKilledMoves, 3, 5},
                          {"resumed_moves", kResumedMoves, 2, 4},
                          {"failing_moves", kFailingMoves, 2, 3},
                          {"lost_index", kLostIndex, 4, 5},
                          {"killed_refill", kKilledRefill, 3, 4},
                          {"restore", kRestoreAndReturn, 4, 5},
                          {"killed_restore", kKilledRestore, 3, 4},
                          {"two_restores", kTwoRestores, 3, 4},
                          {"late_restore", kRestore, 3, 4},
                          {"killed_late_restore", kKilledLateRestore, 2, 3},
                          {"restored_move", kRestoredMove, 3, 4},
                          {"live_backup", kLive, 3, 4},
                          {"live_backup_twice", kLiveTwice, 2, 3},
                          {"live_backup_writes", kLiveWrites, 3, 4},
                          {"live_backup_killed", kLiveKilled, 3, 4},
                          {"live_backup_killed_writes", kLiveKilledWrites, 3, 4},
                          {"live_backup_move", kLiveMove, 2, 3},
                          {"failed_write", kFailedWrite, 3, 5},
                          {"loss", kLoss, 3, 4},
                          {"loss_killed", kKilledLoss, 3, 4},
                          {"loss_after_two_writes", kLossAndWrites, 3, 5},
                          {"loss_twice", kTwoLosses, 2, 4},
                          {"loss_in_a_move", kLossInMove, 2, 3},
                          {"loss_and_lost_index", kLossAndIndex, 3, 5},
                          {"loss_of_a_copy", kAcceptedCopy, 2, 3},
                          {"loss_of_a_copy_killed", kKilledCopy, 2, 3},
                          {"loss_of_a_copy_and_return", kCopyAndReturn, 2, 3},
                          {"loss_and_killed_union", kKilledUnion, 2, 3},
                          {"loss_of_a_copy_put_back", kCopyPutBack, 3, 4},
                          {"loss_and_live_backup", kLiveLoss, 3, 4}});

class EveryHistory : public ::testing::TestWithParam<Theme> {};

TEST_P(EveryHistory, loses_nothing_and_comes_back) {
  tests::Sweep sweep;
  const Theme& theme = GetParam();
  const int drives_max = sweep.whole() ? theme.whole_drives_max : theme.drives_max;
  for (int drives = 1; drives <= drives_max; ++drives) {
    for (int copies = 1; copies <= std::min(drives, 5); ++copies) {
      const Shape shape{drives, static_cast<uint32_t>(copies), theme.budget.commands};
      const Findings findings = search(shape, theme.budget);
      fmt::print("{} copies on {} drives: {} states, {} runs\n", copies, drives, findings.states,
                 findings.runs);
      ASSERT_TRUE(findings.violation.empty()) << findings.violation;
      sweep.count(findings.runs > findings.states);
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Protocol, EveryHistory, ::testing::ValuesIn(kThemes),
                         [](const auto& one) { return one.param.name; });

struct Mutant {
  const char* name;
  Shape shape;
  Budget budget;
  const char* harm;
};

constexpr const char* kStale = "serves without an acknowledged write";
constexpr const char* kErased = "an acknowledged write is erased";
constexpr const char* kStuck = "the server does not come back";

constexpr auto kMutants = std::to_array<Mutant>({
    {"read_quorum", {3, 3, 0, Without::kReadQuorum}, kKills, kStale},
    {"true_majority", {2, 2, 0, Without::kTrueMajority}, kKills, kStuck},
    {"old_majority", {3, 3, 1, Without::kOldMajority}, kMoves, kStale},
    {"new_majority", {1, 1, 1, Without::kNewMajority}, kResumedMoves, kStale},
    {"promise", {3, 3, 0, Without::kPromise}, kKills, kStuck},
    {"confirmation", {3, 2, 0, Without::kConfirmation}, kRestore, kErased},
    {"separate_rounds", {3, 3, 0, Without::kSeparateRounds}, kKills, kStuck},
    {"withdrawal", {2, 2, 0, Without::kWithdrawal}, kKills, "a refused change is stored"},
    {"random_ids", {3, 2, 0, Without::kRandomIds}, kRestore, kErased},
    {"attendance", {3, 2, 0, Without::kAttendance}, kRestore, kErased},
    {"older_copy_mark", {3, 2, 0, Without::kOlderCopyMark}, kKilledLateRestore, kErased},
    {"empty_log_check", {3, 3, 0, Without::kEmptyLogCheck}, kKilledRefill, kStale},
    {"return_check", {2, 2, 0, Without::kReturnCheck}, kRestoreAndReturn, kStale},
    {"last_generation", {3, 2, 0, Without::kLastGeneration}, kLive, kStale},
    {"branches", {3, 3, 0, Without::kBranches}, kLiveWrites, kErased},
    {"recount", {3, 3, 0, Without::kRecount}, kLiveKilled, kErased},
    {"failures", {3, 2, 0, Without::kFailures}, kFailedWrite, kStuck},
    {"branches_after_a_loss", {4, 3, 1, Without::kBranches}, kMoves, kErased},
    {"receipts", {3, 2, 1, Without::kReceipts}, kLiveMove, kErased},
    {"laggards_first", {3, 2, 0, Without::kLaggardsFirst}, kLiveKilledWrites, kStale},
    {"incomplete_copy", {3, 2, 0, Without::kIncompleteCopy}, kCopyAndReturn, kStale},
    {"last_holder", {3, 3, 0, Without::kLastHolder}, kLoss, kStale},
    {"drives_to_name", {3, 3, 0, Without::kDrivesToName}, kKilledCopy, kStale},
    {"skipped_write", {5, 4, 0, Without::kSkippedWrite}, kLossAndWrites, kStale},
});

class WithoutOneRule : public ::testing::TestWithParam<Mutant> {};

TEST_P(WithoutOneRule, the_search_finds_the_harm) {
  const Findings findings = search(GetParam().shape, GetParam().budget);
  fmt::print("{}", findings.violation);
  EXPECT_NE(findings.violation.find(GetParam().harm), std::string::npos);
}

INSTANTIATE_TEST_SUITE_P(Protocol, WithoutOneRule, ::testing::ValuesIn(kMutants),
                         [](const auto& one) { return one.param.name; });

}  // namespace
}  // namespace strata::protocol_model
