// The order in which requests get buffers when there are too few.
#include <poll.h>

#include <deque>

#include "blockdev/export/nbd/memory_turns.h"
#include "tests/unit/nbd/server_fixture.h"

namespace strata::nbd {
namespace {

using testing::NbdClient;

// The shortest read that occupies a buffer of 32 MiB, which is all that the least limit allows.
constexpr uint32_t kLongBytes = kPayloadBytesMax / 2 + 4 * kKiB;
// The longest that may use the reserve, and how many of them the reserve of that limit holds.
constexpr uint32_t kShortBytes = kMiB;
constexpr int kReserveRequests = 8;

class BufferOrder : public ServerTest {
 protected:
  // No client is closed to make room, so a request that is served out of turn stops the others.
  void start_patient(ServerOptions options) {
    options.stall_time = options.short_stall_time = std::chrono::hours(1);
    serve("other", device::MemoryDevice::create(kSize).value());
    start(options);
  }

  NbdClient& connect(std::string_view name = "disk") {
    NbdClient& client = clients_.emplace_back(socket_path());
    CHECK(client.go(name));
    return client;
  }

  // Returns once the server has seen the request: it comes in one piece with a flush, whose reply
  // is sent after both have been parsed.
  static NbdClient& ask(NbdClient& client, uint32_t bytes = kLongBytes,
                        Command command = Command::kRead) {
    ByteVector both = NbdClient::request(std::to_underlying(Command::kFlush), 0, 0, 0, 1);
    const ByteVector second = NbdClient::request(std::to_underlying(command), 0, bytes);
    both.insert(both.end(), second.begin(), second.end());
    CHECK(client.send_all(both));
    CHECK(client.reply().cookie == 1);
    return client;
  }

  // The client gets a buffer, and holds it until finish().
  static NbdClient& hold(NbdClient& client, uint32_t bytes = kLongBytes) {
    CHECK(client.send_all(NbdClient::request(0, 0, bytes)));
    CHECK(client.reply().ok);
    return client;
  }

  bool finish(NbdClient& client, uint32_t bytes = kLongBytes) {
    return client.receive_all(MutableBytes(data_).first(bytes));
  }

  bool is_served(NbdClient& client, uint32_t bytes = kLongBytes) {
    const NbdClient::Reply reply = client.reply();
    return reply.ok && reply.error == 0 && finish(client, bytes);
  }

  // Returns when a server with one thread has retried every request that waits: it does that after
  // the first reply here. The client stays, because a hang-up pauses the volume's other clients.
  void let_retry(std::string_view name = "disk") {
    NbdClient& client = connect(name);
    for (int i = 0; i < 2; ++i) CHECK(client.call(Command::kFlush, 0, 0) == 0);
  }

  bool waits(const NbdClient& client) {
    let_retry();
    pollfd reply{.fd = client.fd(), .events = POLLIN, .revents = 0};
    return poll(&reply, 1, 0) == 0;
  }

  // No other request to "disk" starts until this client is closed.
  NbdClient& leave_without_reading() {
    NbdClient& leaver = hold(connect(), kShortBytes);
    CHECK(leaver.send_all(NbdClient::request(0, 0, kLongBytes)));
    leaver.shutdown_writes();
    let_retry("other");
    return leaver;
  }

  // The holder's second request is there when its buffer is freed, and still comes last.
  void expect_order_of_arrival() {
    NbdClient& holder = connect();
    NbdClient& second = connect();
    NbdClient& third = connect();
    NbdClient& first = connect();
    hold(holder);
    for (NbdClient* client : {&first, &second, &third}) ask(*client);
    ASSERT_TRUE(holder.send_all(NbdClient::request(0, 0, kLongBytes)));
    ASSERT_TRUE(finish(holder));
    ASSERT_TRUE(is_served(first));
    ASSERT_TRUE(is_served(second));
    ASSERT_TRUE(is_served(third));
    ASSERT_TRUE(is_served(holder));
  }

