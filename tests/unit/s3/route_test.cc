#include "objstore/api/s3/route.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "common/gateway/parameter_table.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/request/amz_headers.h"
#include "objstore/api/s3/request/copy_source.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"

namespace strata::s3 {
namespace {

const std::vector<std::string> kDomains = {"s3.example.com"};

http::RequestHead head_of(std::string method, std::string target, std::string host = "localhost") {
  http::RequestHead head;
  head.method = std::move(method);
  head.target = std::move(target);
  const size_t question = head.target.find('?');
  head.path = head.target.substr(0, question);
  if (question != std::string::npos) head.query = head.target.substr(question + 1);
  head.headers.add("host", std::move(host));
  return head;
}

// The operation's name, or the S3 code of the refusal.
std::string routed(const http::RequestHead& head) {
  const auto parsed = ParsedRequest::parse(head, kDomains);
  if (!parsed.ok()) return std::string(to_api_error(parsed.error()).code);
  const auto row = route(*parsed);
  if (!row.ok()) return std::string(to_api_error(row.error()).code);
  return std::string((*row)->name);
}
std::string routed(std::string method, std::string target) {
  return routed(head_of(std::move(method), std::move(target)));
}

TEST(Route, every_row_of_the_table_is_reached_by_the_request_it_describes) {
  for (const OperationInfo& row : operations()) {
    std::string target = row.level == Level::kService  ? "/"
                         : row.level == Level::kBucket ? "/bucket"
                                                       : "/bucket/key";
    target += "?x-id=" + std::string(row.name);
    if (!row.selector.empty()) target += "&" + std::string(row.selector);
    if (!row.selector_value.empty()) target += "=" + std::string(row.selector_value);
    if (!row.also.empty()) target += "&" + std::string(row.also) + "=1";
    http::RequestHead head = head_of(std::string(row.method), target);
    if (!row.header.empty()) head.headers.add(std::string(row.header), "x");
    EXPECT_EQ(routed(head), row.name) << row.method << " " << target;
  }
}

TEST(Route, every_row_names_an_action_and_every_unset_row_an_error) {
  std::set<std::string_view> names;
  for (const OperationInfo& row : operations()) {
    EXPECT_TRUE(names.insert(row.name).second) << row.name << " is there twice";
    EXPECT_FALSE(row.action.empty()) << row.name;
    if (row.unset.empty()) continue;
    EXPECT_EQ(to_api_error(Error(Code::kNotFound, row.unset, "")).status, 404) << row.name;
    EXPECT_EQ(to_api_error(Error(Code::kNotFound, row.unset, "")).code, row.unset);
  }
}

TEST(AmzFields, the_table_of_parameters_has_those_that_are_served) {
  const std::string_view table = gateway::parameter_table_text("s3");
  for (const AmzHeader& field : amz_headers()) {
    if (field.use != HeaderUse::kServed) continue;
    EXPECT_NE(table.find("header:" + std::string(field.name)), std::string_view::npos)
        << field.name;
  }
}

TEST(Route, refuses_what_fits_no_operation) {
  EXPECT_EQ(routed("POST", "/"), "MethodNotAllowed");
  EXPECT_EQ(routed("PATCH", "/bucket"), "MethodNotAllowed");
  EXPECT_EQ(routed("POST", "/bucket/key"), "MethodNotAllowed");
  EXPECT_EQ(routed("DELETE", "/bucket?versioning"), "MethodNotAllowed");
  EXPECT_EQ(routed("PUT", "/bucket/key?uploadId=x"), "MethodNotAllowed");
  EXPECT_EQ(routed("PUT", "/bucket/key?partNumber=1"), "InvalidArgument");
  EXPECT_EQ(routed("GET", "/bucket/key?partNumber=1"), "GetObject");
  EXPECT_EQ(routed("HEAD", "/bucket/key?tagging"), "MethodNotAllowed");
}

// Such a request once stored the note as the object, or removed the object.
TEST(Route, an_annotation_never_becomes_the_object) {
  for (const char* query :
       {"annotation=&annotationName=a", "annotation&annotationName=a",
        "annotation=x&annotationName=a", "annotation&x-id=PutObjectAnnotation"}) {
    const std::string target = "/bucket/key?" + std::string(query);
    EXPECT_EQ(routed("PUT", target), "PutObjectAnnotation") << query;
  }
  EXPECT_EQ(routed("DELETE", "/bucket/key?annotation=&annotationName=a"), "DeleteObjectAnnotation");
  EXPECT_EQ(routed("GET", "/bucket/key?annotation=&annotationName=a"), "GetObjectAnnotation");
  EXPECT_EQ(routed("GET", "/bucket/key?annotation="), "ListObjectAnnotations");
  for (const char* method : {"PUT", "GET", "DELETE"}) {
    EXPECT_EQ(routed(method, "/bucket/key?annotationName=a"), "InvalidArgument") << method;
    EXPECT_EQ(routed(method, "/bucket?annotationName=a"), "InvalidArgument") << method;
  }
  EXPECT_EQ(routed("GET", "/bucket/key?part&uploadId=x&partNumber=1"), "GetPart");
}

TEST(Route, a_name_of_something_inside_never_stands_for_the_whole) {
  EXPECT_EQ(routed("DELETE", "/bucket?versionId=x"), "InvalidArgument");
  EXPECT_EQ(routed("DELETE", "/bucket?id=x"), "InvalidArgument");
  EXPECT_EQ(routed("DELETE", "/bucket?analytics&id=x"), "DeleteBucketAnalyticsConfiguration");
  EXPECT_EQ(routed("DELETE", "/bucket?uploadId=x"), "NotImplemented");
  EXPECT_EQ(routed("PUT", "/bucket/key?id=x"), "PutObject");
  EXPECT_EQ(routed("PUT", "/bucket/key?versionId=x&tagging"), "PutObjectTagging");
}

TEST(Route, what_the_client_calls_the_operation_has_to_be_what_was_found) {
  EXPECT_EQ(routed("DELETE", "/bucket/key?x-id=DeleteObjectAnnotation"), "NotImplemented");
  EXPECT_EQ(routed("PUT", "/bucket/key?x-id=PutObjectTagging"), "InvalidArgument");
  EXPECT_EQ(routed("DELETE", "/bucket?x-id=DeleteOfNextYear"), "InvalidArgument");
  EXPECT_EQ(routed("GET", "/?x-id=ListDirectoryBuckets"), "NotImplemented");
  EXPECT_EQ(routed("HEAD", "/bucket/key?x-id=GetObject"), "HeadObject");
}

TEST(Route, refuses_subresources_it_does_not_know) {
  for (const char* query : {"invented", "invented=", "x&invented=", "in-vented=&versionId=1"}) {
    for (const char* method : {"PUT", "GET", "HEAD", "DELETE"}) {
      const std::string target = "/bucket/key?" + std::string(query);
      EXPECT_EQ(routed(method, target), "NotImplemented") << method << query;
    }
  }
  EXPECT_EQ(routed("PUT", "/bucket/key?invented=yes"), "PutObject");
  EXPECT_EQ(routed("GET", "/bucket?prefix=&marker=&delimiter="), "ListObjects");
  EXPECT_EQ(routed("PUT", "/bucket/key?1700000000"), "NotImplemented");
  EXPECT_EQ(routed("PUT", "/bucket/key?invented"), "NotImplemented");
  EXPECT_EQ(routed("DELETE", "/bucket?invented"), "NotImplemented");
  EXPECT_EQ(routed("PUT", "/bucket/key?policy"), "NotImplemented");
  EXPECT_EQ(routed("GET", "/bucket/key?x-id=GetObject"), "GetObject");
  EXPECT_EQ(routed("GET", "/bucket/key?1700000000"), "GetObject");
}

TEST(Route, refuses_two_meanings_at_once) {
  EXPECT_EQ(routed("GET", "/bucket?policy&acl"), "InvalidArgument");
  EXPECT_EQ(routed("GET", "/bucket?prefix=a&prefix=b"), "InvalidArgument");
  EXPECT_EQ(routed("GET", "/bucket?list-type=1"), "InvalidArgument");
}

TEST(Route, decodes_names_once_and_changes_nothing_else_in_them) {
  const std::map<std::string, std::string> keys = {
      {"/bucket/a%2Fb", "a/b"},  {"/bucket/a%252Fb", "a%2Fb"},   {"/bucket/a+b", "a+b"},
      {"/bucket/a%20b", "a b"},  {"/bucket/../b", "../b"},       {"/bucket//b", "/b"},
      {"/bucket/a//", "a//"},    {"/bucket/./%2e%2e/", "./../"}, {"/bucket/%C3%A9", "\xc3\xa9"},
      {"/bucket/a%5Cb", "a\\b"},
  };
  for (const auto& [target, key] : keys) {
    const http::RequestHead head = head_of("GET", target);
    const auto parsed = ParsedRequest::parse(head, kDomains);
    ASSERT_TRUE(parsed.ok()) << target;
    EXPECT_EQ(parsed->bucket(), "bucket");
    EXPECT_EQ(parsed->key(), key);
  }
}

TEST(Route, refuses_names_that_are_not_text) {
  for (const char* target : {"/bucket/a%00b", "/bucket/%ff", "/bucket/%zz", "/bucket/%", "//key"}) {
    const http::RequestHead head = head_of("GET", target);
    EXPECT_FALSE(ParsedRequest::parse(head, kDomains).ok()) << target;
  }
}

TEST(Route, an_encoded_slash_does_not_end_the_bucket) {
  const http::RequestHead head = head_of("GET", "/bucket%2Fkey");
  const auto parsed = ParsedRequest::parse(head, kDomains);
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(parsed->bucket(), "bucket/key");
  EXPECT_EQ(parsed->key(), "");
}

TEST(Route, takes_the_bucket_from_a_host_below_a_configured_domain) {
  EXPECT_EQ(bucket_of_host("My-Bucket.S3.example.com:9000", kDomains), "my-bucket");
  EXPECT_EQ(bucket_of_host("a.b.s3.example.com", kDomains), "a.b");
  EXPECT_EQ(bucket_of_host("s3.example.com", kDomains), "");
  EXPECT_EQ(bucket_of_host(".s3.example.com", kDomains), "");
  EXPECT_EQ(bucket_of_host("evils3.example.com", kDomains), "");
  EXPECT_EQ(bucket_of_host("127.0.0.1:9000", kDomains), "");
  const http::RequestHead head = head_of("GET", "/key/of", "bucket.s3.example.com");
  const auto parsed = ParsedRequest::parse(head, kDomains);
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(parsed->bucket(), "bucket");
  EXPECT_EQ(parsed->key(), "key/of");
}

TEST(Route, headers_in_the_query_of_a_presigned_url_count_as_headers) {
  http::RequestHead head =
      head_of("PUT", "/bucket/key?X-Amz-Meta-Color=blue&X-Amz-Date=20260101T000000Z");
  auto parsed = ParsedRequest::parse(head, kDomains);
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(parsed->headers().get("x-amz-meta-color"), "blue");
  EXPECT_EQ(parsed->headers().find("x-amz-date"), nullptr);
  head.headers.add("x-amz-meta-color", "blue");
  EXPECT_TRUE(ParsedRequest::parse(head, kDomains).ok()) << "said twice, as JavaScript's SDK does";
  head.headers.set("x-amz-meta-color", "red");
  EXPECT_FALSE(ParsedRequest::parse(head, kDomains).ok());
  EXPECT_EQ(routed("PUT", "/bucket/key?x-amz-meta-a=b%0D%0Ac"), "InvalidArgument");
  EXPECT_EQ(routed("PUT", "/bucket/key?x-amz-copy-source=a%2Fb"), "CopyObject");
}

TEST(Query, is_bounded) {
  std::string many = "a0=1";
  for (size_t i = 1; i <= gateway::kQueryParametersMax; ++i)
    many += "&a" + std::to_string(i) + "=1";
  EXPECT_FALSE(Query::parse(many).ok());
  EXPECT_FALSE(Query::parse(std::string(gateway::kQueryBytesMax + 1, 'a')).ok());
}

TEST(CopySource, is_decoded_once_and_split_at_the_first_slash) {
  const auto check = [](std::string_view field, std::string_view bucket, std::string_view key) {
    const auto source = parse_copy_source(field);
    ASSERT_TRUE(source.ok()) << field;
    EXPECT_EQ(source->bucket, bucket) << field;
    EXPECT_EQ(source->key, key) << field;
  };
  check("b/k", "b", "k");
  check("/b/k/l", "b", "k/l");
  check("b%2Fk%2Fl", "b", "k/l");
  check("b/k%252F", "b", "k%2F");
  check("b/k%3FversionId=7", "b", "k?versionId=7");
  check("b/k?versionId=null", "b", "k");
  check("b%2Fa+b%2B", "b", "a b+");  // as a form's field
  for (const char* bad : {"", "b", "/b", "b/", "/", "b/k%zz", "arn:aws:s3:x", "b/k?versionId="}) {
    EXPECT_FALSE(parse_copy_source(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace strata::s3
