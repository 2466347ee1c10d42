// The console in front of a real S3 handler over memory: what a browser can do with it.
#include "strata/console/console_api.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/runtime/io/posix_file_system.h"
#include "strata/control/admin_api.h"
#include "tests/support/temp_folder.h"
#include "tests/unit/s3/s3_fixture.h"

namespace strata::app {
namespace {

using s3::Headers;
using s3::Reply;

class Console : public s3::S3Fixture {
 protected:
  Console() {
    facts_.version = "1";
    facts_.region = "us-east-1";
    facts_.s3 = HostPort{"0.0.0.0", 9000};
    control_.router().add(
        gateway::Route<gateway::Named, gateway::Named>{{"echo", "GET", "/v1/{name}", ""}},
        [](const gateway::Named& request) { return request; });
    begin();
  }
  void begin() {
    console_ = std::make_unique<ConsoleApi>(
        ConsoleDeps{others_, *dialect_, control_, requests_, clock_, random_, pool_, comparison_,
                    images_, folder_.path(),
                    [this](const sigv4::Keys& keys, const http::RequestHead& /*head*/) {
                      return administers_ && keys.access_key == s3::kKey;
                    },
                    [](const std::string& volume) -> Result<std::unique_ptr<io::File>> {
                      return Error(Code::kNotFound, volume);
                    },
                    *loops_, std::make_shared<sessions::KeyValueStore>(clock_), "owner", *dialect_,
                    [](const std::string& key) { return key; }},
        facts_);
  }
  // As the page asks.
  Reply ask(const std::string& method, const std::string& target, std::string body = "",
            Headers headers = {}) {
    http::RequestHead head;
    head.method = method;
    head.target = target;
    head.path = target.substr(0, target.find('?'));
    head.query = target.size() > head.path.size() ? target.substr(head.path.size() + 1) : "";
    head.content_length = body.size();
    head.headers.add("host", host_);
    if (marked_) head.headers.add("x-strata-console", "1");
    if (!cookie_.empty()) head.headers.add("cookie", cookie_);
    for (const auto& [name, value] : headers) head.headers.set(name, value);
    s3::FakeExchange exchange(std::move(head), std::move(body), 777);
    gateway::Pipeline pipeline(*console_);
    const Result<void> done = async::run_until_complete(*loop_, pipeline.handle(exchange));
    CHECK(done.ok() && exchange.responded());
    return {exchange.answer->status, exchange.answer->headers, std::move(exchange.sent)};
  }
  Reply sign_in(const std::string& secret = s3::kSecret) {
    const nlohmann::json keys = {{"access_key", s3::kKey}, {"secret", secret}};
    Reply reply = ask("POST", "/console/session", keys.dump());
    const std::string_view field = reply.headers.get("set-cookie");
    if (!field.empty()) cookie_ = field.substr(0, field.find(';'));
    return reply;
  }
  static std::string error_of(const Reply& reply) {
    return nlohmann::json::parse(reply.body)["error"]["code"];
  }

