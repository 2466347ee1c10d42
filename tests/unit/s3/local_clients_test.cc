// What programs that were written for a local S3 server take for granted, each of it an option.
#include "common/auth/sigv4/version2.h"
#include "tests/unit/s3/s3_fixture.h"

namespace strata::s3 {
namespace {

class LocalClients : public S3Fixture {
 protected:
  void serve(const std::function<void(Config&)>& change) {
    Config config;
    change(config);
    make_handler(std::move(config));
  }

  static std::string location(std::string_view region) {
    return "<CreateBucketConfiguration><LocationConstraint>" + std::string(region) +
           "</LocationConstraint></CreateBucketConfiguration>";
  }

  // As boto3 makes it unless told otherwise: signed for "/bucket/", sent to "/bucket".
  http::RequestHead presigned_v2(const std::string& path, const std::string& signed_path,
                                 const std::string& method = "GET") {
    const auto until = std::chrono::floor<std::chrono::seconds>(clock_.now) + std::chrono::hours(1);
    const std::string expires = std::to_string(until.time_since_epoch().count());
    const std::string sum =
        sigv4::v2_sign(kSecret, method + "\n\n\n" + expires + "\n" + signed_path);
    http::RequestHead head;
    head.method = method;
    head.path = head.target = path;
    head.query = "AWSAccessKeyId=" + std::string(kKey) +
                 "&Signature=" + codec::uri_encode(sum, true) + "&Expires=" + expires;
    head.headers.add("host", "localhost:9000");
    return head;
  }
};

TEST_F(LocalClients, a_server_that_was_told_no_region_takes_a_client_of_any) {
  serve([](Config& config) { config.any_region = true; });
  for (const std::string region : {"eu-west-1", "test", "garage", "us-east-1"}) {
    const std::string path = "/in-" + region;
    EXPECT_EQ(send({.path = "/", .region = region}).status, 200) << region;
    EXPECT_EQ(
        send({.method = "PUT", .path = path, .body = location(region), .region = region}).status,
        200)
        << region;
    EXPECT_EQ(send({.method = "HEAD", .path = path}).headers.get("x-amz-bucket-region"), region);
    EXPECT_EQ(send({.path = path, .query = "", .mode = Mode::kPresigned, .region = region}).status,
              200);
  }
  EXPECT_EQ(send({.method = "PUT", .path = "/unsaid", .region = "eu-north-1"}).status, 200);
  EXPECT_EQ(codec::parse_xml(get("/unsaid", "location").body)->text, "eu-north-1");
  EXPECT_EQ(send({.method = "PUT", .path = "/nowhere", .body = location("no region")}).code(),
            "InvalidLocationConstraint");
}

TEST_F(LocalClients, a_client_that_signed_for_another_region_is_told_the_right_one_without_a_body) {
  region_ = "eu-west-1";
  make_handler({});
  const Reply wrong = send({.method = "HEAD", .path = "/bucket", .region = "us-west-2"});
  EXPECT_EQ(wrong.status, 400);
  EXPECT_EQ(wrong.headers.get("x-amz-bucket-region"), "eu-west-1");
  const Reply denied = send(
      {.method = "HEAD", .path = "/bucket", .secret = "another secret", .region = "eu-west-1"});
  EXPECT_EQ(denied.status, 403);
  EXPECT_EQ(denied.headers.get("x-amz-bucket-region"), "eu-west-1");
  const Reply none = send({.method = "HEAD", .path = "/no-such-bucket", .region = "eu-west-1"});
  EXPECT_EQ(none.status, 404);
  EXPECT_EQ(none.headers.find("x-amz-bucket-region"), nullptr);
}

TEST_F(LocalClients, version_2_is_believed_in_urls_where_headers_need_version_4) {
  ASSERT_EQ(put("/bucket/key", "x").status, 200);
  EXPECT_EQ(send_raw(presigned_v2("/bucket/key", "/bucket/key"), "").code(), "InvalidRequest");
  serve([](Config& config) { config.version2_in_urls = true; });
  EXPECT_EQ(send_raw(presigned_v2("/bucket/key", "/bucket/key"), "").body, "x");
  EXPECT_EQ(send_raw(presigned_v2("/bucket/key", "/bucket/kez"), "").code(),
            "SignatureDoesNotMatch");
  http::RequestHead head;
  head.method = "GET";
  head.path = head.target = "/bucket/key";
  head.headers.add("date", codec::format_http_date(clock_.now));
  head.headers.add("authorization", "AWS " + std::string(kKey) + ":c2lnbmF0dXJl");
  EXPECT_EQ(send_raw(std::move(head), "").code(), "InvalidRequest");
}

TEST_F(LocalClients, a_presigned_url_of_a_bucket_is_signed_with_a_slash_that_is_not_sent) {
  serve([](Config& config) { config.version2_in_urls = true; });
  EXPECT_EQ(send_raw(presigned_v2("/bucket", "/bucket/"), "").status, 200);
  EXPECT_EQ(send_raw(presigned_v2("/bucket/", "/bucket/"), "").status, 200);
  EXPECT_EQ(send_raw(presigned_v2("/bucket", "/bucket"), "").status, 200);
  EXPECT_EQ(send_raw(presigned_v2("/bucket", "/bucke/"), "").code(), "SignatureDoesNotMatch");
  EXPECT_EQ(send_raw(presigned_v2("/bucket/key", "/bucket/key/"), "").code(),
            "SignatureDoesNotMatch");
}

TEST_F(LocalClients, a_presigned_url_may_hold_a_signed_header_that_is_not_sent) {
  // The JavaScript SDK signs it and writes it into the URL; MinIO does not ask for it again.
  ClientCall call;
  call.method = "PUT";
  call.path = "/bucket/key";
  call.query = "x-amz-meta-color=blue";
  call.headers = {{"x-amz-meta-color", "blue"}};
  call.mode = Mode::kPresigned;
  std::string wire;
  const http::RequestHead with = build(call, wire);
  http::RequestHead without = with;
  without.headers.clear();
  without.headers.add("host", "localhost:9000");
  for (const http::RequestHead& head : {with, without}) {
    EXPECT_EQ(send_raw(head, "").status, 200);
    EXPECT_EQ(get("/bucket/key").headers.get("x-amz-meta-color"), "blue");
  }
  without.query.replace(without.query.find("blue"), 4, "grey");
  EXPECT_EQ(send_raw(without, "").code(), "SignatureDoesNotMatch");
  serve([](Config& config) { config.version2_in_urls = true; });
  http::RequestHead old = presigned_v2("/bucket/key", "x-amz-meta-color:red\n/bucket/key", "PUT");
  old.query += "&x-amz-meta-color=red";
  old.content_length = 0;
  for (int said = 1; said <= 2; ++said) {
    EXPECT_EQ(send_raw(old, "").status, 200) << said;
    EXPECT_EQ(get("/bucket/key").headers.get("x-amz-meta-color"), "red");
    old.headers.add("x-amz-meta-color", "red");
  }
}

TEST_F(LocalClients, a_web_page_may_use_buckets_without_rules_if_the_server_says_so) {
  serve([](Config& config) { config.cors_origins = {"http://localhost:*"}; });
  const auto preflight = [this](std::string path, const std::string& origin) {
    http::RequestHead head;
    head.method = "OPTIONS";
    head.path = head.target = std::move(path);
    head.headers.add("host", "localhost:9000");
    head.headers.add("origin", origin);
    head.headers.add("access-control-request-method", "PUT");
    head.headers.add("access-control-request-headers", "authorization,x-amz-date");
    return send_raw(std::move(head), "");
  };
  for (const char* path : {"/", "/bucket/key", "/not-made-yet"}) {
    const Reply allowed = preflight(path, "http://localhost:3000");
    EXPECT_EQ(allowed.status, 200) << path;
    EXPECT_EQ(allowed.headers.get("access-control-allow-origin"), "http://localhost:3000");
    EXPECT_EQ(allowed.headers.get("access-control-allow-headers"), "authorization, x-amz-date");
    EXPECT_EQ(preflight(path, "http://example.com").status, 403) << path;
  }
  const Reply missing = get("/bucket/none", "", {{"origin", "http://localhost:3000"}});
  EXPECT_EQ(missing.status, 404);
  EXPECT_NE(missing.headers.get("access-control-expose-headers").find("ETag"), std::string::npos);
  // Rules of the bucket's own replace the server's.
  const std::string xml =
      "<CORSConfiguration><CORSRule><AllowedOrigin>http://other</AllowedOrigin>"
      "<AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>";
  ASSERT_EQ(send({.method = "PUT",
                  .path = "/bucket",
                  .query = "cors",
                  .headers = {{"content-md5", codec::to_base64(digest::md5(as_bytes(xml)))}},
                  .body = xml})
                .status,
            200);
  EXPECT_EQ(preflight("/bucket/key", "http://localhost:3000").status, 403);
}

TEST_F(LocalClients, a_request_to_an_unknown_virtual_host_is_told_so) {
  const Reply lost = get("/cat.jpg", "", {{"host", "photos.s3.local:9000"}});
  EXPECT_EQ(lost.code(), "NoSuchBucket");
  EXPECT_NE(lost.body.find("--domain s3.local"), std::string::npos) << lost.body;
  serve([](Config& config) { config.version2_in_urls = true; });
  http::RequestHead signed_v2 = presigned_v2("/cat.jpg", "/photos/cat.jpg");
  signed_v2.headers.set("host", "photos.s3.local:9000");
  EXPECT_NE(send_raw(signed_v2, "").body.find("--domain s3.local"), std::string::npos);
  for (const char* host : {"localhost:9000", "127.0.0.1:9000", "minio:9000", "s3.example.com"}) {
    EXPECT_EQ(get("/cat.jpg", "", {{"host", host}}).body.find("--domain"), std::string::npos);
  }
}

TEST_F(LocalClients, where_secrets_do_not_count_every_way_of_signing_is_taken) {
  serve([](Config& config) { config.open_key = kKey; });
  for (const Mode mode : kModes) {
    for (const char* key : {kKey, "AKIANOBODY"}) {
      const Reply written = send({.method = "PUT",
                                  .path = "/bucket/key",
                                  .body = std::string(2500, 'b'),
                                  .mode = mode,
                                  .key = key,
                                  .secret = "whatever"});
      EXPECT_EQ(written.status, 200) << "mode " << int(mode) << ": " << written.body;
    }
    EXPECT_EQ(get("/bucket/key").body, std::string(2500, 'b'));
  }
  EXPECT_EQ(send_raw(presigned_v2("/bucket/key", "/elsewhere"), "").code(), "InvalidRequest");
  http::RequestHead anonymous;
  anonymous.method = "GET";
  anonymous.path = anonymous.target = "/bucket/key";
  EXPECT_EQ(send_raw(std::move(anonymous), "").code(), "AccessDenied");
}

}  // namespace
}  // namespace strata::s3
