// GceFilter: the filter expressions of Compute Engine's list methods.
//
//   name = data          (sizeGb > 10) AND (labels.team = blue OR labels.team:*)
//   name eq "da.*"       (name eq da.*) (zone ne .*-b)
//
// OR binds more tightly than AND, and a value may begin or end with the wildcard * (AIP-160).
// eq and ne take one of RE2's expressions, which the whole value has to match. Source: API
// reference, the parameter "filter". Thread rule: immutable once made.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "common/base/result.h"

namespace strata::cloud {

class GceFilter {
 public:
  // An empty text matches everything. A syntax error has the reason "invalid".
  [[nodiscard]] static Result<GceFilter> parse(std::string_view text);
  [[nodiscard]] bool holds(const nlohmann::json& resource) const {
    return !test_ || test_(resource);
  }

 private:
  std::function<bool(const nlohmann::json& resource)> test_;  // null: matches everything
};

}  // namespace strata::cloud