  // Too small for a long request, which it therefore allows only one at a time.
  MemoryAccount memory_{kPayloadBytesMax - kMiB};
  std::deque<NbdClient> clients_;
  ByteVector data_ = ByteVector(kLongBytes);
};

TEST_F(BufferOrder, requests_pass_the_limit_of_a_thread_in_order_of_arrival) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  expect_order_of_arrival();
}

TEST_F(BufferOrder, requests_pass_the_limit_of_an_export_in_order_of_arrival) {
  start_patient({.export_bytes_max = kPayloadBytesMax});
  expect_order_of_arrival();
}

TEST_F(BufferOrder, requests_pass_the_limit_of_the_process_in_order_of_arrival) {
  start_patient({.memory = &memory_});
  expect_order_of_arrival();
}

TEST_F(BufferOrder, threads_take_turns_at_the_limit_of_the_process) {
  start_patient({.threads = 4, .memory = &memory_});
  expect_order_of_arrival();
  server_.reset();
  EXPECT_EQ(memory_.taken(), 0U);
}

TEST_F(BufferOrder, a_new_request_does_not_take_the_memory_that_another_thread_waits_for) {
  start_patient({.threads = 2, .memory = &memory_});
  memory_.take_always(memory_.limit() + 1);
  NbdClient& first = ask(connect());
  NbdClient& second = connect();
  memory_.give_back(memory_.limit() + 1);  // this wakes no thread
  ask(second);
  ASSERT_TRUE(is_served(first));
  EXPECT_TRUE(is_served(second));
}

TEST_F(BufferOrder, a_thread_that_waits_for_its_own_buffers_holds_up_no_other) {
  start_patient({.threads = 2, .memory = &memory_});
  hold(connect(), 8 * kMiB);
  NbdClient& on_other_thread = connect();
  ask(connect());
  EXPECT_TRUE(is_served(ask(on_other_thread)));
}

TEST_F(BufferOrder, a_request_that_waits_for_its_export_holds_up_no_other_export) {
  start_patient({.export_bytes_max = kPayloadBytesMax});
  NbdClient& holder = hold(connect());
  NbdClient& waiter = ask(connect());
  EXPECT_TRUE(is_served(ask(connect("other"))));
  EXPECT_TRUE(waits(waiter));
  ASSERT_TRUE(finish(holder));
  EXPECT_TRUE(is_served(waiter));
}

TEST_F(BufferOrder, short_requests_overtake_a_long_one_and_do_not_delay_it) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  NbdClient& holder = hold(connect());
  NbdClient& waiter = ask(connect());
  for (int i = 0; i < kReserveRequests; ++i) hold(connect(), kShortBytes);
  ASSERT_TRUE(finish(holder));
  EXPECT_TRUE(is_served(waiter));
}

TEST_F(BufferOrder, short_requests_beyond_the_reserve_wait_for_their_turn) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  constexpr uint32_t kHalf = kPayloadBytesMax / 2;
  NbdClient& holder = hold(connect(), kHalf);
  NbdClient& waiter = ask(connect());
  for (int i = 0; i < kReserveRequests; ++i) hold(connect(), kShortBytes);
  NbdClient& late = ask(connect(), kShortBytes);
  EXPECT_TRUE(waits(late));
  ASSERT_TRUE(finish(holder, kHalf));
  EXPECT_TRUE(is_served(waiter));
  EXPECT_TRUE(is_served(late, kShortBytes));
}

TEST_F(BufferOrder, requests_of_a_few_mebibytes_overtake_too_and_leave_room_for_short_ones) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  constexpr uint32_t kHalf = kPayloadBytesMax / 2;
  hold(connect(), kHalf);
  ask(connect());
  for (int i = 0; i < 2; ++i) hold(connect(), 2 * kMiB);
  EXPECT_TRUE(waits(ask(connect(), 2 * kMiB)));
  EXPECT_TRUE(is_served(ask(connect(), kShortBytes), kShortBytes));
}

TEST_F(BufferOrder, a_small_write_that_stalls_holds_up_no_long_request) {
  start_patient({.memory = &memory_});
  ask(connect(), 4 * kKiB, Command::kWrite);
  EXPECT_TRUE(is_served(ask(connect())));
}

TEST_F(BufferOrder, a_client_that_holds_buffers_gets_no_more_while_another_waits) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  NbdClient& holder = hold(connect(), 8 * kMiB);
  NbdClient& waiter = ask(connect());
  // Its share would allow both requests.
  NbdClient& busy = hold(connect(), kShortBytes);
  ASSERT_TRUE(busy.send_all(NbdClient::request(0, 0, 8 * kMiB)));
  let_retry();
  ASSERT_TRUE(finish(busy, kShortBytes));
  EXPECT_TRUE(waits(busy));
  ASSERT_TRUE(finish(holder, 8 * kMiB));
  EXPECT_TRUE(is_served(waiter));
  EXPECT_TRUE(is_served(busy, 8 * kMiB));
}

TEST_F(BufferOrder, a_client_that_is_closed_gives_up_its_turn) {
  start_patient({.threads = 3, .memory = &memory_});
  NbdClient& holder = hold(connect());
  NbdClient& closed = ask(connect("other"));
  NbdClient& other_thread = ask(connect());
  connect();  // on the holder's thread
  NbdClient& same_thread = ask(connect());
  server_->disconnect("other");
  ASSERT_TRUE(closed.at_end());
  ASSERT_TRUE(finish(holder));
  EXPECT_TRUE(is_served(other_thread));
  EXPECT_TRUE(is_served(same_thread));
}

