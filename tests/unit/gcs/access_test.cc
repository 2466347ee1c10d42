// Who may: clients without credentials, tokens, signatures, and policies that S3 set.
#include "common/auth/sigv4/canonical.h"
#include "common/auth/sigv4/version2.h"
#include "common/base/digest/checksum.h"
#include "tests/unit/gcs/gcs_fixture.h"

namespace strata::gcs {
namespace {

class GcsAccess : public GcsFixture {
 protected:
  GcsAccess() { EXPECT_EQ(upload("k", "secret").status, 200); }
  int status_of(Headers headers) { return media("k", std::move(headers)).status; }
};

TEST_F(GcsAccess, programs_of_this_machine_need_no_credentials_where_all_know_them) {
  EXPECT_EQ(status_of({}), 200);
  EXPECT_EQ(status_of({{"authorization", "Bearer anything"}}), 200);
}

TEST_F(GcsAccess, nobody_else_does_without) {
  EXPECT_EQ(status_of({{"x-forwarded-for", "10.0.0.1"}}), 401) << "through a proxy";
  EXPECT_EQ(status_of({{"origin", "https://evil.example"}}), 401) << "a page of somebody else";
  EXPECT_EQ(status_of({{"host", "evil.example:4443"}}), 401) << "a name that leads here";
  peer_address_ = "10.0.0.1:5000";
  EXPECT_EQ(status_of({}), 401);
  EXPECT_EQ(reason(media("k")), "required");
  EXPECT_EQ(reason(media("k", {{"authorization", "Bearer anything"}})), "authError");
  EXPECT_EQ(upload("k", "changed").status, 401);
  EXPECT_EQ(ask("GET", "/storage/v1/b").status, 401);
}

TEST_F(GcsAccess, a_refusal_names_its_cause_and_a_domain_of_the_server_is_local) {
  const Headers named = {{"host", "strata.tools"}};
  EXPECT_NE(media("k", named).body.find("--domain strata.tools"), std::string::npos);
  Config config;
  config.clients.local.domains = {"strata.tools"};
  serve(config);
  EXPECT_EQ(status_of(named), 200);
}

TEST_F(GcsAccess, other_apis_of_google_know_the_same_callers) {
  const gateway::Authenticate authenticate =
      authenticate_for({objects_, directory_, clock_}, {.local = {kKey}});
  http::RequestHead head;
  head.client = "127.0.0.1";
  EXPECT_FALSE(authenticate(head, "").value().caller.is_anonymous());
  head.client = "10.0.0.1";
  EXPECT_TRUE(authenticate(head, "").value().caller.is_anonymous());
  EXPECT_NE(authenticate(head, "").value().hint.find("10.0.0.1"), std::string::npos);
  Call call{.method = "POST", .body = "signed"};
  std::string sent;
  head = build(call, sent);
  EXPECT_TRUE(authenticate(head, "signed").ok());
  EXPECT_FALSE(authenticate(head, "another").ok());
}

TEST_F(GcsAccess, where_the_keys_are_the_owners_own_everybody_has_to_sign) {
  serve({}, false);
  EXPECT_EQ(status_of({}), 401);
  EXPECT_EQ(status_of({{"authorization", "Bearer x"}}), 401);
}

TEST_F(GcsAccess, what_s3_made_public_is_public_here) {
  serve({}, false);
  ASSERT_EQ(send({.method = "DELETE", .path = "/bucket", .query = "publicAccessBlock="}).status,
            204);
  const std::string policy =
      R"({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
          "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/*"}]})";
  ASSERT_EQ(send({.method = "PUT", .path = "/bucket", .query = "policy=", .body = policy}).status,
            204);
  EXPECT_EQ(media("k").body, "secret");
  EXPECT_EQ(upload("k", "changed").status, 401);
  EXPECT_EQ(media("missing").status, 401) << "whoever may not list learns nothing";
}

