// Parses and evaluates expressions on blob tags: "status" = 'done' AND "size" >= '5'.
//
// Source: "Find Blobs by Tags" and "Specify conditional headers". Thread rule: plain data.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

// A comparison of one tag, or several expressions joined by AND or OR.
struct TagExpression {
  enum class Kind : uint8_t {
    kAll,
    kAny,
    kEqual,
    kNotEqual,
    kLess,
    kLessOrEqual,
    kGreater,
    kGreaterOrEqual
  };
  Kind kind = Kind::kAll;
  std::string name{};
  std::string value{};
  std::vector<TagExpression> parts{};  // of kAll and kAny
};

struct TagQuery {
  std::string container;           // the container to search; empty: all
  std::vector<std::string> names;  // the distinct tag names that a search compares
  TagExpression expression;

  // As in SQL, every comparison with a missing tag is false.
  [[nodiscard]] bool holds(const object::Tags& tags) const;
};

// Parses x-ms-if-tags or its copy source variant. Fails with InvalidHeaderValue.
[[nodiscard]] Result<TagQuery> parse_tag_condition(std::string_view text, std::string_view header);
// Parses a Find Blobs by Tags expression, which allows @container, is subject to the tag limits,
// and allows neither OR nor <>. Fails with InvalidQueryParameterValue.
[[nodiscard]] Result<TagQuery> parse_tag_search(std::string_view text);

// InvalidTag for a character that Azure's tags cannot have. The store checks count and lengths.
[[nodiscard]] Status check_tag_characters(const object::Tags& tags);

}  // namespace strata::azure
