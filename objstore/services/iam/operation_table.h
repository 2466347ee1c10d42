// The table of IAM and STS operations, with each one's function and target resource.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "objstore/services/iam/operations.h"
#include "objstore/services/iam/query_api.h"

namespace strata::iam {

// Which parameter names the operation's target.
enum class Target : uint8_t { kAccount, kUser, kUserOrCaller, kGroup, kRole, kPolicy, kRoleArn };

struct QueryOperation {
  std::string_view name;
  QueryService service = QueryService::kIam;
  bool changes = false;
  bool has_result = true;
  Target target = Target::kAccount;
  bool for_everybody = false;  // skips identity policies; the operation does any checks itself
  OperationFunction run = nullptr;
};

[[nodiscard]] std::span<const QueryOperation> query_operations() noexcept;
// Null for unsupported operations.
[[nodiscard]] const QueryOperation* find_operation(std::string_view name, QueryService service);

// The ARN to authorize against; "*" if there is no specific resource.
[[nodiscard]] std::string resource_of(const QueryOperation& operation, const access::Caller& caller,
                                      const Parameters& parameters, const State& state);

// The target's tags, for policy conditions; null if it cannot have any.
[[nodiscard]] const Tags* tags_of_resource(const QueryOperation& operation,
                                           const access::Caller& caller,
                                           const Parameters& parameters, const State& state);

}  // namespace strata::iam
