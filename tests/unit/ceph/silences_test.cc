#include "common/ceph/silences.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <optional>

#include "common/ceph/life_sign.h"

namespace strata::ceph {
namespace {

SteadyTime second(int number) {
  return SteadyTime(std::chrono::hours(5) + std::chrono::seconds(number));
}

// Asks every second from `from` on; when the client may be fenced.
int overdue_at(Silences& silences, int from) {
  int now = from + 1;
  while (now < from + 100 && !silences.missed(1, second(now - 1), second(now))) ++now;
  return now;
}

TEST(Silences, count_from_the_first_question_that_was_missed) {
  Silences silences;
  EXPECT_EQ(overdue_at(silences, 0), 15);
  silences.answered(1, second(16));
  EXPECT_TRUE(silences.answered_since(1, second(15)));
  EXPECT_FALSE(silences.answered_since(1, second(17)));
  EXPECT_EQ(overdue_at(silences, 17), 32);
}

TEST(Silences, leave_out_the_time_in_which_nobody_asked_or_the_cluster_was_away) {
  Silences silences;
  EXPECT_FALSE(silences.missed(1, second(0), second(5)));
  EXPECT_TRUE(silences.in_doubt(second(6)));
  EXPECT_EQ(overdue_at(silences, 50), 65);
  EXPECT_FALSE(silences.in_doubt(second(66)));
  EXPECT_FALSE(silences.missed(1, second(65), second(100)));
  EXPECT_EQ(overdue_at(silences, 100), 115);
  silences.unheard();
  EXPECT_EQ(overdue_at(silences, 115), 130);
  silences.returned(second(130));
  EXPECT_EQ(overdue_at(silences, 130), 160);
}

TEST(LifeSign, has_ended_only_where_that_can_be_seen) {
  const std::string nonce = std::to_string(getpid());
  const LifeSign asker("10.0.0.1:0/1" + nonce);
  const LifeSign elsewhere("10.0.0.2:0/2" + nonce);
  std::optional<LifeSign> other("10.0.0.1:0/3" + nonce);
  const std::string text = other->text();
  EXPECT_FALSE(asker.has_ended(text));
  other.reset();
  EXPECT_TRUE(asker.has_ended(text));
  EXPECT_FALSE(elsewhere.has_ended(text));
  EXPECT_FALSE(asker.has_ended(""));
  EXPECT_TRUE(elsewhere.has_ended(LifeSign::kEnded));
}

}  // namespace
}  // namespace strata::ceph
