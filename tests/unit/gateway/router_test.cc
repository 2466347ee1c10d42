// Typed control routes: paths, channels, bodies, and the OpenAPI document made from them.
#include "common/gateway/router.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/gateway/lenient.h"
#include "common/gateway/openapi.h"
#include "common/runtime/async/loop_threads.h"

namespace strata::gateway {
namespace {

struct Disk {
  std::string name;
  std::optional<uint64_t> bytes{};
  JSON_FIELDS(Disk, required(name), lenient::size(bytes))
};

constexpr Route<Named, Disk> kGetDisk{
    {"getDisk", "GET", "/v1/disks/{name}", "", Channel::kNetwork}};
constexpr Route<Disk, Disk> kPutDisk{
    strict({"putDisk", "PUT", "/v1/disks/{name}", "", Channel::kConsole, 201})};
constexpr Route<Empty, Disk> kNewestDisk{{"newestDisk", "GET", "/v1/disks/newest", ""}};
constexpr Route<Named, Empty> kOpenFile{{"openFile", "POST", "/v1/files", "", Channel::kSocket}};
constexpr Route<Disk, Disk> kAwaitDisk{{"awaitDisk", "POST", "/v1/wait", ""}};

async::Task<Result<Disk>> await_disk(Disk disk) {
  if (!disk.bytes) co_return Error(Code::kBusy, "not yet");
  co_return std::move(disk);
}

class ControlRouter : public ::testing::Test {
 protected:
  void SetUp() override {
    router_.add(kGetDisk, [](const Named& disk) { return Disk{disk.name}; });
    router_.add(kPutDisk, [](const Disk& disk) { return disk; });
    router_.add(kNewestDisk, [] { return EncodedResponse{R"({ "name": "last" })"}; });
    router_.add(kOpenFile, [](const Named& file) {
      return file.name == "taken" ? Status(Error(Code::kConflict, "in use")) : Status();
    });
    // In the unity build, GCC 16.2 crashes if the handler is a function pointer.
    router_.add_waiting(kAwaitDisk, [](Disk disk) { return await_disk(std::move(disk)); });
    router_.refuse("/v1/drives", Error(Code::kUnsupported, "no drives"));
    add_openapi_route(router_);
  }

  ControlResponse call(const std::string& method, const std::string& path,
                       const std::string& body = "", Channel channel = Channel::kSocket) {
    return loops_->run(router_.run({method, path, body, channel}));
  }

  nlohmann::json document(Channel channel) {
    return nlohmann::json::parse(call("GET", "/v1/openapi.json", "", channel).body);
  }

