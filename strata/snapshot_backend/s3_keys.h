// Finds the credentials for another S3 endpoint, as AWS's own tools do.
#pragma once

#include "common/auth/sigv4/client.h"
#include "common/base/result.h"

namespace strata::app {

// From AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, else from the profile that
// AWS_PROFILE names ("default") in AWS_SHARED_CREDENTIALS_FILE or ~/.aws/credentials.
[[nodiscard]] Result<sigv4::Keys> find_s3_keys();

}  // namespace strata::app
