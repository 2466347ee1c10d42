// Rewrites the public access statements in a bucket policy.
#include "objstore/api/azure/container/public_statements.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/auth/access/bucket_policy.h"
#include "common/base/codec/json_reader.h"
#include "common/base/strings.h"

namespace strata::azure {

namespace {

using Json = nlohmann::json;

// The bucket's policy, or an empty one.
Json policy_in(const object::BucketSettings& settings) {
  const std::string* const text = settings.find(object::BucketSetting::kPolicy);
  Json policy = text == nullptr ? Json() : codec::json_or_null(*text, codec::kOwnJson);
  if (!policy.is_object()) policy = {{"Version", "2012-10-17"}};
  if (!policy.contains("Statement")) policy["Statement"] = Json::array();
  // "Statement" may be a single object instead of an array.
  if (policy["Statement"].is_object()) policy["Statement"] = Json::array({policy["Statement"]});
  return policy;
}

Json statement_json(const PublicStatement& statement, const std::string& bucket) {
  Json actions = Json::array();
  std::string_view left = statement.actions;
  while (!left.empty()) {
    actions.push_back(take_until(left, ' '));
  }
  const std::string arn = "arn:aws:s3:::" + bucket;
  return {{"Sid", statement.sid},
          {"Effect", "Allow"},
          {"Principal", "*"},
          {"Action", std::move(actions)},
          {"Resource", Json::array({arn, arn + "/*"})}};
}

std::string sid_of(const Json& statement) {
  return statement.is_object() ? statement.value("Sid", std::string()) : std::string();
}

}  // namespace

Status set_public_statements(const std::string& bucket, std::span<const PublicStatement> known,
                             std::span<const std::string_view> wanted,
                             object::BucketSettings& settings) {
  Json policy = policy_in(settings);
  Json kept = Json::array();
  for (const Json& statement : policy["Statement"]) {
    const std::string sid = sid_of(statement);
    const bool own = std::any_of(known.begin(), known.end(),
                                 [&sid](const PublicStatement& one) { return one.sid == sid; });
    if (!own) kept.push_back(statement);
  }
  for (const PublicStatement& statement : known) {
    if (std::find(wanted.begin(), wanted.end(), statement.sid) == wanted.end()) continue;
    kept.push_back(statement_json(statement, bucket));
  }
  if (kept.empty()) {
    settings.set(object::BucketSetting::kPolicy, std::nullopt);
    return {};
  }
  policy["Statement"] = std::move(kept);
  std::string text = policy.dump();
  TRY(access::parse_bucket_policy(text, bucket));
  settings.set(object::BucketSetting::kPolicy, std::move(text));
  return {};
}

}  // namespace strata::azure