TEST_F(GcsAccess, a_binding_for_everybody_is_a_statement_of_the_policy) {
  const std::string iam = "/storage/v1/b/bucket/iam";
  const std::string grant =
      R"({"bindings": [{"role": "roles/storage.objectViewer", "members": ["allUsers"]}]})";
  EXPECT_EQ(ask("PUT", iam, grant).status, 412) << "public access is prevented";
  ASSERT_EQ(ask("PATCH", "/storage/v1/b/bucket",
                R"({"iamConfiguration": {"publicAccessPrevention": "inherited"}})")
                .status,
            200);
  const Reply set = ask("PUT", iam, grant);
  ASSERT_EQ(set.status, 200) << set.body;
  EXPECT_EQ(json(ask("GET", iam))["bindings"][0]["members"][0], "allUsers");
  EXPECT_NE(get("/bucket", "policy=").body.find("s3:GetObject"), std::string::npos);
  const std::string test = iam +
                           "/testPermissions?permissions=storage.objects.get&permissions="
                           "storage.objects.delete";
  peer_address_ = "10.0.0.1:5000";
  EXPECT_EQ(media("k").body, "secret");
  EXPECT_EQ(json(ask("GET", test))["permissions"], nlohmann::json({"storage.objects.get"}));
  peer_address_ = "127.0.0.1:5000";
  EXPECT_EQ(json(ask("GET", test))["permissions"].size(), 2U);
  EXPECT_EQ(reason(ask("PUT", iam, R"({"bindings": [{"role": "roles/storage.objectViewer",
                                       "members": ["user:a@b.c"]}]})")),
            "invalid");
  ASSERT_EQ(ask("PUT", iam, R"({"bindings": []})").status, 200);
  peer_address_ = "10.0.0.1:5000";
  EXPECT_EQ(media("k").status, 401);
}

TEST_F(GcsAccess, urls_signed_with_an_access_key) {
  serve({}, false);
  peer_address_ = "10.0.0.1:5000";
  const std::string path = path_of("k");
  const auto read = [&](const std::string& target) { return ask("GET", target).status; };
  EXPECT_EQ(read(signed_target("GET", path, kSecret)), 200);
  EXPECT_EQ(read(signed_target("GET", path, "another secret")), 403);
  EXPECT_EQ(read(signed_target("PUT", path, kSecret)), 403);
  EXPECT_EQ(read(signed_target("GET", path, kSecret) + "&generation=1"), 403);
  const std::string old = signed_target("GET", path, kSecret);
  clock_.now += std::chrono::minutes(2);
  EXPECT_EQ(read(old), 403);
}

TEST_F(GcsAccess, urls_of_the_older_scheme_signed_with_an_access_key) {
  serve({}, false);
  peer_address_ = "10.0.0.1:5000";
  const auto url = [this](const std::string& secret, const std::string& more = "") {
    const std::string end = std::to_string(clock_.now.time_since_epoch().count() / 1000 + 60);
    const std::string text = "GET\n\n\n" + end + "\n/bucket/k" + more;
    return "/bucket/k?GoogleAccessId=" + std::string(kKey) + "&Expires=" + end +
           "&Signature=" + codec::uri_encode(sigv4::v2_sign(secret, text), true);
  };
  EXPECT_EQ(ask("GET", url(kSecret)).body, "secret");
  EXPECT_EQ(ask("GET", url("another secret")).status, 403);
  EXPECT_EQ(ask("DELETE", url(kSecret)).status, 403);
  EXPECT_EQ(ask("GET", url(kSecret) + "&partNumber=1").status, 403) << "it was not signed";
  const std::string old = url(kSecret);
  clock_.now += std::chrono::minutes(2);
  EXPECT_EQ(ask("GET", old).status, 400);
}

TEST_F(GcsAccess, hmac_keys_are_access_keys_of_users) {
  const std::string keys = "/storage/v1/projects/p/hmacKeys";
  EXPECT_EQ(reason(ask("POST", keys)), "required");
  const auto made = json(ask("POST", keys + "?serviceAccountEmail=robot%40p.test"));
  ASSERT_TRUE(made.contains("secret")) << made;
  const std::string id = made["metadata"]["accessId"];
  EXPECT_EQ(made["metadata"]["serviceAccountEmail"], "robot@p.test");
  EXPECT_EQ(json(ask("GET", keys))["items"].size(), 1U);
  EXPECT_EQ(json(ask("GET", keys + "?serviceAccountEmail=other%40p.test"))["items"].size(), 0U);
  const std::string bind = R"({"bindings": [{"role": "roles/storage.objectViewer",
                                "members": ["serviceAccount:robot@p.test"]}]})";
  const auto bound = json(ask("PUT", "/storage/v1/b/bucket/iam", bind));
  EXPECT_EQ(bound["bindings"][0]["members"], nlohmann::json({"serviceAccount:robot@p.test"}));
  const auto key = directory_.find(id);
  ASSERT_NE(key, nullptr);
  EXPECT_EQ(key->secret, made["secret"].get<std::string>());
  EXPECT_EQ(reason(ask("DELETE", keys + "/" + id)), "invalid") << "it is active";
  EXPECT_EQ(json(ask("PUT", keys + "/" + id, R"({"state": "INACTIVE"})"))["state"], "INACTIVE");
  EXPECT_EQ(directory_.find(id), nullptr);
  EXPECT_EQ(ask("DELETE", keys + "/" + id).status, 204);
  EXPECT_EQ(ask("GET", keys + "/" + id).status, 404);
}

