// Finds the filters of `strata trace` that no request could match.
#pragma once

#include <string>

#include "strata/cli/typed_values.h"

namespace strata::app {

// Respells names as the records have them: "S3" becomes "s3", "putobject" becomes "PutObject".
// kInvalidArgument for a filter that nothing matches. Asks the server of `data` for its operations.
[[nodiscard]] Status settle_trace_filters(const std::string& data, GivenOptions& filters);

}  // namespace strata::app
