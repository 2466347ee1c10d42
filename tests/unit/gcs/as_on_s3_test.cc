// What S3 denies to a caller is denied here too.
#include "tests/unit/gcs/gcs_fixture.h"

namespace strata::gcs {
namespace {

class GcsAsOnS3 : public GcsFixture {
 protected:
  GcsAsOnS3() {
    EXPECT_EQ(ask("PATCH", kBucket,
                  R"({"labels": {"a": "b"}, "versioning": {"enabled": true}, "iamConfiguration":
        {"publicAccessPrevention": "inherited", "uniformBucketLevelAccess": {"enabled": false}}})")
                  .status,
              200);
    EXPECT_EQ(put("/bucket/k", "secret", {{"x-amz-meta-note", "private"}}).status, 200);
  }

  // From now on requests are anonymous, and everybody may do these actions.
  void allow(const std::string& actions, const std::string& condition = "{}") {
    const std::string policy =
        R"({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
        "Resource": ["arn:aws:s3:::bucket", "arn:aws:s3:::bucket/*"], "Action": [)" +
        actions + "]" + (condition == "{}" ? "" : ", \"Condition\": " + condition) + "}]}";
    const Reply set =
        send({.method = "PUT", .path = "/bucket", .query = "policy=", .body = policy});
    ASSERT_EQ(set.status, 204) << set.body;
    serve({}, false);
  }
  void allow_if(const std::string& actions, const std::string& key, const std::string& value) {
    allow(actions, R"({"StringEquals": {"s3:)" + key + R"(": ")" + value + "\"}}");
  }

  // From now on requests are those of a new user with this policy.
  void become(const std::string& name, const std::string& action, const std::string& resource) {
    const std::string policy =
        R"({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ")" + action +
        R"(", "Resource": ")" + resource + "\"}]}";
    const auto made = json(ask("POST", std::string(kKeys) + "?serviceAccountEmail=" + name));
    iam_call("Action=PutUserPolicy&PolicyName=p&UserName=" + name +
             "&PolicyDocument=" + codec::uri_encode(policy, true));
    Config config;
    config.clients.local.key = made["metadata"]["accessId"];
    serve(config);
  }
  void iam_call(const std::string& form) {
    sigv4::ClientRequest request{
        "POST",
        "/",
        "",
        {{"host", "localhost"}, {"content-type", "application/x-www-form-urlencoded"}}};
    const std::string hash = codec::to_hex(digest::sha256(as_bytes(form)));
    ASSERT_TRUE(
        sigv4::sign_request(request, {kKey, kSecret, ""}, region_, clock_.now, hash, "iam").ok());
    http::RequestHead head;
    head.method = "POST";
    head.set_target("/");
    head.content_length = form.size();
    for (const auto& [name, value] : request.headers) head.headers.add(name, value);
    EXPECT_EQ(send_raw(head, form).status, 200);
  }

  int write(Headers headers) { return ask({"PUT", "/bucket/new", std::move(headers), "x"}).status; }

  static constexpr const char* kBucket = "/storage/v1/b/bucket";
  static constexpr const char* kKeys = "/storage/v1/projects/p/hmacKeys";
};

TEST_F(GcsAsOnS3, a_new_bucket_is_judged_by_its_name_and_its_members) {
  become("maker", "s3:CreateBucket", "arn:aws:s3:::mine-*");
  EXPECT_EQ(ask("PUT", "/other").status, 403);
  EXPECT_EQ(ask("PUT", "/mine-1").status, 200);
  EXPECT_EQ(ask({"PUT", "/mine-2", {{"x-goog-acl", "public-read"}}}).status, 403);
  const std::string buckets = "/storage/v1/b";
  EXPECT_EQ(ask("POST", buckets, R"({"name": "other"})").status, 403);
  EXPECT_EQ(ask("POST", buckets, R"({"name": "mine-2", "labels": {}})").status, 200);
  EXPECT_EQ(ask("POST", buckets, R"({"name": "mine-3", "versioning": {"enabled": true}})").status,
            403);
  EXPECT_EQ(ask("POST", buckets + "?predefinedAcl=publicRead", R"({"name": "mine-3"})").status,
            403);
  EXPECT_EQ(ask("POST", buckets + "?enableObjectRetention=true", R"({"name": "mine-3"})").status,
            403);
  serve({}, false);
  EXPECT_EQ(ask("PUT", "/anybodys").status, 401);
}