TEST_F(GcsAccess, lists_open_single_objects_where_access_is_not_uniform) {
  ASSERT_EQ(ask("POST", "/storage/v1/b", R"({"name": "lists"})").status, 200);
  const std::string upload_to = "/upload/storage/v1/b/lists/o?uploadType=media&name=";
  ASSERT_EQ(ask("POST", upload_to + "shown&predefinedAcl=publicRead", "1").status, 200);
  ASSERT_EQ(ask("POST", upload_to + "hidden", "2").status, 200);
  const std::string shown = "/storage/v1/b/lists/o/shown";
  const std::string hidden = "/storage/v1/b/lists/o/hidden";
  const auto status = [this](const std::string& path) {
    return ask({"GET", path + "?alt=media", {{"x-forwarded-for", "10.0.0.1"}}}).status;
  };
  EXPECT_EQ(status(shown), 200);
  EXPECT_EQ(status(hidden), 401);
  const Reply patched = ask("PATCH", hidden + "?projection=full",
                            R"({"acl": [{"entity": "allUsers", "role": "READER"}]})");
  ASSERT_EQ(patched.status, 200) << patched.body;
  EXPECT_EQ(json(patched)["acl"].size(), 2U);
  EXPECT_EQ(status(hidden), 200);
  EXPECT_EQ(json(ask("GET", shown + "/acl"))["items"][1]["entity"], "allUsers");
  EXPECT_EQ(ask("DELETE", shown + "/acl/allUsers").status, 204);
  EXPECT_EQ(status(shown), 401);
  EXPECT_EQ(ask("DELETE", shown + "/acl/allUsers").status, 404);
  const std::string of_new = "/storage/v1/b/lists/defaultObjectAcl";
  ASSERT_EQ(ask("POST", of_new, R"({"entity": "allUsers", "role": "READER"})").status, 200);
  ASSERT_EQ(ask("POST", upload_to + "new", "3").status, 200);
  EXPECT_EQ(status("/storage/v1/b/lists/o/new"), 200);
  EXPECT_EQ(ask("POST", of_new, R"({"entity": "nobody", "role": "READER"})").status, 400);
  EXPECT_EQ(reason(ask("GET", "/storage/v1/b/bucket/acl")), "invalid") << "uniform access";
  // Who may write may not open what he writes.
  const std::string creators =
      R"({"bindings": [{"role": "roles/storage.objectCreator", "members": ["allUsers"]}]})";
  ASSERT_EQ(ask("PUT", "/storage/v1/b/lists/iam", creators).status, 200);
  peer_address_ = "10.0.0.1:5000";
  EXPECT_EQ(ask("POST", upload_to + "dropped", "4").status, 200);
  EXPECT_EQ(ask("POST", upload_to + "opened&predefinedAcl=publicRead", "5").status, 401);
  EXPECT_EQ(ask({"PUT", "/lists/opened", {{"x-goog-acl", "public-read"}}, "5"}).status, 401);
}

TEST_F(GcsAccess, pages_of_other_origins_are_told_what_the_rules_allow) {
  const Headers page = {{"origin", "https://page.example"},
                        {"access-control-request-method", "GET"}};
  EXPECT_EQ(ask({"OPTIONS", path_of("k"), page}).headers.get("access-control-allow-origin"), "*");
  EXPECT_EQ(ask({"OPTIONS", "/bucket/k", page}).headers.find("access-control-allow-origin"),
            nullptr);
  ASSERT_EQ(ask("PATCH", "/storage/v1/b/bucket",
                R"({"cors": [{"origin": ["https://page.example"], "method": ["GET"]}]})")
                .status,
            200);
  EXPECT_EQ(ask({"OPTIONS", "/bucket/k", page}).headers.get("access-control-allow-origin"),
            "https://page.example");
  EXPECT_EQ(ask({"GET", "/bucket/k", page}).headers.get("access-control-allow-origin"),
            "https://page.example");
}

}  // namespace
}  // namespace strata::gcs
