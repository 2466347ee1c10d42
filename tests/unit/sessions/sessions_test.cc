// Sessions, tries and jobs, with a clock that the test moves: of one server, and of two that share
// a store.
#include "objstore/services/sessions/sessions.h"

#include <gtest/gtest.h>

#include <atomic>

#include "common/runtime/async/when_all.h"
#include "objstore/services/sessions/job_list.h"
#include "objstore/services/sessions/sign_in_throttle.h"
#include "tests/support/memory_store.h"

namespace strata::sessions {
namespace {

using namespace std::chrono_literals;

class MovedClock final : public io::Clock {
 public:
  [[nodiscard]] SteadyTime steady_now() const override { return SteadyTime(now_.load()); }
  [[nodiscard]] io::WallTime wall_now() const override { return io::WallTime(now_.load()); }
  void move(std::chrono::milliseconds by) { now_ = now_.load() + by; }

 private:
  std::atomic<std::chrono::milliseconds> now_{1h};
};

SignedIn somebody(const std::string& user) {
  SignedIn who;
  who.user = user;
  who.keys.secret = "the secret of " + user;
  return who;
}

// The parameter: whether `here` and `there` are two servers.
class Boards : public ::testing::TestWithParam<bool> {
 protected:
  template <typename T>
  T done(async::Task<Result<T>> task) {
    return loops->run(std::move(task)).value();
  }
  void done(async::Task<Status> task) { EXPECT_TRUE(loops->run(std::move(task)).ok()); }