TEST_F(GcsAsOnS3, members_of_a_bucket_take_their_own_actions) {
  allow(R"("s3:ListBucket", "s3:GetBucketVersioning")");
  const auto bucket = json(ask("GET", std::string(kBucket) + "?projection=full"));
  EXPECT_TRUE(bucket.contains("versioning"));
  for (const char* name : {"labels", "acl", "iamConfiguration"})
    EXPECT_FALSE(bucket.contains(name)) << name;
}

TEST_F(GcsAsOnS3, lists_and_metadata_of_objects_take_their_own_actions) {
  const std::string listing = std::string(kBucket) + "/o?projection=full";
  allow(R"("s3:ListBucket", "s3:ListBucketVersions", "s3:PutObject")");
  for (const auto& item : {json(ask("GET", listing))["items"][0],
                           json(ask("GET", listing + "&versions=true"))["items"][0],
                           json(ask("PATCH", path_of("k"), "{}"))}) {
    EXPECT_EQ(item.value("name", ""), "k");
    EXPECT_FALSE(item.contains("metadata") || item.contains("acl")) << item;
  }
  allow(R"("s3:ListBucket", "s3:GetObject")");
  EXPECT_TRUE(json(ask("GET", listing))["items"][0].contains("metadata"));
  EXPECT_FALSE(json(ask("GET", path_of("k") + "?projection=full")).contains("acl"));
  allow(R"("s3:GetObject", "s3:GetObjectAcl")");
  EXPECT_TRUE(json(ask("GET", path_of("k") + "?projection=full")).contains("acl"));
}

TEST_F(GcsAsOnS3, a_copy_takes_tags_along_only_for_who_may) {
  ASSERT_EQ(put("/bucket/tagged", "x", {{"x-amz-tagging", "a=b"}}).status, 200);
  const std::string copy = path_of("tagged") + "/copyTo/b/bucket/o/new";
  allow(R"("s3:GetObject", "s3:PutObject")");
  EXPECT_EQ(ask("POST", copy).status, 403);
  EXPECT_EQ(write({{"x-goog-copy-source", "/bucket/tagged"}}), 403);
  EXPECT_EQ(write({{"x-goog-copy-source", "/bucket/k"}}), 200);
  EXPECT_EQ(write({{"x-goog-copy-source", "/bucket/missing"}}), 401)
      << "whoever may not list learns nothing";
  allow(R"("s3:GetObject", "s3:PutObject", "s3:GetObjectTagging", "s3:PutObjectTagging")");
  EXPECT_EQ(ask("POST", copy).status, 200);
}

TEST_F(GcsAsOnS3, if_match_on_a_write_is_for_who_may_read) {
  allow(R"("s3:PutObject", "s3:DeleteObject")");
  const Headers guess = {{"if-match", "\"guess\""}};
  EXPECT_EQ(ask({"PUT", "/bucket/k", guess, "x"}).status, 401);
  EXPECT_EQ(ask({"DELETE", "/bucket/k", guess}).status, 401);
  EXPECT_EQ(ask({"PATCH", path_of("k"), guess, "{}"}).status, 401);
}

TEST_F(GcsAsOnS3, a_generation_is_judged_as_its_version) {
  const std::string version(get("/bucket/k").headers.get("x-amz-version-id"));
  const std::string first = json(ask("GET", path_of("k")))["generation"];
  const std::string second = json(upload("k", "second"))["generation"];
  ASSERT_EQ(upload("k", "third").status, 200);
  allow_if(R"("s3:GetObjectVersion")", "VersionId", version);
  EXPECT_EQ(ask("GET", "/bucket/k?generation=" + first).body, "secret");
  EXPECT_EQ(ask("GET", "/bucket/k?generation=" + second).status, 401);
  allow(R"("s3:GetObject", "s3:PutObject")");
  EXPECT_EQ(write({{"x-goog-copy-source", "/bucket/k"}, {"x-goog-copy-source-generation", first}}),
            401);
}

