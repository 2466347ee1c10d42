// What Azure's API takes from the shared path, and that it drops no condition or protective
// setting.
#include "objstore/api/azure/call/blob_state.h"
#include "tests/unit/azure/azure_fixture.h"

namespace strata::azure {
namespace {

using AzureApi = AzureFixture;

TEST_F(AzureApi, refuses_settings_that_it_would_not_keep) {
  const char* const cases[][3] = {
      {"PUT /new?restype=container", "x-ms-default-encryption-scope", "mine"},
      {"PUT /new?restype=container", "x-ms-deny-encryption-scope-override", "true"},
      {"PUT /new?restype=container", "x-ms-immutable-storage-with-versioning-enabled", "true"},
      {"PUT /bucket/k?comp=blocklist", "x-ms-encryption-scope", "mine"},
      {"PUT /bucket/k?comp=blocklist", "x-ms-encryption-key", "a2V5"},
      {"PUT /bucket/k?comp=block&blockid=YQ", "x-ms-encryption-key", "a2V5"},
      {"PUT /bucket/k?comp=blocklist", "x-ms-acl", "user::rwx"},
      {"PUT /bucket/k?comp=blocklist", "x-ms-expiry-time", "1000"},
      {"PUT /bucket/k?comp=blocklist", "x-ms-proposed-lease-id", "1"},
      {"PUT /bucket/k?resource=file", "x-ms-legal-hold", "true"},
      {"PUT /bucket/k?comp=undelete", "if-match", "*"},
      {"DELETE /bucket?restype=container", "if-match", "\"0x1\""},
      {"DELETE /bucket?restype=container", "if-none-match", "*"}};
  for (const auto& [line, name, value] : cases) {
    const Reply reply = as(owner, line, {{name, value}});
    EXPECT_EQ(reply.status, 400) << line << " " << name;
    EXPECT_EQ(reply.code(), "FeatureNotSupported");
    EXPECT_TRUE(reply.has(name)) << reply.body;
  }
  const Headers defaults = {{"x-ms-default-encryption-scope", "$account-encryption-key"},
                            {"x-ms-deny-encryption-scope-override", "false"}};
  EXPECT_EQ(as(owner, "PUT /new?restype=container", defaults).status, 201);
  EXPECT_EQ(as(owner, "PUT /bucket/k?resource=file", {{"x-ms-permissions", "0644"}}).status, 201);
}

TEST_F(AzureApi, an_append_keeps_the_time_of_creation) {
  as(owner, "PUT /bucket/log", {{"x-ms-blob-type", "AppendBlob"}});
  const Reply before = as(owner, "HEAD /bucket/log");
  clock.now += std::chrono::seconds(5);
  EXPECT_EQ(as(owner, "PUT /bucket/log?comp=appendblock", {}, "more").status, 201);
  const Reply after = as(owner, "HEAD /bucket/log");
  EXPECT_EQ(after.headers.get("x-ms-creation-time"), before.headers.get("x-ms-creation-time"));
  EXPECT_NE(after.headers.get("last-modified"), before.headers.get("last-modified"));
}

TEST_F(AzureApi, applies_the_conditions_of_every_change) {
  make_locked();
  write(owner, "/locked/k");
  as(owner, "PUT /bucket/file?resource=file");
  as(owner, "PUT /bucket/dir?resource=directory");
  write(owner, "/bucket/dir/child");
  const std::pair<const char*, Headers> cases[] = {
      {"PUT /locked/k?comp=tier", {{"x-ms-access-tier", "Cool"}}},
      {"PUT /locked/k?comp=immutabilityPolicies",
       {{"x-ms-immutability-policy-until-date", kFuture}}},
      {"DELETE /locked/k?comp=immutabilityPolicies", {}},
      {"PUT /locked/k?comp=legalhold", {{"x-ms-legal-hold", "true"}}},
      {"PUT /bucket?restype=container&comp=acl", {}},
      {"PATCH /bucket?resource=filesystem", {}},
      {"PUT /bucket?restype=container&comp=lease",
       {{"x-ms-lease-action", "acquire"}, {"x-ms-lease-duration", "-1"}}},
      {"PATCH /bucket/file?action=flush&position=0", {}},
      {"DELETE /bucket/dir?recursive=true", {}}};
  for (auto [line, headers] : cases) {
    headers.emplace_back("if-unmodified-since", kPast);
    EXPECT_EQ(as(owner, line, headers).status, 412) << line;
    EXPECT_TRUE(read("dir/child").ok());
    headers.back().second = kFuture;
    EXPECT_LT(as(owner, line, headers).status, 300) << line;
  }
  EXPECT_EQ(as(owner, "HEAD /locked/k").headers.get("x-ms-legal-hold"), "true");
}

TEST_F(AzureApi, a_rename_minds_the_conditions_and_lease_of_its_source) {
  const std::string etag(write(owner, "/bucket/old").headers.get("etag"));
  const auto rename = [this](std::string name, std::string value) {
    return as(owner, "PUT /bucket/new", {{"x-ms-rename-source", "/bucket/old"}, {name, value}});
  };
  EXPECT_EQ(rename("x-ms-source-if-match", "\"0x1\"").code(), "SourceConditionNotMet");
  const Reply lease = as(owner, "PUT /bucket/old?comp=lease",
                         {{"x-ms-lease-action", "acquire"}, {"x-ms-lease-duration", "-1"}});
  EXPECT_EQ(rename("x-ms-source-if-match", etag).code(), "LeaseIdMissing");
  EXPECT_EQ(rename("x-ms-source-lease-id", std::string(lease.headers.get("x-ms-lease-id"))).status,
            201);
}

TEST_F(AzureApi, setting_the_properties_of_a_path_modifies_it) {
  const Reply made = as(owner, "PUT /bucket/file?resource=file");
  clock.now += std::chrono::seconds(5);
  EXPECT_EQ(as(owner, "PATCH /bucket/file?action=setProperties").status, 200);
  EXPECT_NE(as(owner, "HEAD /bucket/file").headers.get("last-modified"),
            made.headers.get("last-modified"));
}

TEST_F(AzureApi, the_stored_state_of_a_path_is_pinned) {
  EXPECT_EQ(encode(decode_state("D\no448\n").value()), "D\no448\n");
  const std::string text = "wann\ngstaff\namask::r--\n";
  const BlobState state = decode_state(text).value();
  EXPECT_EQ(state.owner + " " + state.group + " " + state.acl, "ann staff mask::r--");
  EXPECT_EQ(encode(state), text);
}

TEST_F(AzureApi, policies_see_the_key_and_the_conditions_that_apply) {
  write(owner, "/bucket/secret/k");
  allow("GetObject", "{}", R"("NotResource":"arn:aws:s3:::bucket/secret/*")");
  EXPECT_EQ(as(user, "GET /bucket/secret%5Ck").status, 403);
  allow("PutObject", R"({"Null":{"s3:if-none-match":"false"}})");
  EXPECT_EQ(as(user, "PUT /bucket/secret/k?comp=properties", {{"if-none-match", "*"}}).status, 403);
}

TEST_F(AzureApi, ranges) {
  const std::string etag(write(owner, "/bucket/k").headers.get("etag"));
  EXPECT_EQ(as(owner, "GET /bucket/k", {{"range", "bytes=1-2"}, {"if-range", etag}}).body, "yt");
  EXPECT_EQ(as(owner, "GET /bucket/k", {{"range", "bytes=1-2"}, {"if-range", "\"0x1\""}}).body,
            "bytes");
  const Reply checked = as(owner, "GET /bucket/k",
                           {{"x-ms-range", "bytes=1-2"}, {"x-ms-range-get-content-md5", "true"}});
  EXPECT_EQ(checked.body, "yt");
  EXPECT_EQ(checked.headers.get("content-range"), "bytes 1-2/5");
  const Reply beyond = as(owner, "GET /bucket/k", {{"x-ms-range", "bytes=9-"}});
  EXPECT_EQ(beyond.code(), "InvalidRange");
  EXPECT_EQ(beyond.headers.get("content-range"), "bytes */5");
}

TEST_F(AzureApi, cross_origin_requests) {
  const Headers preflight = {{"origin", "http://page.test"},
                             {"access-control-request-method", "GET"}};
  EXPECT_EQ(as(nobody, "OPTIONS /bucket/k", preflight).code(), "CorsPreflightFailure");
  EXPECT_EQ(summary.operation, "Preflight Blob Request");
  as(owner, "PUT /?restype=service&comp=properties", {},
     "<StorageServiceProperties><Cors><CorsRule><AllowedOrigins>http://page.test</AllowedOrigins>"
     "<AllowedMethods>GET</AllowedMethods><ExposedHeaders>a,b</ExposedHeaders>"
     "<MaxAgeInSeconds>7</MaxAgeInSeconds></CorsRule></Cors></StorageServiceProperties>");
  EXPECT_EQ(as(nobody, "OPTIONS /bucket/k", preflight).headers.get("access-control-max-age"), "7");
  const Reply missing = as(owner, "GET /bucket/k", {preflight.front()});
  EXPECT_EQ(missing.headers.get("access-control-allow-origin"), "http://page.test");
  EXPECT_EQ(missing.headers.get("access-control-expose-headers"), "a,b");
}

TEST_F(AzureApi, each_call_of_a_batch_is_judged_by_itself) {
  write(owner, "/bucket/k");
  const auto part = [](const std::string& line) {
    return "--b\r\nContent-Type: application/http\r\nContent-ID: 0\r\n\r\n" + line +
           " HTTP/1.1\r\n\r\n\r\n";
  };
  const Headers type = {{"content-type", "multipart/mixed; boundary=b"}};
  const std::string remove = "DELETE /owner/bucket/k";
  const std::string calls = part(remove) +
                            part(remove + "?" + signed_query("k", "sr=b&sp=d&se=2030-01-01")) +
                            "--b--\r\n";
  EXPECT_EQ(as(owner, "PUT /?comp=batch", type, calls).status, 405);
  EXPECT_EQ(as(owner, "POST /?comp=batch", type, part("GET /owner/bucket/k") + "--b--\r\n").status,
            400);
  EXPECT_EQ(as(owner, "POST /?comp=batch", type, calls).status, 202);
  EXPECT_EQ(summary.operation, "Blob Batch");
  ASSERT_EQ(summary.parts.size(), 2u);
  EXPECT_EQ(summary.parts[0].status, 401);
  EXPECT_EQ(summary.parts[1].status, 202);
}

TEST_F(AzureApi, the_public_url_is_this_server) {
  write(owner, "/bucket/k");
  const auto copy = [this](const char* url) {
    return as(owner, "PUT /bucket/c", {{"x-ms-copy-source", url}}).status;
  };
  EXPECT_EQ(copy("https://store.test/owner/bucket/k"), 404);
  public_url = "https://store.test";
  EXPECT_EQ(copy("https://store.test/owner/bucket/k"), 202);
  EXPECT_EQ(copy("https://owner.blob.store.test/bucket/k"), 202);
  EXPECT_EQ(copy("https://other.test/owner/bucket/k"), 404);
  EXPECT_TRUE(as(owner, "GET /?comp=list").has("\"https://store.test/owner/\""));
}

}  // namespace
}  // namespace strata::azure
