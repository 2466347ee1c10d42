// Reports which users and groups have which policies.
#include <fmt/ranges.h>

#include <map>
#include <set>

#include "common/base/strings.h"
#include "objstore/api/minio_admin/operations.h"

namespace strata::minio_admin {
namespace {

std::set<std::string> policy_names(const iam::Identity& holder) {
  std::set<std::string> names;
  for (const std::string& arn : holder.attached) names.insert(arn.substr(arn.rfind('/') + 1));
  return names;
}

Json group_mapping(const iam::UserGroup& group) {
  return {{"group", group.name}, {"policies", policy_names(group)}};
}

Json user_mapping(const Call& call, const iam::User& user) {
  Json out = {{"user", user.name}, {"policies", policy_names(user)}};
  for (const std::string& name : user.groups) {
    const iam::UserGroup* const group = call.state.group(user.account, name);
    if (group == nullptr || group->attached.empty()) continue;
    out["memberOfMappings"].push_back(group_mapping(*group));
  }
  return out;
}

std::map<std::string, Json> policy_mappings(const Call& call) {
  std::map<std::string, Json> mappings;
  const auto add = [&mappings](const char* member, const iam::Identity& holder) {
    for (const std::string& name : policy_names(holder)) {
      Json& mapping = mappings[name];
      if (mapping.is_null()) mapping = {{"policy", name}, {"users", nullptr}, {"groups", nullptr}};
      mapping[member].push_back(holder.name);
    }
  };
  for (const iam::User* user : call.users()) add("users", *user);
  for (const iam::UserGroup* group : call.groups()) add("groups", *group);
  return mappings;
}

}  // namespace

std::string joined_policy_names(const iam::Identity& holder) {
  return fmt::format("{}", fmt::join(policy_names(holder), ","));
}

Result<Json> list_policy_entities(const Call& call) {
  const std::vector<std::string> users = call.values("user");
  const std::vector<std::string> groups = call.values("group");
  const std::vector<std::string> policies = call.values("policy");
  Json out = {{"timestamp", iam::iso_time(call.now_ms)}};
  for (const std::string& name : users) {
    const Result<iam::User> user = call.need_user(name);
    if (!user.ok()) continue;
    Json mapping = user_mapping(call, *user);
    if (user->attached.empty() && !mapping.contains("memberOfMappings")) continue;
    out["userMappings"].push_back(std::move(mapping));
  }
  for (const std::string& name : groups) {
    const Result<iam::UserGroup> group = call.need_group(name);
    if (!group.ok() || group->attached.empty()) continue;
    out["groupMappings"].push_back(group_mapping(*group));
  }
  const bool all = users.empty() && groups.empty() && policies.empty();
  for (auto& [name, mapping] : policy_mappings(call)) {
    if (all || is_one_of(name, policies)) out["policyMappings"].push_back(std::move(mapping));
  }
  return out;
}

}  // namespace strata::minio_admin
