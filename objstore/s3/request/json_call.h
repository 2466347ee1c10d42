// Calls of services that speak AWS's JSON protocol, as DynamoDB and Secrets Manager do. None of
// them is here; a client that has one endpoint for everything is told which call that was, in the
// only form that it reads.
#pragma once

#include "objstore/s3/request/answer.h"
#include "objstore/s3/request/parsed_request.h"

namespace strata::s3 {

[[nodiscard]] bool is_json_call(const ParsedRequest& request);
// UnknownOperationException.
[[nodiscard]] Answer answer_json_call(const ParsedRequest& request);

}  // namespace strata::s3
