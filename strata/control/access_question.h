// Checks the action and resource of /v1/explain-access: policies would give a decision for a
// misspelt action too, but not the one that a request gets.
#pragma once

#include <string>
#include <string_view>

#include "common/auth/access/authorize.h"
#include "common/base/result.h"
#include "common/gateway/api.h"

namespace strata::app {

// The action as policies spell it: "GetObject" and the operation "s3:HeadObject" both give
// "s3:GetObject". kInvalidArgument for a pattern, a typo, or a resource of the wrong kind.
[[nodiscard]] Result<std::string> action_asked_about(const gateway::OperationList& operations,
                                                     std::string action,
                                                     const access::Resource& target);

}  // namespace strata::app
