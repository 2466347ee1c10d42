// Classifies the S3 query parameters that do not select an operation.
//
// An unknown name with a value is ignored, as on S3. One without a value is taken for a
// subresource.
// Source: Amazon S3 API reference, the "URI Request Parameters" of every action.
#pragma once

#include <string_view>

#include "objstore/api/s3/request/operation.h"

namespace strata::s3 {

// Whether the parameter only shapes the listing or response, and never selects the target.
[[nodiscard]] bool is_modifier(std::string_view query_name) noexcept;

// Whether the parameter names an item within the resource (a part, annotation or configuration)
// that this operation would ignore, acting on the whole resource instead.
[[nodiscard]] bool names_something_else(std::string_view query_name,
                                        const OperationInfo& operation) noexcept;

}  // namespace strata::s3
