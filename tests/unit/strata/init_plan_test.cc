#include "strata/init/init_plan.h"

#include <gtest/gtest.h>

namespace strata::app {
namespace {

constexpr std::string_view kWhole = R"(
[[buckets]]
name = "uploads"
versioning = true
cors = ["http://localhost:3000"]
tags = { team = "web" }

[[buckets]]
name = "assets"
public = "read"

[[users]]
name = "app"
access_key = "app-key"
secret_key = "app-secret-0123456789"
buckets = ["uploads"]

[[volumes]]
name = "db"
size = "10G"

[[objects]]
bucket = "assets"
folder = "site"
prefix = "v1/"
)";

TEST(InitPlan, buckets_come_first_and_then_their_settings) {
  const Result<InitPlan> plan = read_init_document(kWhole, "init.toml");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  std::vector<std::string> calls;
  for (const InitCall& call : plan->buckets) {
    calls.push_back(call.method + " " + call.target + "?" + call.query);
  }
  EXPECT_EQ(calls,
            (std::vector<std::string>{"PUT /uploads?", "PUT /uploads?versioning=",
                                      "PUT /uploads?cors=", "PUT /uploads?tagging=", "PUT /assets?",
                                      "DELETE /assets?publicAccessBlock=", "PUT /assets?policy="}));
  EXPECT_NE(plan->buckets[2].body.find("<AllowedOrigin>http://localhost:3000</AllowedOrigin>"),
            std::string::npos)
      << plan->buckets[2].body;
  EXPECT_NE(plan->buckets[3].body.find("<TagSet><Tag><Key>team</Key>"), std::string::npos)
      << plan->buckets[3].body;
  EXPECT_NE(plan->buckets[6].body.find("arn:aws:s3:::assets/*"), std::string::npos);
}

TEST(InitPlan, reads_users_volumes_and_folders) {
  const Result<InitPlan> plan = read_init_document(kWhole, "init.toml");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  ASSERT_EQ(plan->users.size(), 1U);
  EXPECT_EQ(plan->users[0].access_key, "app-key");
  ASSERT_EQ(plan->user_policies.size(), 1U);
  EXPECT_NE(plan->user_policies[0].body.find("Action=PutUserPolicy"), std::string::npos);
  ASSERT_EQ(plan->volumes.size(), 1U);
  EXPECT_EQ(plan->volumes[0].size_bytes, 10 * kGiB);
  ASSERT_EQ(plan->uploads.size(), 1U);
  EXPECT_EQ(plan->uploads[0].prefix, "v1/");
}

TEST(InitPlan, takes_the_documents_of_the_aws_cli) {
  const Result<InitPlan> plan = read_init_document(
      R"({"buckets": [{"name": "logs", "lifecycle": {"Rules": [{"ID": "old", "Status": "Enabled",
          "Filter": {"Prefix": "a/"}, "Expiration": {"Days": 7}}]},
          "cors": {"CORSRules": [{"AllowedMethods": ["GET", "PUT"], "AllowedOrigins": ["*"]}]}}]})",
      "init.json");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  ASSERT_EQ(plan->buckets.size(), 3U);
  EXPECT_NE(plan->buckets[1].body.find(
                "<AllowedMethod>GET</AllowedMethod><AllowedMethod>PUT</AllowedMethod>"),
            std::string::npos)
      << plan->buckets[1].body;
  EXPECT_NE(plan->buckets[2].body.find("<Rule><Expiration><Days>7</Days></Expiration>"),
            std::string::npos)
      << plan->buckets[2].body;
}

TEST(InitPlan, what_is_wrong_is_named) {
  const std::vector<std::pair<std::string, std::string>> wrong = {
      {"[[buckets]]\nversioning = true", "'buckets': the member 'name' must be"},
      {"[[buckets]]\nname = \"a\"\nversionning = true",
       "bucket a: there is no member 'versionning'"},
      {"[[buckets]]\nname = 7", "'name' must be a string"},
      {"[[bucket]]\nname = \"a\"", "no member 'bucket'"},
      {"buckets = \"a\"", "must be a list"},
      {"buckets = [\"a\"]", "must be a table"},
      {"[[buckets]]\nname = \"a\"\npublic = \"write\"", "'public' can be"},
      {"[[volumes]]\nname = \"v\"\nsize = \"big\"", "volume v"},
      {"[[buckets", "init.toml, line 1"},
      {"{\"buckets\": ", "JSON"},
  };
  for (const auto& [text, message] : wrong) {
    const Result<InitPlan> plan = read_init_document(text, "init.toml");
    ASSERT_FALSE(plan.ok()) << text;
    EXPECT_NE(plan.error().message.find(message), std::string::npos) << plan.error().message;
  }
}

}  // namespace
}  // namespace strata::app
