// GceFilter: the filter expressions of Compute Engine's list methods.
//
//   name = data          (sizeGb > 10) AND (labels.team = blue OR labels.team:*)
//   name eq "da.*"       (name eq da.*) (zone ne .*-b)
//
// eq and ne take one of RE2's expressions, which the whole value has to match. Source: API
// reference, the parameter "filter". Thread rule: immutable once made.
#pragma once

#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"

namespace re2 {
class RE2;
}  // namespace re2

namespace strata::cloud {

class GceFilter {
 public:
  // An empty text matches everything. A syntax error has the reason "invalid".
  [[nodiscard]] static Result<GceFilter> parse(std::string_view text);
  [[nodiscard]] bool holds(const nlohmann::json& resource) const;

  struct Term {
    std::string field;     // "labels.team"
    std::string_view how;  // "=", "!=", ">", ">=", "<", "<=", ":", "eq", "ne"
    std::string value;
    std::shared_ptr<const re2::RE2> pattern = {};  // of eq and ne
  };
  enum class Join : uint8_t { kTerm, kAll, kAny, kNot };
  struct Node {
    Join join = Join::kTerm;
    size_t term = 0;
    std::vector<size_t> parts = {};
  };

 private:
  [[nodiscard]] bool holds(const Node& node, const nlohmann::json& resource) const;
  std::vector<Term> terms_;
  std::vector<Node> nodes_;  // the last is the root; empty: matches everything
};

}  // namespace strata::cloud