  strata::testing::TempFolder folder_;
  io::PosixFileSystem files_;
  metrics::Registry registry_;
  AdminApi others_{registry_, [] { return Readiness(); }};
  gateway::Journal requests_;
  async::BlockingPool pool_{"test", 1};
  ControlApi control_{pool_};
  Comparison comparison_{files_, clock_, folder_.path() + "/compare"};
  ImageJobs images_{files_, folder_.path()};
  const std::unique_ptr<async::LoopThreads> loops_ = async::LoopThreads::start(1).value();
  ConsoleInfo facts_;
  std::unique_ptr<ConsoleApi> console_;
  std::string host_ = "localhost:9001";
  std::string cookie_;
  bool marked_ = true;
  bool administers_ = true;
};

TEST_F(Console, what_is_not_its_own_goes_on_to_others) {
  EXPECT_EQ(ask("GET", "/health/live").body, "live\n");
  EXPECT_TRUE(ask("GET", "/consoles").body.starts_with("not found: /health"));
}

TEST_F(Console, signing_in_gives_a_cookie_that_scripts_and_other_sites_do_not_get) {
  EXPECT_EQ(ask("GET", "/console/session").status, 401);
  const Reply reply = sign_in();
  ASSERT_EQ(reply.status, 200) << reply.body;
  EXPECT_EQ(reply.body.find(s3::kSecret), std::string::npos);
  const std::string_view field = reply.headers.get("set-cookie");
  EXPECT_NE(field.find("; HttpOnly"), std::string_view::npos) << field;
  EXPECT_NE(field.find("; SameSite=Strict"), std::string_view::npos) << field;
  const nlohmann::json who = nlohmann::json::parse(ask("GET", "/console/session").body);
  EXPECT_EQ(who["user"], "root");
  EXPECT_EQ(who["administrator"], true);
  EXPECT_EQ(ask("DELETE", "/console/session").status, 200);
  EXPECT_EQ(ask("GET", "/console/session").status, 401);
}

TEST_F(Console, wrong_secrets_are_refused_and_soon_have_to_wait) {
  for (int i = 0; i < sessions::SignInThrottle::kFree; ++i)
    EXPECT_EQ(sign_in("wrong-secret").status, 403);
  const Reply reply = sign_in();
  EXPECT_EQ(reply.status, 429) << "the right one too";
  EXPECT_FALSE(reply.headers.get("retry-after").empty());
}

TEST_F(Console, sign_in_takes_json_with_both_keys_only) {
  for (const char* body : {"", "[]", "{}", R"({"access_key": "a"})", R"({"access_key": 1})",
                           R"({"access_key": "", "secret": ""})"}) {
    EXPECT_EQ(ask("POST", "/console/session", body).status, 400) << body;
  }
}

TEST_F(Console, s3_is_used_with_the_sessions_key_and_any_name) {
  EXPECT_EQ(ask("GET", "/console/s3?strata-path=%2F").status, 401);
  sign_in();
  const std::string odd = "/console/s3?strata-path=%2Fbucket%2Fa%2F..%2Fb%20%3Cimg%20src%3Dx%3E%0A";
  EXPECT_EQ(ask("PUT", odd, "hello", {{"content-type", "text/html"}}).status, 200);
  const Reply got = ask("GET", odd);
  EXPECT_EQ(got.body, "hello");
  EXPECT_EQ(get("/bucket/a/../b%20%3Cimg%20src%3Dx%3E%0A").body, "hello") << "what S3 clients see";
  EXPECT_EQ(ask("GET", "/console/s3?strata-path=%2Fbucket%2Fnone").code(), "NoSuchKey");
  EXPECT_EQ(ask("GET", "/console/s3?list-type=2").status, 400);
  EXPECT_EQ(ask("GET", "/console/s3?strata-path=%2").status, 400);
}

TEST_F(Console, an_object_never_runs_as_the_page) {
  sign_in();
  const std::string page = "/console/s3?strata-path=%2Fbucket%2Fpage.html";
  ask("PUT", page, "<script>alert(1)</script>", {{"content-type", "text/html"}});
  const Reply shown = ask("GET", page + "&response-content-disposition=inline");
  EXPECT_TRUE(shown.headers.get("content-security-policy").starts_with("sandbox;"));
  EXPECT_EQ(shown.headers.get("x-content-type-options"), "nosniff");
  EXPECT_EQ(shown.headers.get("content-disposition"), "attachment; filename*=UTF-8''page.html");
  const std::string text = "/console/s3?strata-path=%2Fbucket%2Fa.txt";
  ask("PUT", text, "text", {{"content-type", "text/plain"}});
  EXPECT_EQ(
      ask("GET", text + "&response-content-disposition=inline").headers.get("content-disposition"),
      "inline");
  EXPECT_TRUE(ask("GET", text).headers.get("content-disposition").starts_with("attachment"));
}

TEST_F(Console, iam_answers_as_for_the_key) {
  sign_in();
  const Reply made = ask("POST", "/console/iam", "Action=CreateUser&UserName=ann");
  EXPECT_EQ(made.status, 200) << made.body;
  EXPECT_NE(made.body.find("user/ann"), std::string::npos);
}

TEST_F(Console, a_link_works_for_whoever_has_it) {
  sign_in();
  put("/bucket/a%20b", "shared");
  const Reply made = ask("POST", "/console/presign", R"({"bucket": "bucket", "key": "a b"})");
  ASSERT_EQ(made.status, 200) << made.body;
  const std::string url = nlohmann::json::parse(made.body)["url"];
  const std::string base = "http://localhost:9000";
  ASSERT_TRUE(url.starts_with(base + "/bucket/a%20b?")) << url;
  http::RequestHead head;
  head.method = "GET";
  head.target = url.substr(base.size());
  head.path = "/bucket/a%20b";
  head.query = head.target.substr(head.path.size() + 1);
  head.headers.add("host", "localhost:9000");
  EXPECT_EQ(send_raw(head, "").body, "shared");
  for (const char* wish :
       {R"({"bucket": "b", "key": ""})", R"({"bucket": "b", "key": "k", "seconds": 0})",
        R"({"bucket": "b", "key": "k", "method": "DELETE"})"}) {
    EXPECT_EQ(ask("POST", "/console/presign", wish).status, 400) << wish;
  }
}

TEST_F(Console, a_zip_holds_folders_and_files_and_names_what_is_missing) {
  sign_in();
  put("/bucket/docs/a.txt", "first");
  put("/bucket/docs/more/b.txt", "second");
  put("/bucket/other", "third");
  const Headers form = {{"sec-fetch-site", "same-origin"}};
  const Reply zip = ask("POST", "/console/zip",
                        "bucket=bucket&folder=docs%252F&prefix=docs%252F&key=gone&key=other", form);
  ASSERT_EQ(zip.status, 200);
  EXPECT_EQ(zip.headers.get("content-disposition"), "attachment; filename*=UTF-8''docs.zip");
  for (const char* part : {"a.txt", "more/b.txt", "other", "first", "second", "third",
                           "NOT IN THIS ARCHIVE.txt", "gone: was not there any more"}) {
    EXPECT_NE(zip.body.find(part), std::string::npos) << part;
  }
  EXPECT_EQ(zip.body.find("docs/"), std::string::npos);
  EXPECT_EQ(ask("POST", "/console/zip", "bucket=bucket", form).status, 400);
}

TEST_F(Console, other_pages_names_and_networks_are_refused) {
  sign_in();
  const std::string page = "/console/s3?strata-path=%2Fbucket";
  EXPECT_EQ(error_of(ask("GET", page, "", {{"sec-fetch-site", "same-site"}})), "foreign_origin");
  marked_ = false;
  EXPECT_EQ(error_of(ask("DELETE", page)), "foreign_origin");
  marked_ = true;
  host_ = "rebound.example:9001";
  EXPECT_EQ(error_of(ask("GET", page)), "insecure_connection");
  EXPECT_EQ(nlohmann::json::parse(ask("GET", "/console/info").body)["secure"], false);
  facts_.insecure = true;
  begin();
  EXPECT_EQ(sign_in().status, 200) << "when the options allow it";
}

TEST_F(Console, browsers_that_come_in_the_clear_are_sent_to_tls_where_it_is) {
  host_ = "server.example:9001";
  facts_.tls = true;
  begin();
  const Reply reply = ask("GET", "/");
  EXPECT_EQ(reply.status, 307);
  EXPECT_EQ(reply.headers.get("location"), "https://server.example:9001/");
}

TEST_F(Console, only_administrators_reach_the_control_api) {
  sign_in();
  EXPECT_EQ(ask("GET", "/console/control/v1/volumes").body, R"({"name":"volumes"})");
  EXPECT_EQ(ask("GET", "/console/requests?after=0").status, 200);
  EXPECT_EQ(ask("GET", "/console/none").status, 404);
  administers_ = false;
  EXPECT_EQ(ask("GET", "/console/control/v1/volumes").status, 403);
  EXPECT_EQ(ask("GET", "/console/requests?after=0").status, 403);
  EXPECT_EQ(ask("POST", "/console/compare", R"({"quick": true})").status, 403);
}

TEST_F(Console, requests_are_told_once_and_without_secrets) {
  http::RequestHead head;
  head.headers.add("authorization",
                   "AWS4-HMAC-SHA256 Credential=AK/20261223/r/s3/x, Signature=top");
  const http::Summary summary{
      .api = &gateway::kS3Api, .operation = "GetObject", .caller = "somebody", .parts = {}};
  http::ExchangeRecord record{summary};
  record.path = "/bucket/key";
  record.head = &head;
  for (size_t i = 0; i < 512U + 5; ++i) requests_.add(record);
  sign_in();
  const Reply reply = ask("GET", "/console/requests?after=0");
  const nlohmann::json told = nlohmann::json::parse(reply.body);
  EXPECT_EQ(told["requests"].size(), 512U);
  EXPECT_EQ(told["requests"][0]["id"], 6);
  EXPECT_EQ(told["requests"][0]["access_key"], "AK");
  EXPECT_EQ(told["requests"][0]["caller"], "somebody");
  EXPECT_EQ(reply.body.find("top"), std::string::npos);
  const std::string next = "/console/requests?after=" + told["last"].dump();
  EXPECT_TRUE(nlohmann::json::parse(ask("GET", next).body)["requests"].empty());
}

TEST_F(Console, reports_are_files_of_their_own_folder_and_run_nothing) {
  sign_in();
  const std::string run = folder_.path() + "/compare/2026-12-23T163000Z-quick";
  ASSERT_TRUE(io::create_directories(files_, run).ok());
  ASSERT_TRUE(io::write_file_atomic(files_, run + "/report.html", as_bytes("<h1>")).ok());
  ASSERT_TRUE(io::write_file_atomic(files_, folder_.path() + "/secret", as_bytes("no")).ok());
  const nlohmann::json state = nlohmann::json::parse(ask("GET", "/console/compare").body);
  ASSERT_EQ(state["reports"].size(), 1U);
  EXPECT_EQ(state["running"], false);
  const std::string id = state["reports"][0]["id"];
  const Reply report = ask("GET", "/console/compare/reports/" + id + "/");
  EXPECT_EQ(report.body, "<h1>");
  EXPECT_TRUE(report.headers.get("content-security-policy").starts_with("sandbox"));
  for (const char* path : {"../secret", "../../secret", "%2e%2e/secret", "", "./", ".."}) {
    EXPECT_EQ(ask("GET", std::string("/console/compare/reports/") + path).status, 404) << path;
  }
}

}  // namespace
}  // namespace strata::app
