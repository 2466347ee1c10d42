// Builds the default CORS rule and validates preflight requests.
#include "objstore/api/s3/preflight.h"

#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {

std::shared_ptr<const bucket_config::CorsConfiguration> cors_for(
    const std::vector<std::string>& origins) {
  if (origins.empty()) return nullptr;
  bucket_config::CorsRule rule;
  rule.origins = origins;
  rule.methods = {"GET", "PUT", "HEAD", "POST", "DELETE"};
  rule.headers = {"*"};
  // List the headers explicitly, because browsers treat * as a literal name in requests with
  // credentials.
  rule.expose_headers = {"ETag",
                         "Content-Range",
                         "Content-Encoding",
                         "Content-Disposition",
                         "Accept-Ranges",
                         "Last-Modified",
                         "Date",
                         "x-amz-request-id",
                         "x-amz-id-2",
                         "x-amz-version-id",
                         "x-amz-delete-marker",
                         "x-amz-bucket-region",
                         "x-amz-mp-parts-count",
                         "*"};
  rule.max_age_seconds = 3600;
  return std::make_shared<const bucket_config::CorsConfiguration>(
      bucket_config::CorsConfiguration{{std::move(rule)}});
}

Status check_preflight(const http::Headers& headers) {
  if (headers.get("origin").empty()) {
    return Error(Code::kInvalidArgument, code::kBadRequest,
                 "Insufficient information. Origin request header needed.");
  }
  const std::string* method = headers.find("access-control-request-method");
  // A missing method defaults to OPTIONS, which no rule allows.
  if (method == nullptr || bucket_config::is_cors_method(*method)) return {};
  return Error(Code::kInvalidArgument, code::kBadRequest,
               "Invalid Access-Control-Request-Method: " + *method);
}

Error preflight_refused(std::string_view why) {
  return {Code::kPermissionDenied, code::kAccessForbidden, "CORSResponse: " + std::string(why)};
}

}  // namespace strata::s3
