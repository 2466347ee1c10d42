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
  std::string container;           // of a search: only there; empty: everywhere
  std::vector<std::string> names;  // of a search: the tags that it compares, each once
  TagExpression expression;

  // As in SQL, every comparison with a missing tag is false.
  [[nodiscard]] bool holds(const object::Tags& tags) const;
};

// Of x-ms-if-tags or its twin for a source. InvalidHeaderValue.
[[nodiscard]] Result<TagQuery> parse_tag_condition(std::string_view text, std::string_view header);
// Of Find Blobs by Tags, which has @container and the limits of tags, but neither OR nor <>.
// InvalidQueryParameterValue.
[[nodiscard]] Result<TagQuery> parse_tag_search(std::string_view text);

// InvalidTag for a character that Azure's tags cannot have. The store checks count and lengths.
[[nodiscard]] Status check_tag_characters(const object::Tags& tags);

}  // namespace strata::azure
