#include "objstore/api/gcs/route.h"

#include <gtest/gtest.h>

#include "common/gateway/field_mask.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/object/glob.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {
namespace {

std::string routed(std::string_view method, std::string_view path, std::string_view query = "") {
  auto target = parse_target(path);
  if (!target.ok()) return std::string(target.error().reason);
  const auto found = route(method, std::move(*target), *gateway::Parameters::parse(query));
  if (!found.ok()) return std::string(found.error().reason);
  std::string out(found->operation->name);
  for (const std::string& name : found->names) out += name.empty() ? "" : " " + name;
  return out;
}

TEST(GcsRoute, finds_operations_and_names) {
  EXPECT_EQ(routed("GET", "/storage/v1/b/bucket/o/a%2Fb%2520c"),
            "storage.objects.get bucket a/b%20c");
  EXPECT_EQ(routed("GET", "/b/bucket/o"), "storage.objects.list bucket");
  EXPECT_EQ(routed("GET", "//storage/v1/b"), "storage.buckets.list");
  EXPECT_EQ(routed("GET", "/storage/v1//b"), "storage.buckets.list");
  EXPECT_EQ(routed("POST", "/storage/v1/b/a/o/x/rewriteTo/b/c/o/y"),
            "storage.objects.rewrite a x c y");
  EXPECT_EQ(routed("GET", "/bucket/a/b%2Fc"), "GET Object bucket a/b/c");
  EXPECT_EQ(routed("PUT", "/bucket/a", "uploadId=1"), "Upload a part bucket a");
  EXPECT_EQ(routed("DELETE", "/storage/v1/b"), "methodNotAllowed");
  EXPECT_EQ(routed("GET", "/storage/v1/x"), "notFound");
  EXPECT_EQ(routed("GET", "/storage/v1/b/%ff"), "invalid");
}

TEST(GcsRoute, what_is_asked_of_a_part_never_happens_to_the_whole) {
  for (const char* query : {"cors", "acl=", "uploads", "versions=1", "uploadId=1", "invented"}) {
    EXPECT_EQ(routed("DELETE", "/bucket", query), "notImplemented") << query;
  }
  EXPECT_EQ(routed("PUT", "/bucket/key", "acl"), "notImplemented");
  EXPECT_EQ(routed("DELETE", "/bucket/key", "tagging"), "notImplemented");
  EXPECT_EQ(routed("GET", "/bucket", "prefix=&max-keys=1"), "GET Bucket (List Objects) bucket");
  EXPECT_EQ(routed("PUT", "/bucket/key", "X-Goog-Date=1&other=value"), "PUT Object bucket key");
}

TEST(GcsSelection, keeps_what_is_named) {
  const std::string document = R"({"a":{"b":1,"c":2},"items":[{"n":1,"m":2}],"z":3})";
  const auto selected = [&](std::string_view fields) {
    const auto out = gateway::select_fields(document, fields);
    return out.ok() ? *out : std::string(to_api_error(out.error()).code);
  };
  EXPECT_EQ(selected("a/b,items(n)"), R"({"a":{"b":1},"items":[{"n":1}]})");
  EXPECT_EQ(selected("*"), R"({"a":{"b":1,"c":2},"items":[{"m":2,"n":1}],"z":3})");
  EXPECT_EQ(selected("nothing"), "{}");
  for (const char* bad : {"", ",", "a(", "a)", "a(b", "a,,b", "/a"})
    EXPECT_EQ(selected(bad), "invalid");
  EXPECT_EQ(selected(std::string(3000, '(')), "invalid");
}

bool glob_matches(std::string_view pattern, std::string_view name) {
  return Glob::parse(pattern).value().matches(name);
}

TEST(GcsGlob, matches_as_google_describes) {
  EXPECT_TRUE(glob_matches("a*c", "abbc"));
  EXPECT_FALSE(glob_matches("a*c", "a/c"));
  EXPECT_TRUE(glob_matches("a**c", "a/b/c"));
  EXPECT_TRUE(glob_matches("[a-c]?{x,yz}", "bqyz"));
  EXPECT_FALSE(glob_matches("[!a]", "a"));
  EXPECT_TRUE(glob_matches("\\*", "*"));
  EXPECT_TRUE(glob_matches("**/*.txt", "top.txt"));
  EXPECT_TRUE(glob_matches("a/**/b", "a/x/y/b"));
  EXPECT_FALSE(glob_matches("**/b", "ab"));
  EXPECT_FALSE(glob_matches("a[!b]c", "a/c"));
  EXPECT_FALSE(glob_matches("a.c", "abc"));
  EXPECT_TRUE(glob_matches("?ä(+{", "öä(+{"));
  EXPECT_TRUE(glob_matches("{a,b}{a,b}{a,b}{a,b}{a,b}{a,{b,c}}", "ababac"));
  EXPECT_TRUE(glob_matches(std::string(256, '*'), std::string(1024, 'a')));
  EXPECT_FALSE(Glob::parse(std::string(300, '*')).ok());
  EXPECT_FALSE(Glob::parse("[z-a]").ok());
}

}  // namespace
}  // namespace strata::gcs