 private:
  std::unique_ptr<async::LoopThreads> loops_ = *async::LoopThreads::start(1);
  async::BlockingPool pool_{"test", 1};
  Router router_{pool_};
};

TEST(RoutePath, AParameterIsOneSegment) {
  EXPECT_EQ(match_path(kGetDisk.info, "/v1/disks/a%2Fb"), PathParameters({{"name", "a/b"}}));
  for (const char* path : {"", "/", "v1/disks/a", "/v1/disks", "/v1/disk/a", "/v1/disks/a/b"}) {
    EXPECT_FALSE(match_path(kGetDisk.info, path)) << path;
  }
}

TEST_F(ControlRouter, TheHandlerGetsWhatTheClientEncoded) {
  const Disk disk{"a/b c%+@", 7};
  const EncodedRequest sent = encode_request(kPutDisk.info, codec::kJsonType<Disk>, &disk);
  EXPECT_EQ(sent.path, "/v1/disks/a%2Fb%20c%25+@");
  EXPECT_EQ(sent.body, R"({"bytes":7})");
  const ControlResponse response = call("PUT", sent.path, sent.body);
  EXPECT_EQ(response.status, 201);
  EXPECT_EQ(response.body, codec::encode_json(disk));
}

TEST_F(ControlRouter, ThePathWinsOverTheBodyAndAFixedSegmentOverAParameter) {
  EXPECT_EQ(call("PUT", "/v1/disks/a", R"({"name":"b","bytes":"1K"})").body,
            R"({"bytes":1024,"name":"a"})");
  EXPECT_EQ(call("GET", "/v1/disks/newest").body, R"({ "name": "last" })");
}

TEST_F(ControlRouter, ALessTrustedChannelDoesNotHaveTheRoute) {
  const std::string file = R"({"name":"f"})";
  EXPECT_EQ(call("POST", "/v1/files", file).body, "{}");
  EXPECT_EQ(call("POST", "/v1/files", file, Channel::kConsole).status, 404);
  EXPECT_EQ(call("POST", "/v1/files", file, Channel::kNetwork).status, 404);
  EXPECT_EQ(call("PUT", "/v1/disks/a", "{}", Channel::kConsole).status, 201);
  EXPECT_EQ(call("PUT", "/v1/disks/a", "{}", Channel::kNetwork).status, 405);
  EXPECT_EQ(call("GET", "/v1/disks/a", "", Channel::kNetwork).status, 200);
}

TEST_F(ControlRouter, ATrailingSlashIsIgnored) {
  EXPECT_EQ(call("GET", "/v1/disks/a/").body, R"({"name":"a"})");
  EXPECT_EQ(call("POST", "/v1/files/", R"({"name":"f"})").status, 200);
  EXPECT_EQ(call("POST", "/v1/files/", R"({"name":"f"})", Channel::kNetwork).status, 404);
}

TEST_F(ControlRouter, ARefusalCoversItsPrefix) {
  EXPECT_EQ(call("GET", "/v1/drives").status, 405);
  EXPECT_EQ(call("GET", "/v1/drives/a").status, 405);
  EXPECT_EQ(call("GET", "/v1/drivesa").status, 404);
  EXPECT_EQ(call("GET", "/v1/drives", "", Channel::kNetwork).status, 404);
}

TEST_F(ControlRouter, OnlyAStrictRouteRefusesUnknownMembers) {
  for (const char* body : {"", "{", "[]", R"({"bytes":true})", R"({"bites":1})"}) {
    EXPECT_EQ(call("PUT", "/v1/disks/a", body).status, 400) << body;
  }
  EXPECT_EQ(call("POST", "/v1/files", R"({"name":"f","bites":1})").status, 200);
  EXPECT_EQ(call("POST", "/v1/files").status, 400);
  EXPECT_EQ(call("GET", "/v1/disks/a", "no JSON").status, 200);
}

TEST_F(ControlRouter, AHandlersErrorBecomesTheResponse) {
  const ControlResponse refused = call("POST", "/v1/files", R"({"name":"taken"})");
  EXPECT_EQ(refused.status, 409);
  EXPECT_EQ(refused.body, R"({"error":{"code":"conflict","message":"in use"}})");
  EXPECT_EQ(call("POST", "/v1/wait", R"({"name":"a"})").status, 503);
  EXPECT_EQ(call("POST", "/v1/wait", R"({"name":"a","bytes":1})").body,
            R"({"bytes":1,"name":"a"})");
}

TEST_F(ControlRouter, TheDocumentHasTheCallersRoutes) {
  EXPECT_TRUE(document(Channel::kSocket)["paths"].contains("/v1/files"));
  EXPECT_FALSE(document(Channel::kConsole)["paths"].contains("/v1/files"));
  EXPECT_EQ(document(Channel::kNetwork)["paths"]["/v1/disks/{name}"].size(), 1U);
}

TEST_F(ControlRouter, TheDocumentSplitsARequestIntoParametersAndBody) {
  nlohmann::json disk = document(Channel::kSocket)["paths"]["/v1/disks/{name}"];
  EXPECT_FALSE(disk["get"].contains("requestBody"));
  EXPECT_EQ(disk["put"]["parameters"][0]["name"], "name");
  EXPECT_TRUE(disk["put"]["responses"].contains("201"));
  EXPECT_EQ(disk["put"]["requestBody"]["content"]["application/json"]["schema"], R"({
    "title": "Disk", "type": "object", "additionalProperties": false,
    "properties": {"bytes": {"type": ["integer", "string"], "format": "int64", "minimum": 0}}
  })"_json);
}

}  // namespace
}  // namespace strata::gateway
