// A handshake that waits for its export has more time than others, but not without end.
#include <future>

#include "tests/unit/nbd/server_fixture.h"

namespace strata::nbd {
namespace {

using testing::NbdClient;

// Leases nothing until open() has been called.
class GatedExports final : public device::ExportTable {
 public:
  explicit GatedExports(testing::BlockExports& exports) : exports_(exports) {}
  [[nodiscard]] std::vector<device::ExportInfo> exports() const override {
    return exports_.exports();
  }
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease_for(
      std::string_view name, std::string_view /*client*/) override {
    opened_.wait();
    return exports_.lease(name);
  }
  [[nodiscard]] bool may_wait(std::string_view /*name*/) const override { return true; }

  void open() {
    if (!std::exchange(is_open_, true)) gate_.set_value();
  }

 private:
  testing::BlockExports& exports_;
  std::promise<void> gate_;
  const std::shared_future<void> opened_ = gate_.get_future();
  bool is_open_ = false;
};

class SlowHandshakeTest : public ServerTest {
 protected:
  void start_gated(const ServerOptions& options) {
    std::vector<Listener> listeners;
    listeners.push_back({testing::listen_unix(socket_path()), TlsMode::kOff});
    server_ = Server::start(std::move(listeners), gated_, registry_, options).value();
  }
  void TearDown() override {
    gated_.open();
    ServerTest::TearDown();
  }
  GatedExports gated_{exports_};
};

TEST_F(SlowHandshakeTest, outlasts_a_silent_handshake_that_began_later) {
  start_gated({.handshake_time = std::chrono::seconds(2)});
  NbdClient waiting(socket_path());
  ASSERT_TRUE(waiting.greet());
  ASSERT_TRUE(waiting.send_option(Option::kGo, NbdClient::info_data("disk")));
  NbdClient silent(socket_path());
  ASSERT_TRUE(silent.greet() && silent.at_end());
  gated_.open();
  ASSERT_EQ(waiting.option_reply().first, static_cast<uint32_t>(OptionReply::kInfo));
  ASSERT_EQ(waiting.option_reply().first, static_cast<uint32_t>(OptionReply::kAck));
  ByteVector got(512);
  EXPECT_EQ(waiting.read(0, got), 0U);
}

TEST_F(SlowHandshakeTest, is_closed_if_the_export_never_opens_and_leaves_no_lease) {
  start_gated({.handshake_time = std::chrono::hours(1),
               .slow_handshake_time = std::chrono::milliseconds(50)});
  NbdClient waiting(socket_path());
  ASSERT_TRUE(waiting.greet());
  ASSERT_TRUE(waiting.send_option(Option::kGo, NbdClient::info_data("disk")));
  EXPECT_TRUE(waiting.at_end());
  gated_.open();
  server_.reset();
  EXPECT_EQ(exports_.leases(), 0);
}

}  // namespace
}  // namespace strata::nbd