TEST_F(BufferOrder, a_client_that_left_goes_first_so_that_its_volume_can_go_on) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  hold(connect("other"), kPayloadBytesMax / 2);
  ask(connect("other"));
  ASSERT_EQ(shutdown(ask(connect(), 8 * kMiB).fd(), SHUT_RDWR), 0);
  expect_alive();
}

TEST_F(BufferOrder, a_client_that_left_passes_a_request_only_a_few_times) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  constexpr uint32_t kHalf = kPayloadBytesMax / 2;
  NbdClient& holder = hold(connect("other"), kHalf);
  NbdClient& waiter = ask(connect("other"));
  // Each of its requests fits beside the holder's, but is too long to overtake.
  NbdClient& leaver = connect();
  const ByteVector read = NbdClient::request(0, 0, 8 * kMiB);
  for (uint64_t i = 0; i <= MemoryTurns::kPassesMax; ++i) ASSERT_TRUE(leaver.send_all(read));
  leaver.shutdown_writes();
  for (uint64_t i = 0; i < MemoryTurns::kPassesMax; ++i) ASSERT_TRUE(is_served(leaver, 8 * kMiB));
  let_retry("other");
  ASSERT_TRUE(finish(holder, kHalf));
  ASSERT_TRUE(is_served(waiter));
  EXPECT_TRUE(is_served(leaver, 8 * kMiB));
}

TEST_F(BufferOrder, a_request_that_waits_for_a_client_that_left_holds_up_no_other_volume) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  NbdClient& holder = hold(connect("other"));
  ask(connect());
  NbdClient& later = ask(connect("other"));
  leave_without_reading();
  ASSERT_TRUE(finish(holder));
  EXPECT_TRUE(is_served(later));
}

TEST_F(BufferOrder, a_request_keeps_its_position_while_it_waits_for_a_client_that_left) {
  start_patient({.memory_bytes_max = kPayloadBytesMax});
  NbdClient& holder = hold(connect("other"));
  NbdClient& first = ask(connect());
  NbdClient& second = ask(connect("other"));
  NbdClient& leaver = leave_without_reading();
  ASSERT_EQ(shutdown(leaver.fd(), SHUT_RDWR), 0);
  let_retry();
  ASSERT_TRUE(finish(holder));
  ASSERT_TRUE(is_served(first));
  EXPECT_TRUE(is_served(second));
}

TEST_F(BufferOrder, an_idle_buffer_does_not_keep_the_process_over_its_limit) {
  start_patient({.memory = &memory_});
  NbdClient& client = connect();
  ASSERT_TRUE(finish(hold(client)));
  ASSERT_EQ(client.call(Command::kFlush, 0, 0), 0U);
  EXPECT_LE(memory_.taken(), memory_.capacity());
  EXPECT_TRUE(is_served(ask(client, 8 * kMiB), 8 * kMiB));
}

TEST_F(BufferOrder, an_idle_thread_frees_its_buffers_when_the_limit_falls_below_them) {
  start_patient({.threads = 2, .memory = &memory_});
  NbdClient& idle = connect();
  // One from the arena and one from the allocator, and each more than the limit will be.
  for (const uint32_t bytes : {2U << 20, 8U << 20}) ASSERT_TRUE(finish(hold(idle, bytes), bytes));
  ASSERT_EQ(idle.call(Command::kFlush, 0, 0), 0U);
  memory_.set_untracked(memory_.limit());
  ASSERT_GT(memory_.taken(), memory_.capacity());
  EXPECT_TRUE(is_served(ask(connect(), 4 * kMiB), 4 * kMiB));
}

TEST(MemoryTurns, threads_go_by_the_priority_and_arrival_of_their_requests) {
  std::vector<std::unique_ptr<ring::Ring>> threads(3);
  for (auto& thread : threads) thread = ring::Ring::create({}).value();
  MemoryTurns turns;
  const Rank early = turns.next_rank(false);
  turns.join(*threads[2], turns.next_rank(false));
  turns.join(*threads[1], early);
  turns.join(*threads[0], turns.next_rank(true));
  for (size_t first = 0; first < threads.size(); ++first) {
    for (size_t i = 0; i < threads.size(); ++i) EXPECT_EQ(turns.may_go(*threads[i]), i == first);
    turns.leave(*threads[first]);
  }
  for (const auto& thread : threads) EXPECT_TRUE(turns.may_go(*thread));
}

}  // namespace
}  // namespace strata::nbd
