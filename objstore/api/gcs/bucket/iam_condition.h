// Translates the condition of a Google IAM binding into bucket policy statements.
//
// Of Google's expression language it takes true, false, comparisons of request.time with
// timestamp("..."), and resource.name with ==, startsWith and endsWith; joined by && and ||, in
// parentheses too. Pure functions, safe from any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "objstore/api/gcs/request/json.h"

namespace strata::gcs {

// One alternative of a condition, as the resources and condition of a statement.
struct ConditionCase {
  std::vector<std::string> resources;
  Json condition;  // null: none
};

// An empty result means that the condition is never true. notImplemented for an unsupported
// expression.
[[nodiscard]] Result<std::vector<ConditionCase>> cases_of_condition(std::string_view expression,
                                                                    const std::string& bucket);

}  // namespace strata::gcs
