// The table of IAM and STS operations, with each one's function and target resource.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/gateway/api.h"
#include "objstore/services/iam/operations.h"
#include "objstore/services/iam/query_api.h"

namespace strata::iam {

struct QueryOperation : gateway::Operation {
  Target target = Target::kAccount;
  OperationFunction run = nullptr;
  bool has_result = true;
  QueryService service = QueryService::kIam;

  [[nodiscard]] const gateway::Api& api() const noexcept {
    return service == QueryService::kIam ? gateway::kIamApi : gateway::kStsApi;
  }
};

[[nodiscard]] std::span<const QueryOperation> query_operations() noexcept;
// Null for unsupported operations.
[[nodiscard]] const QueryOperation* find_operation(std::string_view name, QueryService service);

// The ARN to authorize against; "*" if there is no specific resource.
[[nodiscard]] std::string resource_of(const QueryOperation& operation, const access::Caller& caller,
                                      const Parameters& parameters, const State& state);

// The ARN that UpdateUser or UpdateGroup gives its target, which must be authorized too; nullopt
// for other operations and for a target that does not exist.
[[nodiscard]] std::optional<std::string> renamed_resource_of(const QueryOperation& operation,
                                                             const access::Caller& caller,
                                                             const Parameters& parameters,
                                                             const State& state);

// The target's tags, for policy conditions; null if it cannot have any.
[[nodiscard]] const Tags* tags_of_resource(const QueryOperation& operation,
                                           const access::Caller& caller,
                                           const Parameters& parameters, const State& state);

}  // namespace strata::iam
