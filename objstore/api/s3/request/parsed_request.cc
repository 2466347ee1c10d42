// Parses path-style and virtual-hosted addresses, and merges query parameters into headers.
#include "objstore/api/s3/request/parsed_request.h"

#include <algorithm>
#include <utility>

#include "common/auth/sigv4/authorization.h"
#include "common/auth/sigv4/version2.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/url_query.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/selectors.h"

namespace strata::s3 {
namespace {

constexpr std::string_view kHeaderPrefix = "x-amz-";

bool is_control(char c) {
  return static_cast<unsigned char>(c) < 0x20 || c == 0x7f;
}

// The parameters of a presigned URL itself; all other x-amz-* parameters stand for headers.
constexpr std::string_view kSignatureParameters[] = {
    "x-amz-algorithm",     "x-amz-credential", "x-amz-date",           "x-amz-expires",
    "x-amz-signedheaders", "x-amz-signature",  "x-amz-security-token", "x-amz-content-sha256"};

bool is_signature_parameter(std::string_view given) {
  return std::any_of(std::begin(kSignatureParameters), std::end(kSignatureParameters),
                     [given](std::string_view name) {
                       return name.size() == given.size() && ascii_iequals(name, given);
                     });
}

bool stands_for_header(std::string_view given) {
  constexpr std::string_view kOthers[] = {"if-match",          "if-none-match",
                                          "if-modified-since", "if-unmodified-since",
                                          "if-range",          "content-md5"};
  if (ascii_iequals(given.substr(0, kHeaderPrefix.size()), kHeaderPrefix)) {
    return !is_signature_parameter(given);
  }
  return std::ranges::any_of(kOthers,
                             [given](std::string_view name) { return ascii_iequals(name, given); });
}

// A Version 2 URL signs this parameter in place of a missing header, in this spelling only. A
// Version 2 Authorization header does not sign it.
bool stands_for_content_type(std::string_view given, const http::Headers& headers) {
  return given == "content-type" && headers.find(given) == nullptr &&
         !sigv4::is_v2_authorization(headers.get("authorization"));
}

// Known parameters, in addition to those that parse_url_query() always knows.
bool has_meaning(std::string_view name) {
  return is_selector(name) || name.starts_with("response-") || name.starts_with("max-") ||
         name.ends_with("marker") ||
         gateway::has_word_any_case(
             "AWSAccessKeyId Action Expires Signature annotation-prefix annotationName "
             "bucket-region content-md5 content-type continuation-token delimiter "
             "encoding-type fetch-owner id partNumber prefix select-type start-after "
             "versionId",
             name);
}

// SDKs that presign a URL before the body exists add the checksum of an empty body. S3 ignores it
// there, and programs rely on that. A checksum in a header is verified.
bool is_checksum_of_no_body(std::string_view lower_name) {
  return lower_name.starts_with("x-amz-checksum-crc") ||
         lower_name.starts_with("x-amz-checksum-sha") ||
         lower_name.starts_with("x-amz-checksum-xxhash") || lower_name == "x-amz-checksum-md5" ||
         lower_name == "x-amz-sdk-checksum-algorithm";
}

// Extracts the bucket from a host that adds a region to the domain, such as
// "photos.s3.eu-west-1.example.com" for "s3.example.com". Empty for any other host.
std::string_view bucket_before_region(std::string_view host, std::string_view domain) {
  constexpr std::string_view kService = "s3.";
  if (!domain.starts_with(kService)) return {};
  const std::string_view rest = domain.substr(kService.size() - 1);
  if (!host.ends_with(rest)) return {};
  host.remove_suffix(rest.size());
  const size_t service = host.rfind(".s3.");
  if (service == std::string_view::npos) return {};
  const std::string_view region = host.substr(service + 4);
  const bool one_name = !region.empty() && region.find('.') == std::string_view::npos;
  return one_name ? host.substr(0, service) : std::string_view();
}

}  // namespace

std::string bucket_of_host(std::string_view host, std::span<const std::string> domains) {
  if (host.size() > kHostBytesMax) return {};
  const size_t colon = host.rfind(':');
  if (colon != std::string_view::npos && parse_u64(host.substr(colon + 1))) {
    host = host.substr(0, colon);
  }
  const std::string lower = ascii_lower(host);
  for (const std::string& domain : domains) {
    const std::string_view regional = bucket_before_region(lower, domain);
    if (!regional.empty()) return std::string(regional);
    if (lower.size() <= domain.size() + 1 || !lower.ends_with(domain)) continue;
    if (lower[lower.size() - domain.size() - 1] != '.') continue;
    return lower.substr(0, lower.size() - domain.size() - 1);
  }
  return {};
}

Result<ParsedRequest> ParsedRequest::parse(const http::RequestHead& head,
                                           std::span<const std::string> domains) {
  ParsedRequest request;
  request.head_ = &head;
  const std::string host_bucket = bucket_of_host(head.headers.get("host"), domains);
  request.virtual_host_ = !host_bucket.empty();
  TRY(request.parse_path(host_bucket));
  TRY_ASSIGN(request.query_, gateway::parse_url_query(head.query, has_meaning, "events"));
  TRY(request.hoist_query());
  return request;
}

ParsedRequest ParsedRequest::of_form(const ParsedRequest& post, std::string key,
                                     http::Headers headers) {
  ParsedRequest request = post;
  request.key_ = std::move(key);
  request.merged_ = std::move(headers);
  return request;
}

Result<ParsedRequest> ParsedRequest::of_control(const http::RequestHead& head, std::string bucket,
                                                std::string_view list) {
  ParsedRequest request;
  request.head_ = &head;
  request.bucket_ = std::move(bucket);
  TRY_ASSIGN(request.query_, Query::parse(head.query, list));
  return request;
}

Status ParsedRequest::parse_path(std::string_view host_bucket) {
  std::string_view path = head_->path;
  if (path.empty() || path.front() != '/') {
    return Error(Code::kInvalidArgument, code::kInvalidUri, "The request target has no path.");
  }
  path.remove_prefix(1);
  auto bucket =
      host_bucket.empty() ? codec::uri_decode(take_until(path, '/')) : std::string(host_bucket);
  auto key = codec::uri_decode(path);
  if (!bucket || !key || !codec::is_utf8(*bucket) || !codec::is_utf8(*key) ||
      key->find('\0') != std::string::npos) {
    return Error(Code::kInvalidArgument, code::kInvalidUri, "Couldn't parse the specified URI.");
  }
  if (bucket->empty() && !key->empty()) {
    return Error(Code::kInvalidArgument, "InvalidBucketName",
                 "The specified bucket is not valid: its name is empty.");
  }
  bucket_ = std::move(*bucket);
  key_ = std::move(*key);
  return {};
}

Status ParsedRequest::hoist_query() {
  for (const auto& [given, value] : query_.all()) {
    if (!stands_for_header(given) && !stands_for_content_type(given, headers())) continue;
    std::string name = ascii_lower(given);
    if (is_checksum_of_no_body(name)) continue;
    if (std::any_of(name.begin(), name.end(), is_control) ||
        std::any_of(value.begin(), value.end(), is_control)) {
      return invalid_argument("The query parameter of a header holds a control character.");
    }
    const std::string* const there = headers().find(name);
    // The JavaScript SDK sends some values both in the query and as a header.
    if (there != nullptr && *there == value) continue;
    if (there != nullptr) {
      ambiguous_header_ = std::move(name);
      if (sigv4::is_presigned(head_->query)) continue;
      return check_unambiguous();
    }
    if (!merged_) merged_ = head_->headers;
    merged_->add(std::move(name), value);
  }
  return {};
}

Status ParsedRequest::check_unambiguous() const {
  if (ambiguous_header_.empty()) return {};
  return invalid_argument(ambiguous_header_ + " is given in the headers and in the query.");
}

Level ParsedRequest::level() const noexcept {
  if (bucket_.empty()) return Level::kService;
  return key_.empty() ? Level::kBucket : Level::kObject;
}

}  // namespace strata::s3
