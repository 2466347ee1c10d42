// When a connection pauses between receives, and that a pause loses no request.
#include "blockdev/export/nbd/receive_pause.h"

#include <poll.h>

#include <array>

#include "tests/unit/nbd/server_fixture.h"

namespace strata::nbd {
namespace {

class ReceivePauseTest : public ::testing::Test {
 protected:
  static std::array<UniqueFd, 2> connected_pair() {
    std::array<int, 2> ends{};
    CHECK(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == 0);
    return {UniqueFd(ends[0]), UniqueFd(ends[1])};
  }
  // Whether a request is followed by a pause, if it comes before or after a reply has been read.
  bool pauses(bool reply_is_unread) {
    char reply = 0;
    CHECK(::write(ends_[0].get(), &reply, 1) == 1);
    if (reply_is_unread) pause_.received();
    CHECK(::read(ends_[1].get(), &reply, 1) == 1);
    if (!reply_is_unread) pause_.received();
    return pause_.begin();
  }

  std::array<UniqueFd, 2> ends_ = connected_pair();
  ReceivePause pause_{ends_[0].get()};
};

TEST_F(ReceivePauseTest, never_delays_a_client_that_has_read_its_replies) {
  for (int i = 0; i < 3000; ++i) ASSERT_FALSE(pauses(false));
}

TEST_F(ReceivePauseTest, pauses_once_after_each_receive_while_replies_are_unread) {
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(pauses(true));
    ASSERT_FALSE(pause_.begin());
  }
}

TEST_F(ReceivePauseTest, gives_up_if_pauses_leave_the_client_waiting_and_tries_again_later) {
  int count = 0;
  bool paused = false;
  for (int i = 0; i < 5000; ++i) {
    paused = pauses(!paused);
    count += paused ? 1 : 0;
  }
  EXPECT_LT(count, 20);
  for (uint32_t i = 0; i < ReceivePause::kSkipsMax; ++i) pauses(true);
  EXPECT_TRUE(pauses(true));
}

using PausedConnectionTest = ServerTest;

TEST_F(PausedConnectionTest, finishes_the_writes_of_a_client_that_leaves_with_replies_unread) {
  constexpr uint32_t kWrites = 64;
  constexpr uint32_t kBytes = 512;
  const auto command = static_cast<uint16_t>(Command::kWrite);
  start();
  {
    testing::NbdClient client(socket_path());
    ASSERT_TRUE(client.go("disk"));
    for (uint64_t i = 0; i < kWrites; ++i) {
      ByteVector request = testing::NbdClient::request(command, i * kBytes, kBytes, 0, i);
      request.resize(request.size() + kBytes, std::byte{7});
      ASSERT_TRUE(client.send_all(request));
      pollfd first_reply{client.fd(), POLLIN, 0};
      ASSERT_EQ(poll(&first_reply, 1, 10'000), 1);
    }
  }
  testing::NbdClient next(socket_path());
  ASSERT_TRUE(next.go("disk"));
  ByteVector got(size_t{kWrites} * kBytes);
  ASSERT_EQ(next.read(0, got), 0U);
  EXPECT_TRUE(got == ByteVector(got.size(), std::byte{7}));
}

}  // namespace
}  // namespace strata::nbd
