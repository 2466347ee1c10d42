// Decides whether a host looks like BUCKET.DOMAIN, and builds the hint.
#include "objstore/api/s3/request/unknown_host.h"

#include <algorithm>

#include "common/base/parse.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"

namespace strata::s3 {

std::string unknown_host_hint(std::string_view host, std::span<const std::string> domains) {
  if (host.size() > kHostBytesMax || host.starts_with('[')) return {};
  const std::string name = ascii_lower(host.substr(0, host.find(':')));
  const size_t dot = name.find('.');
  const bool is_address = name.find_first_not_of("0123456789.") == std::string::npos;
  if (is_address || dot == std::string::npos || dot == 0 || dot + 1 == name.size()) return {};
  const bool known = std::any_of(domains.begin(), domains.end(), [&](const std::string& domain) {
    return name == domain || name.ends_with("." + domain);
  });
  if (known) return {};
  return "The host '" + name +
         "' is below no domain that this server knows, so the bucket was taken from the path. If "
         "'" +
         name.substr(0, dot) + "' is the bucket, start the server with --domain " +
         name.substr(dot + 1) + ".";
}

bool may_mean_host(std::string_view error_code_name) noexcept {
  return error_code_name == "NoSuchBucket" || error_code_name == "InvalidBucketName" ||
         error_code_name == code::kMethodNotAllowed || error_code_name == code::kMalformedXml;
}

}  // namespace strata::s3
