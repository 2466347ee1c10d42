// Answers of IAM and STS that programs written against AWS depend on.
#include "common/auth/access/policy_syntax.h"
#include "tests/unit/iam/iam_fixture.h"

namespace strata::iam {
namespace {

class Answers : public IamFixture {
 protected:
  static std::string allow(std::string_view conditions = "") {
    return R"({"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"*","Resource":"*")" +
           std::string(conditions) + "}]}";
  }
  Told put_user_policy(const std::string& name, const std::string& document) {
    return ask({{"Action", "PutUserPolicy"},
                {"UserName", "alice"},
                {"PolicyName", name},
                {"PolicyDocument", document}});
  }
};

TEST_F(Answers, white_space_counts_in_no_policys_size) {
  user("alice");
  const std::string wide = std::string(60'000, ' ') + allow() + std::string(60'000, '\n');
  EXPECT_EQ(put_user_policy("one", wide).status, 200);
  EXPECT_EQ(put_user_policy("two", wide).status, 200) << "nor in what the others weigh";
  EXPECT_EQ(
      ask({{"Action", "CreatePolicy"}, {"PolicyName", "wide"}, {"PolicyDocument", wide}}).status,
      200);
  const std::string full =
      allow(R"(,"Condition":{"StringEquals":{"aws:username":")" + std::string(2048, 'x') + "\"}}");
  EXPECT_EQ(put_user_policy("one", full).code(), "LimitExceeded");
  // Kept without what does not count, and still the same document.
  const Told kept =
      ask({{"Action", "GetUserPolicy"}, {"UserName", "alice"}, {"PolicyName", "one"}});
  EXPECT_LT(kept.text({"PolicyDocument"}).size(), 1000U);
  ASSERT_TRUE(run(directory_.load()).ok());
  EXPECT_EQ(access::stored_policy_text("{\"a b\" : \"\\\" c\" }" + std::string(20'480, ' ')),
            "{\"a b\":\"\\\" c\"}");
}

TEST_F(Answers, conditions_on_keys_of_other_services_are_kept_and_never_met) {
  const access::Caller alice = user("alice");
  const std::string of_ec2 = R"(,"Condition":{"StringEquals":{"ec2:Region":"eu-west-1"}})";
  ASSERT_EQ(put_user_policy("p", allow(of_ec2)).status, 200);
  EXPECT_EQ(ask(directory_.find(keys_["alice"])->caller, {{"Action", "ListUsers"}}).code(),
            "AccessDenied");
  for (const char* unknown : {"aws:nonsense", "s3:nonsense", "iam:nonsense", "nonsense", ":a"}) {
    const std::string condition =
        R"(,"Condition":{"StringEquals":{")" + std::string(unknown) + R"(":"x"}})";
    EXPECT_EQ(put_user_policy("p", allow(condition)).code(), "MalformedPolicyDocument") << unknown;
  }
}

TEST_F(Answers, tags_count_characters_not_bytes) {
  user("alice");
  std::string key, value;
  for (int i = 0; i < 128; ++i) key += "ä";
  for (int i = 0; i < 256; ++i) value += "語";
  const auto tag = [&](const std::string& a, const std::string& b) {
    return ask({{"Action", "TagUser"},
                {"UserName", "alice"},
                {"Tags.member.1.Key", a},
                {"Tags.member.1.Value", b}});
  };
  EXPECT_EQ(tag(key, value).status, 200);
  EXPECT_EQ(tag(key + "a", value).code(), "ValidationError");
  EXPECT_EQ(tag(key, value + "a").code(), "ValidationError");
}

TEST_F(Answers, the_root_makes_lists_and_deletes_its_own_keys_without_a_name) {
  const Told made = ask({{"Action", "CreateAccessKey"}});
  ASSERT_EQ(made.status, 200);
  const std::string key = made.text({"AccessKey", "AccessKeyId"});
  ASSERT_NE(directory_.find(key), nullptr);
  EXPECT_EQ(directory_.find(key)->caller.kind, access::CallerKind::kRoot);
  EXPECT_EQ(directory_.find(key)->caller.account, kOwner);
  EXPECT_EQ(ask({{"Action", "ListAccessKeys"}}).members("AccessKeyMetadata"), 1U);
  EXPECT_EQ(ask({{"Action", "ListUsers"}}).members("Users"), 0U) << "the root is no user";
  // It is there after a restart, and its calls are the root's.
  ASSERT_TRUE(run(directory_.load()).ok());
  const access::Caller itself = directory_.find(key)->caller;
  EXPECT_EQ(ask(itself, {{"Action", "ListAccessKeys"}}).members("AccessKeyMetadata"), 1U);
  EXPECT_EQ(
      ask({{"Action", "UpdateAccessKey"}, {"AccessKeyId", key}, {"Status", "Inactive"}}).status,
      200);
  EXPECT_EQ(directory_.find(key), nullptr);
  EXPECT_EQ(ask({{"Action", "DeleteAccessKey"}, {"AccessKeyId", key}}).status, 200);
  EXPECT_EQ(ask({{"Action", "ListAccessKeys"}}).members("AccessKeyMetadata"), 0U);
}

TEST_F(Answers, a_session_of_the_root_lasts_an_hour_however_long_it_was_to_be) {
  const Told told = ask_sts(root(), {{"Action", "GetSessionToken"}, {"DurationSeconds", "129600"}});
  ASSERT_EQ(told.status, 200);
  const auto session = directory_.find(told.text({"Credentials", "AccessKeyId"}));
  ASSERT_NE(session, nullptr);
  EXPECT_EQ(session->expires_ms, clock_.now.time_since_epoch().count() + 3'600'000);
  EXPECT_EQ(ask_sts(root(), {{"Action", "GetSessionToken"}, {"DurationSeconds", "129601"}}).code(),
            "ValidationError");
}

TEST_F(Answers, policies_are_listed_by_what_they_are_used_for) {
  ASSERT_EQ(
      ask({{"Action", "CreatePolicy"}, {"PolicyName", "p"}, {"PolicyDocument", allow()}}).status,
      200);
  const auto listed = [&](const std::string& filter) {
    return ask({{"Action", "ListPolicies"}, {"Scope", "Local"}, {"PolicyUsageFilter", filter}});
  };
  EXPECT_EQ(listed("PermissionsPolicy").members("Policies"), 1U);
  EXPECT_EQ(listed("PermissionsBoundary").members("Policies"), 0U);
  EXPECT_EQ(listed("Something").code(), "ValidationError");
}

TEST_F(Answers, there_are_no_identity_providers_and_an_unsupported_call_says_which_it_is) {
  EXPECT_EQ(ask({{"Action", "ListOpenIDConnectProviders"}}).members("OpenIDConnectProviderList"),
            0U);
  EXPECT_EQ(ask({{"Action", "ListSAMLProviders"}}).status, 200);
  const Told unsupported = ask({{"Action", "CreateVirtualMFADevice"}});
  EXPECT_EQ(unsupported.code(), "InvalidAction");
  EXPECT_NE(unsupported.root.child("Error")->child_text("Message").find("CreateVirtualMFADevice"),
            std::string::npos);
}

}  // namespace
}  // namespace strata::iam
