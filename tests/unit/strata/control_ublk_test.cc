#include "common/runtime/async/loop_threads.h"
#include "strata/control/control_volumes.h"
#include "tests/unit/exports/ublk_fixture.h"

namespace strata::app {
namespace {

using exports::ServedByUblk;
using gateway::control_status;

TEST_F(ServedByUblk, the_control_socket_makes_lists_and_ends_devices) {
  async::BlockingPool pool("test", 1);
  const auto loops = *async::LoopThreads::start(1);
  gateway::Router router(pool);
  add_ublk_routes(router, *devices_);
  const auto route = [&](const char* method, const char* path, const std::string& body) {
    return loops->run(router.run({method, path, body, gateway::Channel::kSocket}));
  };
  const auto made =
      route("POST", "/v1/ublk",
            R"({"volume": "db", "token": ")" + std::string(kToken) + R"(", "queues": 1})");
  EXPECT_EQ(made.status, 201) << made.body;
  EXPECT_NE(made.body.find("/dev/ublkb0"), std::string::npos);
  EXPECT_EQ(route("POST", "/v1/ublk", R"({"volume": "db"})").status,
            control_status(Code::kConflict));
  EXPECT_EQ(route("POST", "/v1/ublk", "{").status, control_status(Code::kInvalidArgument));
  EXPECT_NE(route("GET", "/v1/ublk", "").body.find("\"db\""), std::string::npos);
  kernel_.in_use = true;
  EXPECT_EQ(route("POST", "/v1/ublk/db/end", "{}").status, control_status(Code::kConflict));
  EXPECT_EQ(route("POST", "/v1/ublk/db/end", R"({"force": true})").status, 200);
  EXPECT_EQ(route("POST", "/v1/ublk/db/end", "{}").status, control_status(Code::kNotFound));
  EXPECT_EQ(route("DELETE", "/v1/ublk", "").status, control_status(Code::kUnsupported));
}

}  // namespace
}  // namespace strata::app
