// S3-specific CORS handling: the server's default rule and preflight errors.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/object/bucket_config/cors.h"

namespace strata::s3 {

// S3's message, including its misspelling.
inline constexpr std::string_view kNoRuleFits =
    "This CORS request is not allowed. This is usually because the evalution of Origin, request "
    "method / Access-Control-Request-Method or Access-Control-Request-Headers are not "
    "whitelisted by the resource's CORS spec.";

// A CORS rule that allows these origins every request; authorization still applies. Null if there
// are no origins.
[[nodiscard]] std::shared_ptr<const bucket_config::CorsConfiguration> cors_for(
    const std::vector<std::string>& origins);

// BadRequest for an OPTIONS request that is not a valid preflight.
[[nodiscard]] Status check_preflight(const http::Headers& headers);
// AccessForbidden.
[[nodiscard]] Error preflight_refused(std::string_view why);

}  // namespace strata::s3
