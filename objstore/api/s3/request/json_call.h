// Rejects calls in AWS's JSON protocol, such as DynamoDB's and Secrets Manager's. A client that
// uses one endpoint for all services gets an error that it can parse and that names the call.
#pragma once

#include "objstore/api/s3/request/parsed_request.h"
#include "objstore/api/s3/request/response.h"

namespace strata::s3 {

[[nodiscard]] bool is_json_call(const ParsedRequest& request);
// UnknownOperationException.
[[nodiscard]] Response reject_json_call(const ParsedRequest& request);

}  // namespace strata::s3
