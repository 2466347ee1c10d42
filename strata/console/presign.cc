// Parses a request to /console/presign, and signs the URL.
#include "strata/console/presign.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/text.h"

namespace strata::app {
namespace {

constexpr uint64_t kLinkSecondsMax = uint64_t{7} * 24 * 3600;

}  // namespace

Result<PresignSpec> parse_presign_spec(std::string_view json) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(json, codec::kJsonRequestBytesMax));
  PresignSpec spec;
  if (request.contains("method")) {
    TRY_ASSIGN(spec.method, codec::json_string(request, "method"));
  }
  if (spec.method != "GET" && spec.method != "PUT" && spec.method != "HEAD") {
    return Error(Code::kInvalidArgument, "a link is for GET, HEAD or PUT");
  }
  TRY_ASSIGN(const std::string bucket, codec::json_string(request, "bucket"));
  TRY_ASSIGN(const std::string key, codec::json_string(request, "key"));
  if (bucket.empty() || key.empty()) {
    return Error(Code::kInvalidArgument, "a link needs a bucket and a key");
  }
  spec.path = fmt::format("/{}/{}", codec::uri_encode(bucket, true), codec::uri_encode(key, false));
  if (request.contains("version") && !request["version"].is_null()) {
    TRY_ASSIGN(const std::string version, codec::json_string(request, "version"));
    if (!version.empty()) spec.query = "versionId=" + codec::uri_encode(version, true);
  }
  if (request.contains("seconds")) {
    TRY_ASSIGN(const uint64_t seconds, codec::json_u64(request, "seconds"));
    if (seconds == 0 || seconds > kLinkSecondsMax) {
      return Error(Code::kInvalidArgument, "a link is valid for 1 second to 7 days");
    }
    spec.validity = std::chrono::seconds(seconds);
  }
  return spec;
}

Result<std::string> presigned_link(const PresignSpec& spec, const std::string& base,
                                   const sigv4::Keys& keys, std::string_view region,
                                   sigv4::Time now) {
  const sigv4::ClientRequest request{.method = spec.method,
                                     .path = spec.path,
                                     .query = spec.query,
                                     .headers = {{"host", base.substr(base.find("//") + 2)}}};
  TRY_ASSIGN(const std::string query,
             sigv4::presign_query(request, keys, region, now, spec.validity));
  return fmt::format("{}{}?{}", base, spec.path, query);
}

}  // namespace strata::app
