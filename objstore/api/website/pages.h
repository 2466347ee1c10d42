// The built-in HTML error and redirect pages of website endpoints.
#pragma once

#include <string>
#include <string_view>

#include "common/gateway/response.h"

namespace strata::website {

// An S3 error with an optional detail.
struct Failure {
  gateway::ApiError error;
  std::string detail_name{};  // "Key", "BucketName"; empty: none
  std::string detail{};
};

// As S3 renders it. error_document: why the bucket's own error page could not be had, or null.
[[nodiscard]] std::string error_page(const Failure& failure, const Failure* error_document,
                                     std::string_view request_id, std::string_view host_id);
[[nodiscard]] std::string redirect_page(int status, std::string_view location);

}  // namespace strata::website
