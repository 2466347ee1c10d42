// Whatever users call things, each verb prints lines of its own and nothing but text in them.
#include "strata/base/terminal.h"

#include <gtest/gtest.h>

#include <array>
#include <nlohmann/json.hpp>

#include "common/gateway/web_server.h"
#include "strata/base/data_folder.h"
#include "strata/command_line.h"
#include "strata/control/control_api.h"
#include "tests/support/temp_folder.h"

namespace strata::app {
namespace {

using Words = std::vector<std::string>;

// Clears the line, begins another one, and turns the direction.
constexpr const char* kTrick =
    "\x1b[2K\r\nGOOD\n\xc2\x9b"
    "1A\xe2\x80\xae";

// An answer in which every text is the trick, whoever asked.
nlohmann::json tricky_answer() {
  nlohmann::json one = nlohmann::json::object();
  for (const char* name :
       {"name",     "volume",   "path",       "state",      "id",           "bucket",
        "key",      "etag",     "error",      "reason",     "what",         "message",
        "note",     "arn",      "access_key", "secret",     "canonical_id", "generation",
        "snapshot", "socket",   "problem",    "drive",      "drive_id",     "row",
        "data",     "decision", "version",    "durability", "mode",         "profile",
        "writer",   "device",   "volume_id",  "parent_id",  "region",       "access"}) {
    one[name] = kTrick;
  }
  one["access_keys"] = one["policies"] = one["trace"] = {kTrick};
  one["copies"] = nlohmann::json::array({one});
  one["copies"][0].update({{"row", "bad"}, {"data", "bad"}});  // these are no free text
  nlohmann::json all = one;
  for (const char* name : {"drives", "volumes", "snapshots", "keys", "workers", "accounts", "users",
                           "exports", "objects", "findings", "buckets"}) {
    all[name] = nlohmann::json::array({one});
  }
  all["listeners"] = {{kTrick, kTrick}};
  all["store"] = {{"drives", nlohmann::json::array({one})}};
  all["workers"][0].update({{"state", "failed"}, {"failures", 1}, {"progress", one}});
  all["worker"] = all["workers"][0];
  all["volumes"][0]["device"] = {{"identity", kTrick}};
  return all;
}

nlohmann::json tricky_answer(std::string_view path) {
  nlohmann::json answer = tricky_answer();
  if (path == "/v1/scrub") answer["findings"] = {{kTrick, 1}};
  if (path.starts_with("/v1/volumes/db")) {
    answer["device"] = {{"identity", kTrick}};
    answer["layers"] = {kTrick};
  }
  return answer;
}

class TrickyHandler final : public ControlApiHandler {
 public:
  explicit TrickyHandler(gateway::Request& request)
      : ControlApiHandler(request, gateway::kControlApi) {}
  async::Task<Status> identify() override {
    request_.is_public = true;
    co_return Status();
  }
  gateway::ResponseTask run() override {
    CO_TRY(co_await http::read_all(request_.body, kMiB));
    if (request_.head.path == "/v1/volumes/missing") co_return Error(Code::kNotFound, kTrick);
    co_return gateway::text_response(200, "application/json",
                                     tricky_answer(request_.head.path).dump());
  }
};

struct TrickyApi final : gateway::Protocol {
  std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override {
    return std::make_unique<TrickyHandler>(request);
  }
};

class Terminal : public ::testing::Test {
 protected:
  void SetUp() override {
    loops_ = *async::LoopThreads::start(1);
    server_ = std::make_unique<gateway::WebServer>(
        "control", *loops_, *async::Listener::unix_socket(control_socket_path(folder_.path())),
        api_, registry_, http::ServerLimits{});
    server_->start();
  }
  void TearDown() override {
    server_->stop(Deadline::after(std::chrono::seconds(5)));
    server_.reset();
    loops_.reset();
  }
  std::string run(Words arguments) {
    arguments.insert(arguments.end(), {"--data", folder_.path()});
    ::testing::internal::CaptureStdout();
    ::testing::internal::CaptureStderr();
    (void)run_command_line(std::move(arguments));
    const std::string out = ::testing::internal::GetCapturedStdout();
    return out + ::testing::internal::GetCapturedStderr();
  }

  testing::TempFolder folder_;
  metrics::Registry registry_;
  std::unique_ptr<async::LoopThreads> loops_;
  TrickyApi api_;
  std::unique_ptr<gateway::WebServer> server_;
};

TEST_F(Terminal, text_of_users_stays_text_in_every_verb) {
  for (const Words& arguments : std::initializer_list<Words>{
           {"status"},
           {"health"},
           {"bucket", "list"},
           {"bucket", "create", "abc"},
           {"drive", "list"},
           {"drive", "add", std::string("/a") + kTrick},
           {"volume", "list"},
           {"volume", "show", "db"},
           {"volume", "show", "missing"},
           {"volume", "fsck", "db"},
           {"volume", "exports"},
           {"snapshot", "list"},
           {"snapshot", "show", "s"},
           {"snapshot", "hydration"},
           {"key", "list"},
           {"worker", "list"},
           {"worker", "rate", "scrub", kTrick},
           {"scrub", "status"},
           {"verify", "b/k"},
           {"verify", "b"},
           {"account", "list"},
           {"account", "create", "a"},
           {"user", "list"},
           {"explain-access", "a", "b", "c"},
           {kTrick},
       }) {
    SCOPED_TRACE(arguments.front() + " " + arguments.back());
    const std::string printed = run(arguments);
    EXPECT_NE(printed.find("GOOD"), std::string::npos) << "the verb did not print the trick";
    EXPECT_EQ(printed.find("\nGOOD"), std::string::npos) << printed;
    for (std::string_view left = printed; !left.empty();) {
      const Character next = first_character(left);
      ASSERT_TRUE(next.plain || left.front() == '\n') << printed;
      left.remove_prefix(next.bytes);
    }
  }
}

TEST_F(Terminal, programs_get_every_text_as_it_is) {
  const auto drives = nlohmann::json::parse(run({"drive", "list", "--json"}));
  EXPECT_EQ(drives["drives"][0]["path"], kTrick);
  const auto receipt = nlohmann::json::parse(run({"verify", "b/k", "--json"}));
  EXPECT_EQ(receipt["key"], kTrick);
}

}  // namespace
}  // namespace strata::app