  const std::unique_ptr<async::LoopThreads> loops = async::LoopThreads::start(1).value();
  MovedClock clock;
  SystemRandom random;
  strata::testing::MemoryStore store;
  const std::unique_ptr<strata::testing::MemoryStore> other_store =
      GetParam() ? std::make_unique<strata::testing::MemoryStore>(&store) : nullptr;
  const std::shared_ptr<KeyValueStore> kv_store = std::make_shared<KeyValueStore>(clock, &store);
  const std::shared_ptr<KeyValueStore> other_board =
      other_store ? std::make_shared<KeyValueStore>(clock, other_store.get()) : kv_store;
  Sessions here{*kv_store, random, "owner"};
  Sessions there{*other_board, random, "owner"};
};
INSTANTIATE_TEST_SUITE_P(Shared, Boards, ::testing::Bool());

TEST_P(Boards, a_token_stands_for_who_signed_in_until_it_is_closed) {
  const std::string ann = done(here.open(somebody("ann")));
  const std::string bob = done(here.open(somebody("bob")));
  EXPECT_EQ(done(there.find(ann, true))->keys.secret, "the secret of ann");
  EXPECT_EQ(done(there.find("", true)), nullptr);
  EXPECT_EQ(done(there.find(std::string(64, '0'), true)), nullptr);
  done(there.close(ann));
  EXPECT_EQ(done(here.find(ann, true)), nullptr);
  EXPECT_EQ(done(here.find(bob, true))->user, "bob");
  EXPECT_EQ(done(Sessions(*kv_store, random, "another owner").find(bob, true)), nullptr);
  EXPECT_EQ(done(store.scan({})).size(), GetParam() ? 1U : 0U) << "local drives get nothing";
}

TEST_P(Boards, a_use_does_not_bring_back_what_is_closed_meanwhile) {
  const std::string token = done(here.open(somebody("ann")));
  const Record seen = done(kv_store->list("")).at(0);
  done(there.close(token));
  EXPECT_TRUE(records::was_raced(loops->run(kv_store->swap(seen, seen.text))));
  EXPECT_EQ(done(here.find(token, true)), nullptr);
}

TEST_P(Boards, a_row_has_the_format_the_time_and_the_text) {
  clock.move(-1h);
  done(kv_store->set("last-job", "7"));
  std::string stored;
  for (const store::Row& row : done(store.scan({"", "", 9, "strata:console"}))) {
    stored += row.key + "=" + row.value;
  }
  EXPECT_EQ(stored, GetParam() ? std::string("wlast-job=\1\0\0017", 14) : "");
}

TEST_P(Boards, an_open_page_alone_keeps_no_session_alive) {
  const std::string used = done(here.open(somebody("used")));
  const std::string watched = done(here.open(somebody("watched")));
  for (int i = 0; i < 3; ++i) {
    clock.move(Sessions::kIdleMax / 2 + 1min);
    EXPECT_NE(done((i % 2 == 0 ? there : here).find(used, true)), nullptr);
    EXPECT_EQ(done(there.find(watched, false)) != nullptr, i == 0);
  }
}

TEST_P(Boards, there_is_a_most_and_the_longest_unused_session_goes) {
  const std::string first = done(here.open(somebody("first")));
  clock.move(1s);
  const std::string second = done(here.open(somebody("second")));
  clock.move(1s);
  EXPECT_NE(done(there.find(first, true)), nullptr);
  for (size_t i = 2; i <= Sessions::kSessionsMax; ++i) done(there.open(somebody("more")));
  EXPECT_NE(done(here.find(first, true)), nullptr);
  EXPECT_EQ(done(here.find(second, true)), nullptr);
}

TEST_P(Boards, waits_get_longer_with_every_wrong_secret) {
  SignInThrottle tries(*kv_store);
  SignInThrottle others(*other_board);
  const std::string address = "10.0.0.1";
  for (int i = 0; i < SignInThrottle::kFree; ++i) {
    EXPECT_EQ(done(tries.delay_for(address)), 0s);
    done(others.failed(address));
  }
  EXPECT_EQ(done(tries.delay_for(address)), 1s);
  EXPECT_EQ(done(tries.delay_for("10.0.0.2")), 0s);
  store.give_way = true;
  std::vector<async::Task<Status>> at_once;
  at_once.push_back(tries.failed(address));
  at_once.push_back(others.failed(address));
  for (const Status& one : loops->run(async::when_all(std::move(at_once)))) EXPECT_TRUE(one.ok());
  EXPECT_EQ(done(tries.delay_for(address)), 4s);
  clock.move(3s);
  EXPECT_EQ(done(tries.delay_for(address)), 1s);
  clock.move(1s);
  EXPECT_EQ(done(tries.delay_for(address)), 0s);
  for (int i = 0; i < 100; ++i) done(tries.failed(address));
  EXPECT_EQ(done(tries.delay_for(address)), SignInThrottle::kWaitMax);
  done(others.succeeded(address));
  EXPECT_EQ(done(tries.delay_for(address)), 0s);
}

TEST_P(Boards, many_addresses_take_no_more_room) {
  SignInThrottle tries(*kv_store);
  for (int i = 0; i < SignInThrottle::kFree; ++i) done(tries.failed("first"));
  clock.move(1ms);
  for (size_t i = 1; i < SignInThrottle::kAddressesMax; ++i) {
    done(kv_store->set("tries/" + std::to_string(i), "1"));
  }
  EXPECT_GT(done(tries.delay_for("first")), 0s);
  done(tries.failed("last"));
  EXPECT_EQ(done(tries.delay_for("first")), 0s) << "forgotten for those that came after";
}

TEST_P(Boards, the_newest_jobs_are_listed_and_those_of_a_silent_server_are_lost) {
  JobList reader(*other_board, *loops, nullptr);
  {
    // The first never ends.
    std::atomic<uint64_t> last = 0;
    JobList list(*kv_store, *loops, [&last] {
      return std::vector<Job>{{1, JobState::kRunning, "first"}, {last, JobState::kEnded, "later"}};
    });
    const auto start = [&last](uint64_t number) {
      if (number > 1) last = number;
      return Status();
    };
    for (uint64_t number = 1; number <= 30; ++number) EXPECT_EQ(list.add(start).value(), number);
  }
  std::vector<Job> jobs = reader.list().value();
  ASSERT_EQ(jobs.size(), JobList::kKeptMax + 1);
  EXPECT_EQ(jobs.front().number, 30U);
  EXPECT_EQ(jobs.back().text, "first");
  done(kv_store->set("job/0000000000000031", "rnewest"));
  clock.move(JobList::kLostAfter + 1s);
  jobs = reader.list().value();
  EXPECT_EQ(jobs.size(), JobList::kKeptMax);
  EXPECT_EQ(jobs.front().state, JobState::kLost);
}

}  // namespace
}  // namespace strata::sessions
