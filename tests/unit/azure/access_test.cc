// Azure's API allows nothing that S3 denies to the same caller.
#include "tests/unit/azure/azure_fixture.h"

namespace strata::azure {
namespace {

class AzureAccess : public AzureFixture {
 protected:
  // The request is refused while one of the further actions is missing, and served with all.
  void needs(const std::string& base, const std::vector<std::string>& further,
             std::string_view line, const Headers& headers = {}, std::string_view body = "") {
    std::string all = base;
    for (const std::string& missing : further) {
      std::string actions = base;
      for (const std::string& one : further) actions += one == missing ? "" : " " + one;
      allow(actions);
      EXPECT_EQ(as(user, line, headers, body).status, 403) << line << " without " << missing;
      all += " " + missing;
    }
    allow(all);
    const Reply reply = as(user, line, headers, body);
    EXPECT_LT(reply.status, 300) << line << reply.body;
  }

  static std::string equals(const std::string& key, const std::string& value) {
    return R"({"StringEquals":{"s3:)" + key + "\":\"" + value + "\"}}";
  }
  std::string url(const std::string& path) const {
    return "http://localhost:10000/" + user.account + path;
  }

  const std::pair<std::string, std::string> block{"x-ms-blob-type", "BlockBlob"};
};

TEST_F(AzureAccess, headers_of_a_write_need_their_own_actions) {
  make_locked();
  needs("PutObject", {"PutObjectTagging"}, "PUT /locked/k", {block, {"x-ms-tags", "a=b"}});
  needs("PutObject", {"PutObjectLegalHold"}, "PUT /locked/k", {block, {"x-ms-legal-hold", "true"}});
  needs("PutObject", {"PutObjectRetention"}, "PUT /locked/k",
        {block, {"x-ms-immutability-policy-until-date", kFuture}});
  needs("GetObject", {"PutObjectRetention", "BypassGovernanceRetention"},
        "DELETE /locked/k?comp=immutabilityPolicies");
  const std::string etag(write(owner, "/bucket/k").headers.get("etag"));
  needs("PutObject", {"GetObject"}, "PUT /bucket/k", {block, {"if-match", etag}});
}

TEST_F(AzureAccess, tags_are_not_told_by_conditions_copies_or_searches) {
  write(owner, "/bucket/k", {{"x-ms-tags", "a=b"}});
  const std::pair<std::string, std::string> source{"x-ms-copy-source", url("/bucket/k")};
  needs("GetObject", {"GetObjectTagging"}, "GET /bucket/k", {{"x-ms-if-tags", "a = 'b'"}});
  needs("GetObject PutObject", {"GetObjectTagging"}, "PUT /bucket/c",
        {source, {"x-ms-source-if-tags", "a = 'b'"}});
  needs("GetObject PutObject", {"GetObjectTagging", "PutObjectTagging"}, "PUT /bucket/c",
        {source, {"x-ms-copy-source-tag-option", "COPY"}});
  needs("GetObject PutObject DeleteObject", {"GetObjectTagging", "PutObjectTagging"},
        "PUT /bucket/d", {{"x-ms-rename-source", "/bucket/c"}});
  for (const std::string more : {"ListBucket", "GetObjectTagging", "ListBucket GetObjectTagging"}) {
    allow("ListAllMyBuckets " + more);
    EXPECT_EQ(as(user, "GET /?comp=blobs&where=a%3D'b'").has("<Name>k<"), more.size() > 20) << more;
  }
}

TEST_F(AzureAccess, reads_and_lists_hide_what_has_its_own_action) {
  make_locked();
  write(owner, "/locked/k",
        {{"x-ms-tags", "a=b"}, {"x-ms-meta-m", "said"}, {"x-ms-legal-hold", "true"}});
  for (const bool may : {false, true}) {
    allow(may ? "*" : "GetObject");
    for (const char* line :
         {"GET /locked/k", "HEAD /locked/k", "HEAD /locked/k?action=getStatus"}) {
      const Reply reply = as(user, line);
      EXPECT_EQ(reply.status, 200);
      EXPECT_EQ(reply.headers.count("x-ms-tag-count") + reply.headers.count("x-ms-legal-hold"),
                may ? 2u : 0u);
    }
    EXPECT_EQ(as(user, "GET /locked/missing").status, may ? 404 : 403);
    allow(may ? "*" : "ListBucket ListBucketVersions");
    for (const std::string more : {"", ",versions"}) {
      const Reply list =
          as(user, "GET /locked?restype=container&comp=list&include=tags,metadata" + more);
      EXPECT_TRUE(list.has("<Name>k<"));
      for (const char* told : {"<Tags>", "said", "<LegalHold>"})
        EXPECT_EQ(list.has(told), may) << told;
    }
  }
}

TEST_F(AzureAccess, versions_and_uploads_have_their_own_actions) {
  make_locked();
  const std::string old = "/locked/k?versionid=" +
                          std::string(write(owner, "/locked/k").headers.get("x-ms-version-id"));
  write(owner, "/locked/k");
  needs("GetObject", {"GetObjectVersion"}, "GET " + old);
  needs("GetObject PutObject", {"GetObjectVersion"}, "PUT /bucket/c",
        {{"x-ms-copy-source", url(old)}});
  needs("GetObject", {"ListMultipartUploadParts"},
        "GET /locked/k?comp=blocklist&blocklisttype=all");
  needs("ListBucket", {"ListBucketMultipartUploads"},
        "GET /locked?restype=container&comp=list&include=uncommittedblobs");
  needs("DeleteBucket DeleteObject", {"DeleteObjectVersion"}, "DELETE /locked?restype=container");
}

TEST_F(AzureAccess, a_container_stays_whole_if_one_blob_may_not_be_deleted) {
  write(owner, "/bucket/a");
  write(owner, "/bucket/z");
  allow("DeleteBucket DeleteObject", "{}", R"("NotResource":"arn:aws:s3:::bucket/z")");
  EXPECT_EQ(as(user, "DELETE /bucket?restype=container").status, 403);
  EXPECT_TRUE(read("a").ok());
  needs("DeleteBucket", {"DeleteObject"}, "DELETE /bucket?restype=container");
}

TEST_F(AzureAccess, settings_need_the_actions_of_what_they_set) {
  const Headers open = {{"x-ms-blob-public-access", "blob"}};
  const std::vector<std::string> opening = {"PutBucketPolicy", "PutBucketPublicAccessBlock"};
  needs("CreateBucket", opening, "PUT /new?restype=container", open);
  needs("CreateBucket", opening, "PUT /bucket?restype=container&comp=acl", open);
  const std::pair<const char*, std::string> parts[] = {
      {"PutLifecycleConfiguration",
       "<DeleteRetentionPolicy><Enabled>true</Enabled><Days>1</Days></DeleteRetentionPolicy>"},
      {"PutBucketWebsite", "<StaticWebsite><Enabled>true</Enabled></StaticWebsite>"},
      {"DeleteBucketWebsite", "<StaticWebsite><Enabled>false</Enabled></StaticWebsite>"},
      {"PutBucketCORS",
       "<Cors><CorsRule><AllowedOrigins>*</AllowedOrigins><AllowedMethods>GET</AllowedMethods>"
       "<MaxAgeInSeconds>1</MaxAgeInSeconds></CorsRule></Cors>"}};
  for (const auto& [action, part] : parts) {
    needs("CreateBucket", {action}, "PUT /?restype=service&comp=properties", {},
          "<StorageServiceProperties>" + part + "</StorageServiceProperties>");
  }
}

TEST_F(AzureAccess, policies_see_the_terms_of_a_write) {
  write(owner, "/bucket/source");
  allow("PutObject", equals("x-amz-storage-class", "STANDARD_IA"));
  EXPECT_EQ(write(user, "/bucket/k", {{"x-ms-access-tier", "Cool"}}).status, 201);
  EXPECT_EQ(write(user, "/bucket/k", {{"x-ms-access-tier", "Hot"}}).status, 403);
  EXPECT_EQ(as(user, "PUT /bucket/f?resource=file", {{"x-ms-access-tier", "Cool"}}).status, 403);
  allow("PutObject", R"({"Null":{"s3:if-none-match":"false"}})");
  EXPECT_EQ(write(user, "/bucket/new", {{"if-none-match", "*"}}).status, 201);
  EXPECT_EQ(write(user, "/bucket/new", {{"if-none-match", "\"other\""}}).status, 403);
  allow("PutObject GetObject", equals("x-amz-copy-source", "bucket/source"));
  EXPECT_EQ(as(user, "PUT /bucket/c", {{"x-ms-copy-source", url("/bucket/%73ource")}}).status, 202);
  EXPECT_EQ(as(user, "PUT /bucket/c", {{"x-ms-copy-source", url("/bucket/k")}}).status, 403);
  allow("PutObject PutObjectTagging", equals("RequestObjectTag/a", "b"));
  for (const std::string value : {"b", "c"}) {
    EXPECT_EQ(write(user, "/bucket/k", {{"x-ms-tags", "a=" + value}}).status,
              value == "b" ? 201 : 403);
    const std::string tags =
        "<Tags><TagSet><Tag><Key>a</Key><Value>" + value + "</Value></Tag></TagSet></Tags>";
    EXPECT_EQ(as(user, "PUT /bucket/k?comp=tags", {}, tags).status, value == "b" ? 204 : 403);
  }
  allow("GetObject", equals("authtype", "REST-QUERY-STRING"));
  EXPECT_EQ(as(user, "GET /bucket/k").status, 403);
  allow("GetObject", equals("authtype", "REST-HEADER"));
  EXPECT_EQ(as(user, "GET /bucket/k").status, 200);
}

TEST_F(AzureAccess, the_data_lake_is_judged_by_what_it_acts_on) {
  for (const char* path : {"/bucket/home/a", "/bucket/secret/a"}) write(owner, path);
  allow("ListBucket", equals("prefix", "home/"));
  const std::string list = "GET /bucket?resource=filesystem&recursive=true&";
  EXPECT_EQ(as(user, "GET /bucket?restype=container&comp=list&prefix=home/").status, 200);
  EXPECT_EQ(as(user, list + "directory=home").status, 200);
  EXPECT_EQ(as(user, list + "directory=secret&prefix=home/").status, 403);
  allow("ListBucket", equals("prefix", "secret/a/"));
  EXPECT_EQ(as(user, list + "directory=secret/a").status, 404);  // a file would list as itself
  allow("*", "{}", R"("NotResource":"arn:aws:s3:::bucket/secret/a")");
  for (const char* line :
       {"PUT /bucket//secret/a?resource=file", "DELETE /bucket/secret/a/?recursive=false",
        "HEAD /bucket//secret/a?action=getStatus"}) {
    EXPECT_EQ(as(user, line).status, 403) << line;
  }
  EXPECT_EQ(as(user, "HEAD /bucket//?action=getStatus").status, 200);
  const std::string of_file = signed_query("home", "sr=b&sp=d&se=2030-01-01");
  EXPECT_EQ(as(nobody, "DELETE /bucket/home?recursive=true&" + of_file).status, 403);
  needs("DeleteObject", {"ListBucket"}, "DELETE /bucket/home?recursive=true");
}

TEST_F(AzureAccess, a_signature_ends_with_its_key_and_holds_for_its_addresses) {
  write(owner, "/bucket/k");
  const auto status = [this](const std::string& query) {
    return as(nobody, "GET /bucket/k?" + signed_query("k", "sr=b&sp=r&se=2030-01-01&" + query))
        .status;
  };
  EXPECT_EQ(status("skoid=o&skt=2023-11-14&ske=2023-11-15"), 200);
  EXPECT_EQ(status("skoid=o&skt=2023-11-13&ske=2023-11-14"), 403);
  EXPECT_EQ(status("skoid=o&skt=2023-11-15&ske=2023-11-16"), 403);
  EXPECT_EQ(status("skoid=o&skt=2023-11-14&ske=2023-11-15&sduoid=u"), 403);
  EXPECT_EQ(status("ses=scope"), 400);
  EXPECT_EQ(status("spr=https"), 403);
  EXPECT_EQ(status("sip=10.0.0.1-10.0.0.9"), 403);
  client = "10.0.0.5";
  EXPECT_EQ(status("sip=10.0.0.1-10.0.0.9"), 200);
}

TEST_F(AzureAccess, the_development_account_says_why_it_does_not_count) {
  const Key development{
      "devstoreaccount1",
      *codec::from_base64("Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/"
                          "K1SZFPTOtr/KBHBeksoGMGw==")};
  EXPECT_EQ(as(development, "GET /?comp=list").status, 200);
  EXPECT_TRUE(as(development, "GET /?comp=list", {{"via", "1.1 proxy"}}).has("through a proxy"));
  client = "10.0.0.5";
  EXPECT_TRUE(as(development, "GET /?comp=list").has("--weak-credentials anywhere"));
}

}  // namespace
}  // namespace strata::azure
