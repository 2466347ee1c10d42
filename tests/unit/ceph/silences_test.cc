#include "common/net/ceph/failure_detector.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <optional>

#include "common/net/ceph/liveness_token.h"

namespace strata::ceph {
namespace {

SteadyTime second(int number) {
  return SteadyTime(std::chrono::hours(5) + std::chrono::seconds(number));
}

// Asks every second from `from` on; when the client may be fenced.
int overdue_at(FailureDetector& detector, int from) {
  int now = from + 1;
  while (now < from + 100 && !detector.missed(1, second(now - 1), second(now))) ++now;
  return now;
}

TEST(Silences, count_from_the_first_question_that_was_missed) {
  FailureDetector detector;
  EXPECT_EQ(overdue_at(detector, 0), 15);
  detector.answered(1, second(16));
  EXPECT_TRUE(detector.answered_since(1, second(15)));
  EXPECT_FALSE(detector.answered_since(1, second(17)));
  EXPECT_EQ(overdue_at(detector, 17), 32);
}

TEST(Silences, leave_out_the_time_in_which_nobody_asked_or_the_cluster_was_away) {
  FailureDetector detector;
  EXPECT_FALSE(detector.missed(1, second(0), second(5)));
  EXPECT_TRUE(detector.in_doubt(second(6)));
  EXPECT_EQ(overdue_at(detector, 50), 65);
  EXPECT_FALSE(detector.in_doubt(second(66)));
  EXPECT_FALSE(detector.missed(1, second(65), second(100)));
  EXPECT_EQ(overdue_at(detector, 100), 115);
  detector.probe_lost();
  EXPECT_EQ(overdue_at(detector, 115), 130);
  detector.reconnected(second(130));
  EXPECT_EQ(overdue_at(detector, 130), 160);
}

TEST(LifeSign, has_ended_only_where_that_can_be_seen) {
  const std::string nonce = std::to_string(getpid());
  const LivenessToken asker("10.0.0.1:0/1" + nonce);
  const LivenessToken elsewhere("10.0.0.2:0/2" + nonce);
  std::optional<LivenessToken> other("10.0.0.1:0/3" + nonce);
  const std::string text = other->text();
  EXPECT_FALSE(asker.has_ended(text));
  other.reset();
  EXPECT_TRUE(asker.has_ended(text));
  EXPECT_FALSE(elsewhere.has_ended(text));
  EXPECT_FALSE(asker.has_ended(""));
  EXPECT_TRUE(elsewhere.has_ended(LivenessToken::kEnded));
}

}  // namespace
}  // namespace strata::ceph