TEST_F(GcsAsOnS3, conditions_of_policies_see_what_a_write_states) {
  const std::string actions = R"("s3:PutObject", "s3:PutObjectAcl")";
  allow_if(actions, "x-amz-storage-class", "STANDARD_IA");
  EXPECT_EQ(write({}), 401);
  EXPECT_EQ(write({{"x-goog-storage-class", "NEARLINE"}}), 200);
  const std::string begin = "/upload/storage/v1/b/bucket/o?uploadType=resumable&name=new";
  EXPECT_EQ(ask("POST", begin, R"({"storageClass": "NEARLINE"})").status, 200);
  EXPECT_EQ(ask("POST", begin, R"({"storageClass": "ARCHIVE"})").status, 401);
  allow_if(actions, "x-amz-acl", "public-read");
  EXPECT_EQ(upload("new", "x", "&predefinedAcl=publicRead").status, 200);
  EXPECT_EQ(upload("new", "x", "&predefinedAcl=private").status, 401);
  allow_if(actions, "if-none-match", "*");
  EXPECT_EQ(upload("once", "x").status, 401);
  EXPECT_EQ(upload("once", "x", "&ifGenerationMatch=0").status, 200);
  allow_if(R"("s3:PutObject", "s3:GetObject")", "x-amz-copy-source", "bucket/other");
  EXPECT_EQ(write({{"x-goog-copy-source", "/bucket/k"}}), 401);
}

TEST_F(GcsAsOnS3, a_parameter_that_is_ignored_satisfies_no_policy) {
  allow_if(R"("s3:ListBucket")", "max-keys", "1");
  EXPECT_EQ(ask("GET", "/bucket?max-keys=1").status, 200);
  EXPECT_EQ(ask("GET", "/bucket?maxResults=1").status, 401);
  EXPECT_EQ(ask("GET", std::string(kBucket) + "/o?maxResults=1").status, 200);
  EXPECT_EQ(ask("GET", std::string(kBucket) + "/o?max-keys=1").status, 401);
}

TEST_F(GcsAsOnS3, a_policy_may_limit_the_age_of_a_signed_url) {
  const std::string policy =
      R"({"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*",
      "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/*",
      "Condition": {"NumericGreaterThan": {"s3:signatureAge": "10000"}}}]})";
  ASSERT_EQ(send({.method = "PUT", .path = "/bucket", .query = "policy=", .body = policy}).status,
            204);
  const std::string url = signed_target("GET", "/bucket/k", kSecret);
  EXPECT_EQ(ask("GET", url).status, 200);
  clock_.now += std::chrono::seconds(20);
  EXPECT_EQ(ask("GET", url).status, 403);
}

TEST_F(GcsAsOnS3, a_signed_url_takes_no_header_that_would_make_it_another) {
  const std::string url = signed_target("PUT", "/bucket/new", kSecret);
  EXPECT_EQ(ask({"PUT", url, {{"x-goog-copy-source", "/bucket/k"}}}).status, 403);
  EXPECT_EQ(ask({"PUT", url, {{"x-goog-acl", "public-read"}}}).status, 403);
  EXPECT_EQ(ask({"POST",
                 signed_target("POST", "/bucket/k", kSecret),
                 {{"x-http-method-override", "DELETE"}}})
                .status,
            403);
  EXPECT_EQ(ask("PUT", url, "x").status, 200);
}

TEST_F(GcsAsOnS3, hmac_keys_are_judged_by_their_user) {
  const std::string create = std::string(kKeys) + "?serviceAccountEmail=";
  const std::string others = json(ask("POST", create + "other"))["metadata"]["accessId"];
  become("robot", "iam:*AccessKey*", "arn:aws:iam::000000000001:user/robot*");
  EXPECT_EQ(ask("POST", create + "robot").status, 200);
  EXPECT_EQ(ask("POST", create + "other").status, 403);
  EXPECT_EQ(ask("POST", create + "robot2").status, 403) << "it would make a user";
  EXPECT_EQ(json(ask("GET", kKeys))["items"].size(), 2U);
  EXPECT_EQ(ask("PUT", std::string(kKeys) + "/" + others, R"({"state": "INACTIVE"})").status, 403);
  serve({}, false);
  EXPECT_EQ(ask("GET", kKeys).status, 401);
  EXPECT_EQ(ask("POST", create + "robot").status, 401);
}

}  // namespace
}  // namespace strata::gcs
