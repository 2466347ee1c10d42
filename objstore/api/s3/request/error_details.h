// Adds AWS's exact messages and detail elements (argument, condition, part) to S3 errors.
//
// An Error has only a reason and a message, which lower layers write for all APIs. The tables here
// therefore extract the values from the message and the request.
// Source: responses recorded from AWS by LocalStack's tests.
#pragma once

#include <string_view>

#include "common/base/result.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/parsed_request.h"

namespace strata::s3 {

// AWS's message for the error if it differs from ours; otherwise empty.
[[nodiscard]] std::string_view aws_message(const Error& error);

// code: the result of to_api_error().
[[nodiscard]] ErrorDetails details_of(const Error& error, std::string_view code,
                                      const ParsedRequest& request, io::WallTime now);

}  // namespace strata::s3
