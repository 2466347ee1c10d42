// Routes a GCS request to its row in the operation table.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/call/operation.h"

namespace strata::gcs {

struct Route {
  const OperationInfo* operation = nullptr;  // never null in a result
  // The path segments that match each * of the pattern, in order; the rest are empty.
  std::array<std::string, 4> names{};
};

// notFound for an unknown path; methodNotAllowed if no operation on the path has that method.
[[nodiscard]] Result<Route> route(std::string_view method, Target target,
                                  const gateway::Parameters& query);

}  // namespace strata::gcs
