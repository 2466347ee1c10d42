// Lists the APIs, and derives policy actions.
#include "common/gateway/api.h"

namespace strata::gateway {

std::string Api::action_of(const Operation& row) const {
  if (!row.action.empty() || !is_aws || has_buckets) return std::string(row.action);
  return std::string(name).append(":").append(row.name);
}

std::vector<std::string_view> api_names(bool Api::* flag) {
  std::vector<std::string_view> names;
  for (const Api* api : kCloudApis) {
    if (flag == nullptr || api->*flag) names.push_back(api->name);
  }
  return names;
}

}  // namespace strata::gateway
