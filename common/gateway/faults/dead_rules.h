// Finds rules that select operations, but that no request of these could match.
#pragma once

#include "common/gateway/faults/fault_rule.h"

namespace strata::faults {

// kInvalidArgument, with the reason: such a rule would let a test pass without its fault.
[[nodiscard]] Status check_can_fire(const FaultRule& rule,
                                    const gateway::OperationList& operations);

// kInvalidArgument, with the rule, if no valid name of a bucket matches. Empty matches all.
[[nodiscard]] Status check_bucket_pattern(std::string_view pattern);
// kInvalidArgument for a URL such as s3://..., or an ARN.
[[nodiscard]] Status check_key_pattern(std::string_view pattern);

}  // namespace strata::faults
