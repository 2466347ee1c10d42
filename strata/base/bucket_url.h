// Reads the name of a bucket or object as the clouds' own tools write it.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::app {

// Without a leading s3://, gs://, az:// or the like, or the beginning of S3's ARNs.
[[nodiscard]] std::string_view without_bucket_scheme(std::string_view text);

// "demo", "demo/" and "s3://demo/" give "demo". kInvalidArgument, with the advice, if a key
// follows. The name itself may be a pattern, and is not checked.
[[nodiscard]] Result<std::string> bucket_in_url(std::string_view text, std::string_view advice);

}  // namespace strata::app
