// Mailboxes where things go wrong: the power is cut after any write, the disk is full, two servers
// race, and the store keeps what was deleted.
#include <gtest/gtest.h>

#include <list>
#include <set>

#include "common/base/log.h"
#include "common/runtime/async/when_all.h"
#include "objstore/services/migration/row_copy.h"
#include "objstore/services/queues/catalog.h"
#include "objstore/services/queues/message_store.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/manual_clock.h"
#include "tests/support/memory_store.h"
#include "tests/support/replica_fixture.h"

namespace strata::tests {
namespace {

using Bodies = std::multiset<std::string>;
constexpr const char* kQueueId = "arn:aws:sqs:us-east-1:000000000001:q/1";

async::Task<Status> send_numbers(queues::MessageStore& message_store, size_t first, size_t count) {
  std::vector<queues::Message> messages(count);
  for (queues::Message& one : messages) one.body = std::to_string(first++);
  CO_TRY(co_await message_store.send(kQueueId, messages));
  co_return Status();
}

// Receives and removes all that is due.
async::Task<Result<Bodies>> drain_queue(queues::MessageStore& message_store) {
  Bodies bodies;
  const queues::ReceiveOptions how{10, 30'000};
  while (true) {
    CO_TRY_ASSIGN(const auto taken, co_await message_store.receive(kQueueId, how));
    if (taken.empty()) co_return std::move(bodies);
    std::vector<std::string> message_keys;
    for (const queues::Received& one : taken) {
      bodies.insert(one.message.body);
      message_keys.push_back(one.message_key);
    }
    CO_TRY(co_await message_store.remove(kQueueId, std::move(message_keys)));
  }
}

class Queues : public ::testing::Test {
 protected:
  void SetUp() override { log::start(log::Level::kOff, log::Format::kHuman); }
  void TearDown() override { log::start(log::Level::kWarning, log::Format::kHuman); }

  template <typename T>
  T run(async::Task<T> task) {
    return async::run_until_complete(*loop_, std::move(task)).value();
  }

  // What has been acknowledged.
  struct Book {
    Bodies kept;
    Bodies removed;
  };

  // Whether the power lasted to the end.
  bool live(io::MemoryFileSystem& disk, uint64_t cut_after, Book& book) {
    ReplicaFixture drives({&disk}, 1);
    CHECK(drives.start().ok());
    queues::MessageStore message_store(drives.store(), clock_);
    disk.cut_after(cut_after);
    for (size_t round = 0; round < 3; ++round) {
      if (!drives.run(send_numbers(message_store, 2 * round, 2)).ok()) return false;
      book.kept.insert({std::to_string(2 * round), std::to_string(2 * round + 1)});
      const auto taken = drives.run(message_store.receive(kQueueId, {2, 30'000}));
      if (!taken.ok()) return false;
      book.kept.erase(taken->at(0).message.body);
      if (!drives.run(message_store.remove(kQueueId, {taken->at(0).message_key})).ok())
        return false;
      book.removed.insert(taken->at(0).message.body);
    }
    return true;
  }

  void check(io::MemoryFileSystem& disk, const Book& book) {
    ReplicaFixture drives({&disk}, 1);
    ASSERT_TRUE(drives.start().ok());
    queues::MessageStore message_store(drives.store(), clock_);
    clock_.advance(std::chrono::minutes(1));
    const uint64_t counted = drives.run(message_store.count(kQueueId)).value().visible;
    const Bodies found = drives.run(drain_queue(message_store)).value();
    EXPECT_EQ(found.size(), counted);
    for (const std::string& body : book.kept) EXPECT_EQ(found.count(body), 1U) << body;
    for (const std::string& body : book.removed) EXPECT_EQ(found.count(body), 0U) << body;
  }

  io::ManualClock clock_;

 private:
  std::unique_ptr<async::EventLoop> loop_ = async::EventLoop::create().value();
};

TEST_F(Queues, what_was_acknowledged_holds_after_a_power_cut_anywhere) {
  SeededRandom random(1);
  bool lasted = false;
  for (uint64_t after = 0; !lasted; ++after) {
    SCOPED_TRACE(after);
    ASSERT_LT(after, 500U);
    io::MemoryFileSystem disk;
    Book book;
    lasted = live(disk, after, book);
    for (const io::Survival survival : {io::Survival::kNothing, io::Survival::kRandom}) {
      check(*disk.crash_copy(random, {.survival = survival}), book);
    }
  }
}

TEST_F(Queues, a_full_disk_refuses_messages_and_lets_the_others_be_drained) {
  io::MemoryFileSystem disk;
  disk.set_capacity(64 * kMiB);
  ReplicaFixture drives({&disk}, 1);
  ASSERT_TRUE(drives.start().ok());
  queues::MessageStore message_store(drives.store(), clock_);
  size_t sent = 0;
  Status last;
  for (; last.ok() && sent < 1000; sent += last.ok() ? 1 : 0) {
    const queues::Message message{"id", random_text(sent, 256 * kKiB)};
    last = drives.run(message_store.send(kQueueId, std::span(&message, 1)));
  }
  ASSERT_FALSE(last.ok());
  EXPECT_EQ(last.error().code, Code::kNoSpace);
  EXPECT_GT(sent, 0U);
  EXPECT_EQ(drives.run(drain_queue(message_store)).value().size(), sent);
}

TEST_F(Queues, senders_that_wait_for_their_turn_leave_room_for_deletes) {
  constexpr uint64_t kDiskBytes = 32 * kMiB;
  io::MemoryFileSystem disk({.capacity_bytes = kDiskBytes});
  ReplicaFixture drives({&disk}, 1);
  ASSERT_TRUE(drives.start().ok());
  queues::MessageStore message_store(drives.store(), clock_);
  const queues::Message message{"id", random_text(1, 256 * kKiB)};
  const auto others = disk.open("/others", {.write = true, .create = true}).value();
  ASSERT_TRUE(others->allocate(0, kDiskBytes - 5 * kMiB).ok());
  std::vector<async::Task<Status>> sends;
  sends.reserve(40);
  for (int i = 0; i < 40; ++i)
    sends.push_back(message_store.send(kQueueId, std::span(&message, 1)));
  size_t sent = 0;
  for (const Status& one : drives.run(async::when_all(std::move(sends)))) sent += one.ok() ? 1 : 0;
  EXPECT_GT(sent, 0U);
  EXPECT_LE(sent, 12U);
  EXPECT_EQ(drives.run(drain_queue(message_store)).value().size(), sent);
}

TEST_F(Queues, of_two_servers_only_one_gets_each_message) {
  testing::MemoryStore first;
  testing::MemoryStore second(&first);
  first.give_way = second.give_way = true;
  queues::MessageStore one(first, clock_);
  queues::MessageStore other(second, clock_);
  std::vector<async::Task<Status>> sends;
  sends.reserve(20);
  for (size_t i = 0; i < 20; ++i) sends.push_back(send_numbers(i % 2 == 0 ? one : other, 5 * i, 5));
  for (const Status& sent : run(async::when_all(std::move(sends)))) ASSERT_TRUE(sent.ok());
  std::vector<async::Task<Result<Bodies>>> drains;
  drains.push_back(drain_queue(one));
  drains.push_back(drain_queue(other));
  Bodies all;
  for (auto& some : run(async::when_all(std::move(drains)))) all.merge(some.value());
  EXPECT_EQ(all.size(), 100U);
  EXPECT_EQ(std::set(all.begin(), all.end()).size(), 100U);
  EXPECT_EQ(first.rows(), 1U);
}

TEST_F(Queues, draining_and_polling_pass_each_deleted_row_once) {
  testing::MemoryStore store;
  queues::MessageStore message_store(store, clock_);
  const queues::Message late{.body = "late", .delay_ms = 900'000};
  ASSERT_TRUE(run(message_store.send(kQueueId, std::span(&late, 1))).ok());
  constexpr size_t kMessages = 2000;
  ASSERT_TRUE(run(send_numbers(message_store, 0, kMessages)).ok());
  EXPECT_EQ(run(drain_queue(message_store)).value().size(), kMessages);
  for (int poll = 0; poll < 100; ++poll) {
    clock_.advance(std::chrono::seconds(1));
    EXPECT_TRUE(run(drain_queue(message_store)).value().empty());
  }
  EXPECT_LE(store.deleted_passed(), 3 * kMessages);
  ASSERT_TRUE(run(message_store.discard_some(kQueueId)).value());
  EXPECT_EQ(store.rows(), 0U);
}

TEST_F(Queues, counts_stay_exact_through_failed_commits_and_changes_by_a_peer) {
  testing::MemoryStore store;
  testing::MemoryStore second(&store);
  queues::MessageStore own(store, clock_);
  queues::MessageStore peer(second, clock_);
  SeededRandom random(1);
  store.fail = [&random](testing::StoreCall call) -> std::optional<Error> {
    if (call != testing::StoreCall::kCommit || random.below(10) != 0) return std::nullopt;
    return Error(Code::kIo, "cut");
  };
  const auto check_counts = [&] {
    const auto now = static_cast<uint64_t>(clock_.wall_now().time_since_epoch().count());
    const queues::MessageCounts counts = run(own.count(kQueueId)).value();
    const std::vector<store::Row> heads = run(store.scan({"qh", "qi"})).value();
    queues::MessageCounts real;
    for (const store::Row& row : heads) {
      const queues::MessageHead head = queues::decode_head(row.value).value();
      if (head.due_ms <= now) {
        ++real.visible;
        continue;
      }
      ++(head.receives == 0 ? real.delayed : real.in_flight);
      ASSERT_LE(counts.next_due_in_ms, head.due_ms - now);
    }
    ASSERT_GT(counts.next_due_in_ms, 0U);
    ASSERT_EQ(std::tie(counts.visible, counts.in_flight, counts.delayed),
              std::tie(real.visible, real.in_flight, real.delayed));
  };
  std::string key;
  for (int step = 0; step < 3000 && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    queues::MessageStore& server = random.below(30) == 0 ? peer : own;
    const uint64_t ms = random.below(8);
    const queues::Message message{.delay_ms = ms};
    const uint64_t choice = random.below(7);
    if (choice == 0) (void)run(server.send(kQueueId, std::span(&message, 1)));
    if (choice == 1) (void)run(server.remove(kQueueId, {key}));
    if (choice == 2) (void)run(server.set_visibility(kQueueId, {{key, ms}}));
    if (choice == 3) (void)run(server.expire(kQueueId, 20));
    if (choice == 4) clock_.advance(std::chrono::milliseconds(1));
    if (choice == 5) check_counts();
    if (choice != 6) continue;
    const auto taken = run(server.receive(kQueueId, {2, ms}));
    if (taken.ok() && !taken->empty()) key = taken->front().message_key;
  }
}

TEST_F(Queues, hidden_messages_are_read_once_after_a_start_and_once_when_they_are_due) {
  testing::MemoryStore store;
  queues::MessageStore before(store, clock_);
  const std::vector<queues::Message> late(2500, {.delay_ms = 900'000});
  ASSERT_TRUE(run(before.send(kQueueId, late)).ok());
  queues::MessageStore message_store(store, clock_);
  EXPECT_EQ(run(message_store.count(kQueueId)).value().next_due_in_ms, 900'000U);
  const size_t scanned = store.rows_scanned();
  for (size_t round = 0; round < 10; ++round) {
    ASSERT_TRUE(run(send_numbers(message_store, round, 1)).ok());
    EXPECT_EQ(run(drain_queue(message_store)).value().size(), 1U);
    clock_.advance(std::chrono::minutes(1));
    EXPECT_EQ(run(message_store.count(kQueueId)).value().delayed, late.size());
  }
  EXPECT_LE(store.rows_scanned() - scanned, 20U);
  clock_.advance(std::chrono::minutes(5));
  EXPECT_EQ(run(message_store.count(kQueueId)).value().visible, late.size());
}

TEST_F(Queues, a_receipt_from_an_earlier_queue_deletes_nothing) {
  testing::MemoryStore store;
  queues::MessageStore message_store(store, clock_);
  const std::string earlier = std::string(kQueueId) + "0";
  const std::vector<queues::Message> one(1);
  ASSERT_TRUE(run(message_store.send(earlier, one)).ok());
  ASSERT_TRUE(run(message_store.send(kQueueId, one)).ok());
  const std::string key = run(message_store.receive(earlier, {})).value().at(0).message_key;
  ASSERT_TRUE(run(message_store.remove(kQueueId, {key})).ok());
  EXPECT_EQ(run(message_store.count(kQueueId)).value().visible, 1U);
}

// Returns the numbers of the waiters that were woken.
async::Task<std::vector<int>> send_to_waiters(queues::MessageStore& message_store) {
  std::vector<int> woken;
  std::list<queues::Waiters::Waiter> waiters;
  for (int i = 0; i < 100; ++i) {
    waiters.emplace_back(message_store.waiters(), kQueueId, [&woken, i] { woken.push_back(i); });
  }
  (void)co_await send_numbers(message_store, 0, 1);
  waiters.pop_back();
  waiters.pop_front();
  waiters.pop_front();  // before its wake arrives
  (void)co_await message_store.count(kQueueId);
  co_return woken;
}

TEST_F(Queues, a_message_wakes_the_first_waiter_which_wakes_the_next_when_it_leaves) {
  testing::MemoryStore store;
  store.give_way = true;
  queues::MessageStore message_store(store, clock_);
  EXPECT_EQ(run(send_to_waiters(message_store)), (std::vector{0, 2}));
}

TEST_F(Queues, the_limit_on_queues_is_exact_without_a_count_for_each) {
  testing::MemoryStore store;
  queues::Catalog catalog(store);
  const auto create = [](std::optional<queues::Resource>& queue) {
    queue.emplace();
    return Status();
  };
  for (int i = 0; i < 500; ++i) {
    ASSERT_TRUE(run(catalog.take_capacity("a:", 500)).value());
    ASSERT_TRUE(run(catalog.update("a:" + std::to_string(i), create)).ok());
    ASSERT_TRUE(i > 125 || store.rows_scanned() < 250);
  }
  EXPECT_FALSE(run(catalog.take_capacity("a:", 500)).value());
  store.fail = [calls = 0](testing::StoreCall) mutable {
    return ++calls == 300 ? std::optional(Error(Code::kIo, "cut")) : std::nullopt;
  };
  EXPECT_FALSE(run(catalog.wipe()).ok());
  EXPECT_TRUE(run(catalog.wipe()).ok());
  EXPECT_EQ(store.rows(), 0U);
  EXPECT_TRUE(run(catalog.take_capacity("a:", 500)).value());
}

TEST_F(Queues, records_keep_their_stored_text) {
  const std::string message =
      R"({"attributes":{"a":{"type":"String","value":"é"}},"id":"i","system":{}})"
      "\nbody";
  EXPECT_EQ(queues::encode(queues::decode_message(message).value()), message);
  EXPECT_FALSE(queues::decode_message("{}\nbody").ok());
  const std::string topic =
      R"({"arn":"t","attributes":{"a":"1"},"mailbox":"m","subscribers":[{"address":"h","arn":"s",)"
      R"("attributes":{},"authenticated":false,"endpoint":"e","owner":"o","pending":true,)"
      R"("protocol":"http","token":"k"}],"tags":{}})";
  const auto read = codec::decode_json<queues::Resource>(topic, codec::kOwnJson).value();
  EXPECT_EQ(read.queue_id, "m");
  EXPECT_EQ(codec::encode_json(read), topic);
}

TEST_F(Queues, a_mailbox_at_its_bound_takes_none_of_a_batch) {
  testing::MemoryStore store;
  queues::MessageStore message_store(store, clock_, {.messages = 3});
  ASSERT_TRUE(run(send_numbers(message_store, 0, 2)).ok());
  EXPECT_EQ(run(send_numbers(message_store, 2, 2)).error().reason, queues::kQueueFull);
  EXPECT_EQ(run(drain_queue(message_store)).value(), (Bodies{"0", "1"}));
  EXPECT_TRUE(run(send_numbers(message_store, 2, 3)).ok());
}

TEST_F(Queues, a_move_puts_each_row_where_its_mailbox_looks_for_it) {
  testing::MemoryStore store;
  queues::MessageStore message_store(store, clock_);
  ASSERT_TRUE(run(send_numbers(message_store, 0, 1)).ok());
  const std::vector<store::Row> rows = run(store.scan({})).value();
  EXPECT_EQ(rows.size(), 4U);
  for (const store::Row& row : rows) {
    EXPECT_EQ(migration::placement_of_row(row.key), queues::placement_of(kQueueId));
  }
}

}  // namespace
}  // namespace strata::tests
