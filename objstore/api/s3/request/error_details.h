// Adds AWS's exact messages and detail elements (argument, condition, part) to S3 errors.
//
// Lower layers word their errors for all APIs. AWS's form is chosen by an error's reason, variant
// and values (common/base/error_values.h).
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
