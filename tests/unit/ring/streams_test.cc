// What the two engines could differ in: who waits for a descriptor, and how it is told.
#include <netinet/in.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <array>
#include <string>
#include <thread>
#include <vector>

#include "tests/unit/ring/ring_fixture.h"

namespace strata::ring {
namespace {

class StreamsTest : public RingTest {
 protected:
  void SetUp() override {
    RingTest::SetUp();
    int fds[2];
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds), 0);
    near_ = UniqueFd(fds[0]);
    far_ = UniqueFd(fds[1]);
  }
  void look() { ASSERT_TRUE(ring_->run_once(past()).ok()); }
  void far_sends(std::string_view text) {
    ASSERT_EQ(::send(far_.get(), text.data(), text.size(), 0), static_cast<ssize_t>(text.size()));
  }

  UniqueFd near_;
  UniqueFd far_;
};

UniqueFd listen_on_loopback(int flags) {
  UniqueFd listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | flags, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  CHECK(::bind(listener.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  // A client that finds the backlog full tries again only a second later.
  CHECK(::listen(listener.get(), SOMAXCONN) == 0);
  return listener;
}

UniqueFd connect_to(const UniqueFd& listener) {
  sockaddr_in address{};
  socklen_t length = sizeof address;
  CHECK(::getsockname(listener.get(), reinterpret_cast<sockaddr*>(&address), &length) == 0);
  UniqueFd client(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  CHECK(::connect(client.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
  return client;
}

TEST_F(StreamsTest, several_operations_wait_for_one_socket) {
  std::array<std::array<std::byte, 1>, 3> bytes{};
  std::array<Recorded, 3> receives;
  for (size_t i = 0; i < receives.size(); ++i) {
    ring_->receive(receives[i], near_.get(), bytes[i]);
  }
  Recorded poll;
  ring_->poll(poll, near_.get(), POLLIN);
  look();
  for (const Recorded& receive : receives) EXPECT_FALSE(receive.result.has_value());
  EXPECT_FALSE(poll.result.has_value());
  Recorded send;
  ring_->send(send, near_.get(), as_bytes("out"));
  EXPECT_EQ(wait(send), 3) << "who waits for input holds up no output";
  far_sends("abcd");
  std::string got;
  for (size_t i = 0; i < receives.size(); ++i) {
    EXPECT_EQ(wait(receives[i]), 1);
    got.push_back(static_cast<char>(bytes[i][0]));
  }
  std::sort(got.begin(), got.end());
  EXPECT_EQ(got, "abc");
  EXPECT_EQ(wait(poll) & POLLIN, POLLIN);
  EXPECT_EQ(ring_->in_flight(), 0u);
}

TEST_F(StreamsTest, a_send_waits_for_room_and_a_receive_for_more) {
  const std::string much(4 * kMiB, 'x');
  size_t sent = 0;
  size_t received = 0;
  std::vector<std::byte> buffer(kMiB);
  Recorded receive;
  ring_->receive(receive, far_.get(), buffer);
  while (sent < much.size()) {
    Recorded send;
    ring_->send(send, near_.get(), as_bytes(std::string_view(much).substr(sent)));
    while (!send.result) {
      ASSERT_TRUE(ring_->run_once(Deadline::never()).ok());
      if (!receive.result) continue;
      received += static_cast<size_t>(*receive.result);
      receive.result.reset();
      ring_->receive(receive, far_.get(), buffer);
    }
    ASSERT_GT(*send.result, 0);
    sent += static_cast<size_t>(*send.result);
  }
  near_.reset();
  while (wait(receive) > 0) {
    received += static_cast<size_t>(*receive.result);
    receive.result.reset();
    ring_->receive(receive, far_.get(), buffer);
  }
  EXPECT_EQ(received, much.size());
}

// A receive that took all there was, and then the end: which had come before it was asked for.
TEST_F(StreamsTest, an_end_that_came_with_the_last_bytes_is_seen) {
  std::array<std::byte, 16> buffer{};
  for (int round = 0; round < 2; ++round) {
    far_sends("last");
    if (round == 1) far_.reset();
    Recorded receive;
    ring_->receive(receive, near_.get(), buffer);
    EXPECT_EQ(wait(receive), 4);
  }
  Recorded end;
  ring_->receive(end, near_.get(), buffer);
  EXPECT_EQ(wait(end), 0);
}

TEST_F(StreamsTest, a_shutdown_ends_what_waits) {
  std::array<std::byte, 16> buffer{};
  Recorded receive;
  ring_->receive(receive, near_.get(), buffer);
  Recorded poll;
  ring_->poll(poll, near_.get(), POLLIN);
  look();
  ::shutdown(near_.get(), SHUT_RDWR);
  EXPECT_EQ(wait(receive), 0);
  EXPECT_NE(wait(poll) & POLLHUP, 0);
}

TEST_F(StreamsTest, a_number_that_was_closed_is_watched_anew) {
  std::array<std::byte, 16> buffer{};
  // A descriptor that waited, and one that took all there was, are each closed; their number is
  // given out again at once.
  for (int round = 0; round < 4; ++round) {
    if (round % 2 == 0) {
      Recorded waits;
      ring_->receive(waits, near_.get(), buffer);
      look();
      ring_->cancel(waits);
      EXPECT_EQ(wait(waits), -ECANCELED);
    }
    int fds[2];
    ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds), 0);
    ASSERT_EQ(::dup2(fds[0], near_.get()), near_.get());
    ::close(fds[0]);
    far_ = UniqueFd(fds[1]);
    Recorded receive;
    ring_->receive(receive, near_.get(), buffer);
    look();
    EXPECT_FALSE(receive.result.has_value());
    far_sends("new");
    EXPECT_EQ(wait(receive), 3);
  }
}

TEST_F(StreamsTest, a_socket_is_read_and_written_as_a_file_is) {
  std::array<std::byte, 2> first{};
  std::array<std::byte, 8> second{};
  const std::array<iovec, 2> parts{iovec{first.data(), first.size()},
                                   iovec{second.data(), second.size()}};
  Recorded read;
  ring_->read_vector(read, near_.get(), parts.data(), 2, 0);
  look();
  EXPECT_FALSE(read.result.has_value());
  far_sends("hello");
  EXPECT_EQ(wait(read), 5);
  EXPECT_EQ(as_text(first), "he");
  EXPECT_EQ(as_text(Bytes(second).first(3)), "llo");
  Recorded write;
  ring_->write(write, near_.get(), as_bytes("back"), 0);
  EXPECT_EQ(wait(write), 4);
}

TEST_F(StreamsTest, a_file_is_always_ready) {
  Recorded poll;
  ring_->poll(poll, file_.get(), POLLIN | POLLOUT);
  EXPECT_EQ(wait(poll), POLLIN | POLLOUT);
}

TEST_F(StreamsTest, an_event_counter_and_a_full_pipe_are_waited_for) {
  const UniqueFd counter(::eventfd(0, EFD_CLOEXEC));
  uint64_t value = 0;
  Recorded read;
  ring_->read(read, counter.get(), std::as_writable_bytes(std::span(&value, 1)), 0);
  look();
  EXPECT_FALSE(read.result.has_value());
  const uint64_t three = 3;
  ASSERT_EQ(::write(counter.get(), &three, sizeof three), 8);
  EXPECT_EQ(wait(read), 8);
  EXPECT_EQ(value, 3u);

  const int capacity = ::fcntl(writer_.get(), F_GETPIPE_SZ);
  const std::string filling(static_cast<size_t>(capacity), 'x');
  ASSERT_EQ(::write(writer_.get(), filling.data(), filling.size()), capacity);
  Recorded write;
  ring_->write(write, writer_.get(), as_bytes("y"), 0);
  look();
  EXPECT_FALSE(write.result.has_value());
  std::vector<std::byte> sink(filling.size());
  Recorded drain;
  ring_->read(drain, reader_.get(), sink, 0);
  EXPECT_EQ(wait(drain), capacity);
  EXPECT_EQ(wait(write), 1);
}

TEST_F(StreamsTest, a_listener_is_accepted_from_whatever_its_flags) {
  for (const int flags : {0, static_cast<int>(SOCK_NONBLOCK)}) {
    const UniqueFd listener = listen_on_loopback(flags);
    Recorded accept;
    ring_->accept(accept, listener.get());
    look();
    EXPECT_FALSE(accept.result.has_value());
    const UniqueFd client = connect_to(listener);
    const UniqueFd served(wait(accept));
    ASSERT_TRUE(served.valid());
    EXPECT_EQ(::fcntl(served.get(), F_GETFD), FD_CLOEXEC);
    EXPECT_EQ(::fcntl(listener.get(), F_GETFL) & O_NONBLOCK, flags) << "its flags are others' too";
    Recorded cancelled;
    ring_->accept(cancelled, listener.get());
    look();
    ring_->cancel(cancelled);
    EXPECT_EQ(wait(cancelled), -ECANCELED);
    Recorded ended;
    ring_->accept(ended, listener.get());
    look();
    ::shutdown(listener.get(), SHUT_RDWR);
    EXPECT_EQ(wait(ended), -EINVAL);
  }
}

TEST_F(StreamsTest, accepts_wait_side_by_side_and_count_as_in_flight) {
  const std::array listeners{listen_on_loopback(0), listen_on_loopback(0)};
  std::array<Recorded, 2> at_first;
  Recorded at_second;
  for (Recorded& accept : at_first) ring_->accept(accept, listeners[0].get());
  ring_->accept(at_second, listeners[1].get());
  look();
  EXPECT_EQ(ring_->in_flight(), 3U);
  const std::array clients{connect_to(listeners[0]), connect_to(listeners[0])};
  for (Recorded& accept : at_first) EXPECT_TRUE(UniqueFd(wait(accept)).valid());
  EXPECT_EQ(ring_->in_flight(), 1U);
  const UniqueFd last = connect_to(listeners[1]);
  EXPECT_TRUE(UniqueFd(wait(at_second)).valid());
  EXPECT_EQ(ring_->in_flight(), 0U);
}

// Both want the one client that is there.
TEST_F(StreamsTest, two_rings_accept_from_one_listener) {
  constexpr int kClients = 200;
  const UniqueFd listener = listen_on_loopback(0);
  std::atomic<int> accepted{0};
  const auto serve = [&](Ring& ring) {
    while (accepted.load() < kClients) {
      Recorded accept;
      ring.accept(accept, listener.get());
      while (!accept.result && accepted.load() < kClients) {
        ASSERT_TRUE(ring.run_once(Deadline::after(std::chrono::milliseconds(50))).ok());
      }
      if (!accept.result) ring.cancel(accept);
      while (!accept.result) ASSERT_TRUE(ring.run_once(Deadline::never()).ok());
      if (*accept.result < 0) continue;
      ::close(*accept.result);
      ++accepted;
    }
  };
  const std::unique_ptr<Ring> other_ring = Ring::create({}).value();
  std::thread other([&] { serve(*other_ring); });
  std::thread clients([&] {
    for (int i = 0; i < kClients; ++i) (void)connect_to(listener);
  });
  serve(*ring_);
  other.join();
  clients.join();
  EXPECT_EQ(accepted.load(), kClients);
}

TEST_F(StreamsTest, files_are_used_by_many_operations_at_a_time) {
  constexpr size_t kOperations = 300;
  constexpr size_t kBytes = 512;
  const UniqueFd file(::open("/tmp", O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
  ASSERT_TRUE(file.valid());
  std::vector<std::string> texts;
  for (size_t i = 0; i < kOperations; ++i) {
    texts.push_back(std::string(kBytes, static_cast<char>('a' + i % 26)));
  }
  std::vector<Recorded> writes(kOperations);
  for (size_t i = 0; i < kOperations; ++i) {
    ring_->write(writes[i], file.get(), as_bytes(texts[i]), i * kBytes, i % 8 == 0 ? RWF_DSYNC : 0);
    if (i == 7) look();
  }
  for (Recorded& write : writes) EXPECT_EQ(wait(write), static_cast<int>(kBytes));
  Recorded sync;
  ring_->sync(sync, file.get(), false);
  EXPECT_EQ(wait(sync), 0);
  std::vector<std::vector<std::byte>> buffers(kOperations, std::vector<std::byte>(kBytes));
  std::vector<Recorded> reads(kOperations);
  for (size_t i = 0; i < kOperations; ++i) {
    ring_->read(reads[i], file.get(), buffers[i], i * kBytes);
  }
  for (size_t i = 0; i < kOperations; ++i) {
    EXPECT_EQ(wait(reads[i]), static_cast<int>(kBytes));
    EXPECT_EQ(as_text(buffers[i]), texts[i]);
  }
  EXPECT_EQ(ring_->in_flight(), 0u);
}

// Whatever the cancellation met, it is done or was never begun.
TEST_F(StreamsTest, a_file_operation_that_is_cancelled_completes_all_the_same) {
  constexpr size_t kOperations = 100;
  const UniqueFd file(::open("/tmp", O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
  ASSERT_TRUE(file.valid());
  look();
  std::vector<Recorded> writes(kOperations);
  for (size_t i = 0; i < kOperations; ++i) {
    ring_->write(writes[i], file.get(), as_bytes("x"), i, RWF_DSYNC);
  }
  ring_->submit();
  for (Recorded& write : writes) ring_->cancel(write);
  for (size_t i = 0; i < kOperations; ++i) {
    const int32_t result = wait(writes[i]);
    EXPECT_TRUE(result == 1 || result == -ECANCELED) << result;
    char there = 0;
    (void)!::pread(file.get(), &there, 1, static_cast<off_t>(i));
    EXPECT_EQ(there == 'x', result == 1);
  }
  EXPECT_EQ(ring_->in_flight(), 0u);
}

}  // namespace
}  // namespace strata::ring
