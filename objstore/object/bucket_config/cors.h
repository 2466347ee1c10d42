// A bucket's CORS configuration, and matching requests against its rules.
//
// Source: Amazon S3 user guide, "Using cross-origin resource sharing (CORS)", and PutBucketCors.
// Thread rule: any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.h"
#include "objstore/object/bucket_config/xml_reading.h"

namespace strata::bucket_config {

inline constexpr size_t kCorsRulesMax = 100;
inline constexpr size_t kCorsXmlBytesMax = 64 * kKiB;
// The most headers that one preflight request may list.
inline constexpr size_t kCorsRequestHeadersMax = 100;

struct CorsRule {
  std::optional<std::string> id;
  std::vector<std::string> origins;  // each with at most one *
  std::vector<std::string> methods;  // GET, PUT, HEAD, POST, DELETE
  std::vector<std::string> headers;  // each with at most one *
  std::vector<std::string> expose_headers;
  std::optional<int64_t> max_age_seconds;
};

struct CorsConfiguration {
  std::vector<CorsRule> rules;  // 1 to kCorsRulesMax; the first match wins
};

[[nodiscard]] Result<CorsConfiguration> parse_cors(std::string_view xml);
[[nodiscard]] std::string render_cors(const CorsConfiguration& configuration);

// The CORS attributes of a preflight or actual request.
struct CorsRequest {
  std::string_view origin;
  std::string_view method;           // the one the page wants to use
  std::vector<std::string> headers;  // in lower case
};

// Whether the method is one that a rule can allow.
[[nodiscard]] bool is_cors_method(std::string_view method) noexcept;

// "a, B" as {"a", "b"}; empty names are left out. At most kCorsRequestHeadersMax + 1 of them.
[[nodiscard]] std::vector<std::string> split_header_names(std::string_view header);

// The first rule that allows origin, method and every header; null if none does. Points into the
// configuration.
[[nodiscard]] const CorsRule* find_cors_rule(const CorsConfiguration& configuration,
                                             const CorsRequest& request) noexcept;

// The CORS response headers for a request that the rule allows.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> cors_headers(
    const CorsRule& rule, const CorsRequest& request);

// The Access-Control-Allow-Origin value for a matching rule: "*" if the rule's first matching
// origin is "*", else the request's origin.
[[nodiscard]] std::string_view allowed_origin(const CorsRule& rule,
                                              std::string_view origin) noexcept;

}  // namespace strata::bucket_config
