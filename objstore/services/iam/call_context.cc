// Resolves IAM and STS condition keys from parameters and tags.
#include "objstore/services/iam/call_context.h"

#include <utility>

#include "common/base/strings.h"
#include "objstore/services/iam/operation_table.h"
#include "objstore/services/iam/tags.h"

namespace strata::iam {

namespace {

// A parameter counts only for the actions that apply it: an ignored one must not satisfy a policy.
struct ParameterKey {
  std::string_view key;
  std::string_view parameter;
  std::string_view actions;  // separated by spaces
};
constexpr ParameterKey kParameterKeys[] = {
    {"iam:policyarn", "PolicyArn",
     "AttachGroupPolicy AttachRolePolicy AttachUserPolicy DetachGroupPolicy DetachRolePolicy "
     "DetachUserPolicy"},
    {"sts:externalid", "ExternalId", "AssumeRole"},
    {"sts:rolesessionname", "RoleSessionName", "AssumeRole"},
};
constexpr std::string_view kTaggingActions =
    "AssumeRole CreatePolicy CreateRole CreateUser GetFederationToken TagPolicy TagRole TagUser";
constexpr std::string_view kUntaggingActions = "UntagPolicy UntagRole UntagUser";

}  // namespace

CallContext::Values CallContext::of_tags(std::string_view key) const {
  const std::string_view action = parameters_.text("Action");
  const Tags requested = has_word(kTaggingActions, action) ? requested_tags(parameters_) : Tags();
  if (key == "aws:tagkeys") {
    std::vector<std::string> keys;
    if (has_word(kUntaggingActions, action)) keys = removed_tag_keys(parameters_);
    for (const auto& tag : requested) keys.push_back(tag.first);
    return keys.empty() ? std::nullopt : Values(std::move(keys));
  }
  const size_t slash = key.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const std::string_view family = key.substr(0, slash);
  const std::string_view name = key.substr(slash + 1);
  if (family == "aws:requesttag") return if_there(find_tag(requested, name));
  if (family != "iam:resourcetag" && family != "aws:resourcetag") return std::nullopt;
  return tags_ == nullptr ? std::nullopt : if_there(find_tag(*tags_, name));
}

CallContext::Values CallContext::find(std::string_view key) const {
  for (const ParameterKey& row : kParameterKeys) {
    if (row.key != key) continue;
    const std::string_view action = parameters_.text("Action");
    const QueryOperation* const operation = find_operation(action, QueryService::kIam);
    const bool is_target = row.parameter == "PolicyArn" && operation != nullptr &&
                           operation->target == Target::kPolicy;
    if (!is_target && !has_word(row.actions, action)) return std::nullopt;
    const auto found = parameters_.find(row.parameter);
    return found == parameters_.end() ? std::nullopt : if_any(found->second);
  }
  Values found = of_tags(key);
  return found ? found : GlobalContext::find(key);
}

}  // namespace strata::iam
