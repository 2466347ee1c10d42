// Mailboxes that have lost rows, as a salvage may leave them.
#include <gtest/gtest.h>

#include <set>

#include "common/base/log.h"
#include "common/runtime/async/when_all.h"
#include "objstore/services/queues/message_store.h"
#include "tests/support/manual_clock.h"
#include "tests/support/memory_store.h"

namespace strata::tests {
namespace {

using queues::RowKind;
using Texts = std::multiset<std::string>;
constexpr const char* kDamaged = "arn:aws:sqs:us-east-1:000000000001:damaged/1";

async::Task<Result<Texts>> take_all(queues::MessageStore& message_store) {
  Texts bodies;
  const queues::ReceiveOptions how{10, 30'000};
  while (true) {
    CO_TRY_ASSIGN(const auto taken, co_await message_store.receive(kDamaged, how));
    if (taken.empty()) co_return std::move(bodies);
    std::vector<std::string> message_keys;
    for (const queues::Received& one : taken) {
      bodies.insert(one.message.body);
      message_keys.push_back(one.message_key);
    }
    CO_TRY(co_await message_store.remove(kDamaged, std::move(message_keys)));
  }
}

class LostQueueRows : public ::testing::Test {
 protected:
  void SetUp() override { log::start(log::Level::kOff, log::Format::kHuman); }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  template <typename T>
  T run(async::Task<T> task) {
    return async::run_until_complete(*loop_, std::move(task)).value();
  }
  Texts send(store::Store& store, size_t first, size_t count) {
    std::vector<queues::Message> messages(count);
    Texts sent;
    for (queues::Message& one : messages) one.body = *sent.insert(std::to_string(first++));
    queues::MessageStore message_store(store, clock_);
    run(message_store.send(kDamaged, messages)).value();
    return sent;
  }
  std::vector<store::Row> rows(store::Store& store, RowKind kind) {
    const std::string start = queues::row_name(kind, kDamaged);
    return run(store.scan({start, start + '\xff'})).value();
  }
  // Those of the messages 10 to 29, or the totals.
  void lose(store::Store& store, RowKind kind) {
    store::Mutation mutation;
    mutation.placement = queues::placement_of(kDamaged);
    const std::vector<store::Row> all = rows(store, kind);
    for (size_t i = 0; i < all.size(); ++i) {
      if (kind == RowKind::kTotals || (i >= 10 && i < 30)) mutation.deletes.push_back(all[i].key);
    }
    ASSERT_TRUE(run(store.commit(std::move(mutation))).ok());
  }
  void put_back(store::Store& store, const store::Row& row) {
    store::Mutation mutation;
    mutation.placement = queues::placement_of(kDamaged);
    mutation.puts.push_back({row.key, row.value});
    ASSERT_TRUE(run(store.commit(std::move(mutation))).ok());
  }
  static void take_out_lost(Texts& sent) {
    for (int i = 10; i < 30; ++i) sent.erase(std::to_string(i));
  }

  io::ManualClock clock_;

 private:
  std::unique_ptr<async::EventLoop> loop_ = async::EventLoop::create().value();
};

TEST_F(LostQueueRows, every_message_whose_body_is_left_is_delivered_once) {
  const std::array kinds = {RowKind::kBody, RowKind::kHead, RowKind::kDue, RowKind::kTotals};
  for (unsigned lost = 1; lost < 16; ++lost) {
    SCOPED_TRACE(lost);
    testing::MemoryStore store;
    Texts sent = send(store, 0, 50);
    for (size_t i = 0; i < kinds.size(); ++i) {
      if ((lost >> i & 1U) != 0) lose(store, kinds.at(i));
    }
    if ((lost & 1U) != 0) take_out_lost(sent);
    sent.merge(send(store, 50, 1));
    queues::MessageStore message_store(store, clock_);
    const Result<Texts> taken = run(take_all(message_store));
    ASSERT_TRUE(taken.ok()) << taken.error().to_string();
    EXPECT_EQ(*taken, sent);
    EXPECT_EQ(run(message_store.count(kDamaged)).value().visible, 0U);
    EXPECT_EQ(store.rows(), 1U);
  }
}

TEST_F(LostQueueRows, outdated_totals_and_due_rows_hide_and_repeat_nothing) {
  testing::MemoryStore store;
  Texts sent = send(store, 0, 2);
  const store::Row totals = rows(store, RowKind::kTotals).at(0);
  const store::Row due = rows(store, RowKind::kDue).at(0);
  sent.merge(send(store, 2, 30));
  queues::MessageStore before(store, clock_);
  ASSERT_EQ(run(before.receive(kDamaged, {1, 30'000})).value().size(), 1U);
  put_back(store, totals);
  put_back(store, due);
  queues::MessageStore message_store(store, clock_);
  sent.erase("0");
  EXPECT_EQ(run(take_all(message_store)).value(), sent);
  clock_.advance(std::chrono::minutes(1));
  EXPECT_EQ(run(take_all(message_store)).value(), Texts{"0"});
  EXPECT_EQ(store.rows(), 1U);
}

TEST_F(LostQueueRows, two_servers_that_meet_the_gap_deliver_each_message_once) {
  for (const RowKind kind : {RowKind::kBody, RowKind::kHead}) {
    testing::MemoryStore first;
    testing::MemoryStore second(&first);
    first.give_way = second.give_way = true;
    Texts sent = send(first, 0, 50);
    lose(first, kind);
    if (kind == RowKind::kBody) take_out_lost(sent);
    queues::MessageStore one(first, clock_);
    queues::MessageStore other(second, clock_);
    std::vector<async::Task<Result<Texts>>> drains;
    drains.push_back(take_all(one));
    drains.push_back(take_all(other));
    Texts all;
    for (auto& some : run(async::when_all(std::move(drains)))) {
      ASSERT_TRUE(some.ok()) << some.error().to_string();
      all.merge(*some);
    }
    EXPECT_EQ(all, sent);
    EXPECT_EQ(first.rows(), 1U);
  }
}

TEST_F(LostQueueRows, a_repair_that_is_cut_short_anywhere_is_finished_by_the_next_server) {
  bool lasted = false;
  for (int commits = 0; !lasted; ++commits) {
    ASSERT_LT(commits, 50);
    testing::MemoryStore store;
    const Texts sent = send(store, 0, 50);
    for (const RowKind kind : {RowKind::kHead, RowKind::kDue, RowKind::kTotals}) lose(store, kind);
    store.fail = [left = commits](testing::StoreCall call) mutable -> std::optional<Error> {
      if (call != testing::StoreCall::kCommit || left-- > 0) return std::nullopt;
      return Error(Code::kIo, "cut");
    };
    queues::MessageStore cut(store, clock_);
    lasted = run(cut.remove(kDamaged, {})).ok();
    store.fail = nullptr;
    queues::MessageStore message_store(store, clock_);
    EXPECT_EQ(run(take_all(message_store)).value(), sent) << commits;
  }
}

}  // namespace
}  // namespace strata::tests
