// Conditions and protective settings are applied or refused, never dropped.
#pragma once

#include <optional>

#include "common/front/parameters.h"
#include "common/http/message.h"
#include "objstore/gcs/call/operation.h"

namespace strata::gcs {

// A URL may have in its query what other requests have in headers: x-goog-*, x-amz-* and If-*.
// The head with those as headers; nullopt if there are none. invalid where the two differ.
[[nodiscard]] Result<std::optional<http::RequestHead>> with_query_fields(
    const http::RequestHead& head, const front::Parameters& query);

// notImplemented for a header or a parameter that the operation would drop.
[[nodiscard]] Status check_applied(const OperationInfo& operation, const http::Fields& fields,
                                   const front::Parameters& query);

}  // namespace strata::gcs
