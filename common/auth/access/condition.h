// Condition: one comparison of a statement's Condition block.
//
// Source: IAM user guide, "Policy elements: condition operators" and "Multivalued context keys".
// Thread rule: immutable once parsed.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/auth/access/pattern.h"
#include "common/base/result.h"

namespace strata::access {

enum class ConditionType : uint8_t {
  kString,
  kStringIgnoreCase,
  kStringLike,
  kNumeric,
  kDate,
  kBool,
  kBinary,
  kIpAddress,
  kArn,
  kNull
};
enum class Comparison : uint8_t { kEqual, kLess, kLessOrEqual, kGreater, kGreaterOrEqual };
enum class Quantifier : uint8_t { kNone, kForAllValues, kForAnyValue };

struct Condition {
  ConditionType type = ConditionType::kString;
  Comparison comparison = Comparison::kEqual;
  bool negated = false;    // the operators with Not
  bool if_exists = false;  // holds where the key is absent
  Quantifier quantifier = Quantifier::kNone;
  std::string operator_name;  // as written, for explanations
  std::string key;            // lower case
  std::vector<Pattern> values;
};

// Parses an operator name ("ForAnyValue:StringLikeIfExists"), in the letter case that AWS accepts,
// into an otherwise empty condition. kInvalidArgument with AWS's message.
[[nodiscard]] Result<Condition> parse_condition_operator(std::string_view name);

// Parses a value by the operator's type and adds it. kInvalidArgument if it is malformed, such as
// an invalid number or address.
[[nodiscard]] Status add_condition_value(Condition& condition, std::string_view text,
                                         bool variables);

[[nodiscard]] bool holds(const Condition& condition, const Context& context);

// Whether the key is one that conditions can name here.
[[nodiscard]] bool is_condition_key(std::string_view lower_case_key);
// "SERVICE:NAME" of another service, as in ec2:region: no request to S3, IAM or STS has it.
[[nodiscard]] bool is_key_of_other_service(std::string_view lower_case_key);

}  // namespace strata::access
