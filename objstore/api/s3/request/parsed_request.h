// ParsedRequest: extracts bucket, key and query from a request head. Names are decoded only here,
// so authorization and storage always see the same name.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/gateway/parameters.h"
#include "common/net/http/message.h"
#include "common/net/http/site.h"
#include "objstore/api/s3/request/operation.h"

namespace strata::s3 {

using Query = gateway::Parameters;

// A parsed but unauthenticated request. The head outlives it.
class ParsedRequest {
 public:
  // domains: for virtual-host addressing, "bucket.DOMAIN"; lower case, without port.
  // kInvalidArgument for a target that cannot be decoded.
  [[nodiscard]] static Result<ParsedRequest> parse(const http::RequestHead& head,
                                                   std::span<const std::string> domains);

  [[nodiscard]] const http::RequestHead& head() const noexcept { return *head_; }
  [[nodiscard]] const Query& query() const noexcept { return query_; }
  // bucket() is empty for service-level requests; key() also for bucket-level ones.
  [[nodiscard]] const std::string& bucket() const noexcept { return bucket_; }
  [[nodiscard]] const std::string& key() const noexcept { return key_; }
  [[nodiscard]] Level level() const noexcept;
  // Whether the bucket is named by the host, so that the path holds the key alone.
  [[nodiscard]] bool virtual_host() const noexcept { return virtual_host_; }
  // The base URL for links to the request's path.
  [[nodiscard]] std::string address() const {
    return http::address_of_request(
        *head_, virtual_host_ ? http::HostNames::kResource : http::HostNames::kServer);
  }

  // Converts a form POST to a bucket into the equivalent object request.
  [[nodiscard]] static ParsedRequest of_form(const ParsedRequest& post, std::string key,
                                             http::Headers headers);

  // A call of S3 Control about the bucket. The parameter `list` may come several times.
  [[nodiscard]] static Result<ParsedRequest> of_control(const http::RequestHead& head,
                                                        std::string bucket, std::string_view list);

  // The headers, merged with the query parameters that presigned URLs use instead of headers:
  // x-amz-*, conditions, Content-MD5 and Content-Type.
  [[nodiscard]] const http::Headers& headers() const noexcept {
    return merged_ ? *merged_ : head_->headers;
  }
  // Fails if a header has another value in the query. parse() leaves this to the authenticator for
  // a presigned URL, whose signature is checked first.
  [[nodiscard]] Status check_unambiguous() const;

 private:
  [[nodiscard]] Status parse_path(std::string_view host_bucket);
  [[nodiscard]] Status hoist_query();

  const http::RequestHead* head_ = nullptr;
  std::string bucket_;
  std::string key_;
  Query query_;
  std::optional<http::Headers> merged_;
  std::string ambiguous_header_;
  bool virtual_host_ = false;
};

// The bucket that a Host header names below one of the domains; empty if none.
[[nodiscard]] std::string bucket_of_host(std::string_view host,
                                         std::span<const std::string> domains);

}  // namespace strata::s3
