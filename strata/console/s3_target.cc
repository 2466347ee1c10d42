// The header filters and content security policy for S3 requests from the console.
#include "strata/console/s3_target.h"

#include <algorithm>
#include <array>

#include "common/base/codec/text.h"

namespace strata::app {
namespace {

constexpr std::string_view kPathParameter = "strata-path=";
constexpr std::string_view kInlineParameter = "response-content-disposition=inline";
constexpr std::string_view kObjectMayLoad =
    "sandbox; default-src 'none'; img-src 'self'; media-src 'self'; style-src 'unsafe-inline'; "
    "frame-ancestors 'self'";

constexpr auto kPassedOn = std::to_array<std::string_view>(
    {"cache-control", "content-disposition", "content-encoding", "content-language", "content-md5",
     "content-type", "expires", "if-match", "if-modified-since", "if-none-match",
     "if-unmodified-since", "range"});
// Headers that the console sets itself when it signs.
constexpr auto kSigning =
    std::to_array<std::string_view>({"x-amz-content-sha256", "x-amz-date", "x-amz-security-token"});

constexpr auto kShownTypes = std::to_array<std::string_view>(
    {"application/pdf", "text/plain", "image/png", "image/jpeg", "image/gif", "image/webp",
     "image/avif", "image/bmp", "image/x-icon"});

bool may_be_shown(std::string_view type) {
  const std::string_view plain = type.substr(0, type.find_first_of("; "));
  return plain.starts_with("video/") || plain.starts_with("audio/") ||
         std::ranges::find(kShownTypes, plain) != kShownTypes.end();
}

}  // namespace

Result<S3Target> read_s3_target(std::string_view query) {
  if (!query.starts_with(kPathParameter)) {
    return Error(Code::kInvalidArgument, "the query begins with strata-path=/BUCKET/KEY, encoded");
  }
  query.remove_prefix(kPathParameter.size());
  const size_t end = query.find('&');
  const auto path = codec::uri_decode(query.substr(0, end));
  if (!path || !path->starts_with('/')) {
    return Error(Code::kInvalidArgument, "strata-path is no encoded path that begins with /");
  }
  S3Target target;
  target.path = codec::uri_encode(*path, false);
  if (end != std::string_view::npos) target.query = query.substr(end + 1);
  return target;
}

http::Headers headers_for_s3(const http::Headers& from_browser) {
  http::Headers out;
  for (const auto& [name, value] : from_browser.all()) {
    const bool of_s3 =
        name.starts_with("x-amz-") && std::ranges::find(kSigning, name) == kSigning.end();
    if (of_s3 || std::ranges::find(kPassedOn, name) != kPassedOn.end()) out.add(name, value);
  }
  return out;
}

std::string attachment_named(std::string_view decoded_path) {
  const std::string_view name = decoded_path.substr(decoded_path.rfind('/') + 1);
  if (name.empty()) return "attachment";
  return "attachment; filename*=UTF-8''" + codec::uri_encode(name, true);
}

void sanitize_response(const S3Target& target, std::string_view method, http::ResponseHead& head) {
  head.headers.set("x-content-type-options", "nosniff");
  head.headers.set("content-security-policy", std::string(kObjectMayLoad));
  head.headers.set("referrer-policy", "no-referrer");
  // HEAD reports the stored headers.
  if (method != "GET") return;
  const std::string_view given = head.headers.get("content-disposition");
  if (given.starts_with("attachment")) return;
  const bool asked = target.query.find(kInlineParameter) != std::string::npos;
  if (asked && may_be_shown(head.headers.get("content-type"))) return;
  const auto path = codec::uri_decode(target.path);
  head.headers.set("content-disposition", attachment_named(path ? *path : std::string()));
}

}  // namespace strata::app
