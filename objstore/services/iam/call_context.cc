// Resolves IAM and STS condition keys from parameters and tags.
#include "objstore/services/iam/call_context.h"

#include <utility>

#include "objstore/services/iam/tags.h"

namespace strata::iam {

namespace {

struct ParameterKey {
  std::string_view key;
  std::string_view parameter;
};
constexpr ParameterKey kParameterKeys[] = {
    {"iam:policyarn", "PolicyArn"},
    {"sts:externalid", "ExternalId"},
    {"sts:rolesessionname", "RoleSessionName"},
};

}  // namespace

CallContext::Values CallContext::of_tags(std::string_view key) const {
  if (key == "aws:tagkeys") {
    std::vector<std::string> keys = requested_tag_keys(parameters_);
    return keys.empty() ? std::nullopt : Values(std::move(keys));
  }
  const size_t slash = key.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const std::string_view family = key.substr(0, slash);
  const std::string_view name = key.substr(slash + 1);
  if (family == "aws:requesttag") return if_there(find_tag(requested_tags(parameters_), name));
  if (family != "iam:resourcetag" && family != "aws:resourcetag") return std::nullopt;
  return tags_ == nullptr ? std::nullopt : if_there(find_tag(*tags_, name));
}

CallContext::Values CallContext::find(std::string_view key) const {
  for (const ParameterKey& row : kParameterKeys) {
    if (row.key != key) continue;
    const auto found = parameters_.find(row.parameter);
    return found == parameters_.end() ? std::nullopt : if_any(found->second);
  }
  Values found = of_tags(key);
  return found ? found : GlobalContext::find(key);
}

}  // namespace strata::iam
