// Azure's API over memory, with its owner, a user whose policy a test writes, and signed URLs.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/digest/checksum.h"
#include "common/gateway/pipeline.h"
#include "objstore/api/azure/azure_protocol.h"
#include "objstore/api/azure/request/shared_key.h"
#include "objstore/object/records/lock_configuration.h"
#include "objstore/services/iam/query_api.h"
#include "tests/support/object_fixture.h"

namespace strata::azure {

class AzureFixture : public strata::testing::ObjectFixture {
 protected:
  using Headers = std::vector<std::pair<std::string, std::string>>;
  struct Key {
    std::string account;
    std::string secret;  // empty: requests are not signed
  };
  struct Reply {
    int status = 0;
    http::Headers headers;
    std::string body;

    [[nodiscard]] std::string_view code() const { return headers.get("x-ms-error-code"); }
    [[nodiscard]] bool has(std::string_view text) const { return body.find(text) != body.npos; }
  };

  AzureFixture() {
    ask_iam({{"Action", "CreateUser"}});
    const codec::XmlElement made =
        codec::parse_xml(ask_iam({{"Action", "CreateAccessKey"}})).value();
    const codec::XmlElement& key = *made.children.front().child("AccessKey");
    user = {std::string(key.child_text("AccessKeyId")),
            std::string(key.child_text("SecretAccessKey"))};
  }

  std::string ask_iam(iam::Parameters form) {
    form.insert({{"Version", "2010-05-08"}, {"UserName", "user"}});
    return run(iam_api.handle(form, directory.find(owner.account)->caller, id, {})).value();
  }

  // From now on the user may do these actions, parted by spaces, and nothing else.
  void allow(std::string_view actions, const std::string& condition = "{}",
             const std::string& resource = R"("Resource":"*")") {
    std::string list = "\"s3:";
    for (const char c : actions) list += c == ' ' ? "\",\"s3:" : std::string(1, c);
    const std::string policy =
        R"({"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":[)" + list + "\"]," +
        resource + R"(,"Condition":)" + condition + "}]}";
    ask_iam({{"Action", "PutUserPolicy"}, {"PolicyName", "p"}, {"PolicyDocument", policy}});
  }

  static std::string signature(std::string_view secret, const std::string& text) {
    return codec::to_base64(digest::hmac_sha256(as_bytes(secret), as_bytes(text)));
  }

  // line: "METHOD /CONTAINER/BLOB?QUERY".
  Reply as(const Key& key, std::string_view line, const Headers& headers = {},
           std::string_view body = "") {
    http::RequestHead head;
    head.method = line.substr(0, line.find(' '));
    head.set_target("/" + key.account + std::string(line.substr(line.find(' ') + 1)));
    head.client = client;
    head.public_url = public_url;
    head.content_length = body.size();
    head.headers.add("host", "localhost:10000");
    head.headers.add("x-ms-date", codec::format_http_date(clock.now));
    for (const auto& [name, value] : headers) head.headers.add(name, value);
    if (!key.secret.empty()) {
      const std::string text =
          shared_key_string_to_sign(head, parse_target("", head.path).value(),
                                    gateway::Parameters::parse(head.query).value(), false);
      head.headers.add("authorization",
                       "SharedKey " + key.account + ":" + signature(key.secret, text));
    }
    async::MemorySource source(as_bytes(body));
    summary = {};
    const gateway::Request outer{pipeline, head, source, id, summary};
    Response answer = run(pipeline.handle_nested(outer, head, source, summary));
    if (answer.stream) answer.body = run(strata::testing::read_all(*answer.stream)).value();
    return {answer.head.status, std::move(answer.head.headers), std::move(answer.body)};
  }

  // The query with the owner's signature for a blob of "bucket", or for all of them.
  std::string signed_query(const std::string& blob, const std::string& query) const {
    const gateway::Parameters fields = gateway::Parameters::parse("sv=2022-11-02&" + query).value();
    SasToken grant;
    grant.resource = fields.get("sr");
    if (!grant.resource.empty()) grant.kind = SasToken::Kind::kService;
    if (fields.has("skoid")) grant.kind = SasToken::Kind::kDelegation;
    const Target target = parse_target("", "/owner/bucket/" + blob).value();
    const std::string secret =
        fields.has("skoid") ? delegation_key(owner.secret, fields) : owner.secret;
    const std::string made = signature(secret, sas_string_to_sign(grant, target, fields));
    return "sv=2022-11-02&" + query + "&sig=" + codec::uri_encode(made, true);
  }

  Reply write(const Key& key, const std::string& path, Headers headers = {}) {
    headers.emplace_back("x-ms-blob-type", "BlockBlob");
    return as(key, "PUT " + path, headers, "bytes");
  }

  // The container "locked", with versions and object lock.
  void make_locked() {
    object::CreateBucketRequest create{.name = "locked", .region = "us-east-1"};
    create.settings.set(object::BucketSetting::kObjectLock, object::lock_document({}));
    ASSERT_TRUE(run(objects.create_bucket(std::move(create))).ok());
    ASSERT_TRUE(run(objects.set_versioning("locked", object::Versioning::kEnabled)).ok());
  }

  static constexpr const char* kPast = "Sat, 01 Jan 2000 00:00:00 GMT";
  static constexpr const char* kFuture = "Tue, 01 Jan 2030 00:00:00 GMT";
  const std::string id = "0123456789ABCDEF";
  const Key owner{"owner", "the secret!"};
  const Key nobody{"owner", ""};
  Key user;
  std::string client = "127.0.0.1";
  std::string public_url;
  http::Summary summary;  // of the last request
  iam::Directory directory{store, {access::kRootAccount, owner.account, owner.secret}};
  iam::QueryApi iam_api{directory, clock, random};
  AzureProtocol dialect{
      {objects, directory, clock}, {.clients = {.local = {.key = "owner"}}}, random};
  gateway::Pipeline pipeline{dialect};
};

}  // namespace strata::azure
