// Signature Version 2, in the Authorization header and in URLs.
#include <vector>

#include "common/auth/sigv4/version2.h"
#include "common/base/codec/http_date.h"
#include "common/base/moto_mode.h"
#include "common/base/parse.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/s3/request/authentication_errors.h"
#include "objstore/api/s3/request/authenticator.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/selectors.h"

namespace strata::s3 {

namespace {

struct V2Claim {
  sigv4::V2Authorization authorization;
  std::string date;  // as it is signed
};

Error bad_query(std::string message) {
  return {Code::kPermissionDenied, sigv4::kReasonV2QueryMalformed, std::move(message)};
}

std::optional<sigv4::Time> any_date(std::string_view text) {
  const auto date = codec::parse_http_date(text);
  return date ? date : codec::parse_iso8601_basic(text);
}

Result<V2Claim> v2_header_claim(const http::Headers& headers, sigv4::Time now, bool check_clock) {
  if (headers.count("authorization") != 1) return one_mechanism_only();
  V2Claim claim;
  TRY_ASSIGN(claim.authorization, sigv4::parse_v2_authorization(headers.get("authorization")));
  // x-amz-date overrides Date, both as the request time and in the string to sign.
  const std::string* amz_date = headers.find("x-amz-date");
  if (amz_date == nullptr) claim.date = headers.get("date");
  const auto signed_at = any_date(amz_date != nullptr ? *amz_date : claim.date);
  if (!signed_at) return no_date();
  if (check_clock) TRY(sigv4::check_clock_skew(*signed_at, now));
  return claim;
}

Result<V2Claim> v2_query_claim(const Query& query, sigv4::Time now) {
  const std::string* access_key = query.find("AWSAccessKeyId");
  const std::string* signature = query.find("Signature");
  const std::string* expires = query.find("Expires");
  if (access_key == nullptr || signature == nullptr || expires == nullptr) {
    return bad_query(
        "Query-string authentication requires the Signature, Expires and AWSAccessKeyId "
        "parameters");
  }
  const auto seconds = parse_u64(*expires);
  // Reject expiry times too large to be a date.
  constexpr uint64_t kSecondsMax = 253'402'300'799;  // the year 9999
  if (!seconds || *seconds > kSecondsMax) {
    return bad_query("Invalid date (should be seconds since epoch): " + *expires);
  }
  if (now > sigv4::Time(std::chrono::seconds(*seconds))) {
    TRY(moto_mode::waive(
        Error(Code::kPermissionDenied, sigv4::kReasonExpired, "Request has expired"),
        "an expired presigned URL"));
  }
  return V2Claim{{*access_key, *signature}, *expires};
}

// The request's headers, plus those sent as query parameters.
std::vector<std::pair<std::string, std::string>> headers_of(const ParsedRequest& request) {
  static constexpr std::string_view kAmzPrefix = "x-amz-";
  std::vector<std::pair<std::string, std::string>> headers = request.head().headers.all();
  for (const auto& [given, value] : request.query().all()) {
    if (!ascii_iequals(std::string_view(given).substr(0, kAmzPrefix.size()), kAmzPrefix)) continue;
    std::string name = ascii_lower(given);
    const std::string* const there = request.head().headers.find(name);
    if (there != nullptr && *there == value) continue;  // sent twice, signed once
    headers.emplace_back(std::move(name), value);
  }
  return headers;
}

// A subresource that the signature does not cover could be added by anyone who has the URL.
Status check_subresources(const Query& query) {
  for (const auto& [given, value] : query.all()) {
    if (!is_selector(given) || given == "list-type") continue;
    if (sigv4::is_v2_signed_parameter(given)) continue;
    return Error(Code::kPermissionDenied, code::kAccessDenied,
                 "Signature Version 2 does not cover the subresource " + given +
                     ". Please use AWS4-HMAC-SHA256.");
  }
  return {};
}

// The strings that different clients would sign for this request, S3's standard one first.
std::vector<std::string> strings_to_sign(const ParsedRequest& request, const V2Claim& claim,
                                         bool in_query) {
  const http::RequestHead& head = request.head();
  const auto header_or_query = [&](std::string_view name) {
    const std::string* value = head.headers.find(name);
    if (value != nullptr) return std::string_view(*value);
    return in_query ? request.query().get(name) : std::string_view();
  };
  const auto headers = headers_of(request);
  std::vector<sigv4::V2Parameter> query;
  query.reserve(request.query().all().size());
  for (const auto& [name, value] : request.query().all()) {
    query.push_back({name, value, request.query().has_value(query.size())});
  }
  sigv4::V2Request canonical;
  canonical.method = head.method;
  canonical.content_md5 = header_or_query("content-md5");
  canonical.content_type = header_or_query("content-type");
  canonical.date = claim.date;
  canonical.headers = headers;
  if (request.virtual_host()) canonical.bucket = request.bucket();
  canonical.query = query;
  std::vector<std::string> paths = {head.path};
  // For a bucket, clients may sign "/bucket/" but send "/bucket".
  const bool bare_bucket = request.level() == Level::kBucket && !head.path.ends_with('/');
  if (bare_bucket) paths.push_back(head.path + "/");
  std::vector<std::string> texts;
  for (const std::string& path : paths) {
    canonical.path = path;
    for (const bool empty_as_bare : {false, true}) {
      texts.push_back(sigv4::v2_string_to_sign(canonical, empty_as_bare));
    }
  }
  return texts;
}

bool signature_holds(const ParsedRequest& request, const V2Claim& claim, bool in_query,
                     std::string_view secret) {
  bool holds = false;
  for (const std::string& text : strings_to_sign(request, claim, in_query)) {
    holds |= sigv4::signatures_equal(sigv4::v2_sign(secret, text), claim.authorization.signature);
  }
  return holds;
}

Result<V2Claim> v2_claim(const io::Clock& clock, const ParsedRequest& request, bool in_query,
                         bool check_clock) {
  if (!in_query) return v2_header_claim(request.head().headers, io::real_now(clock), check_clock);
  const Query& query = request.query();
  return v2_query_claim(query, io::signer_now(clock, {}, query.get("Signature")));
}

}  // namespace

Result<Authenticator::SignedText> Authenticator::signed_text_v2(const ParsedRequest& request,
                                                                Mechanism mechanism) const {
  const bool in_query = mechanism == Mechanism::kQueryV2;
  TRY_ASSIGN(const V2Claim claim, v2_claim(clock_, request, in_query, false));
  return SignedText{claim.authorization.access_key,
                    claim.authorization.signature,
                    strings_to_sign(request, claim, in_query).front(),
                    {}};
}

Result<VerifiedRequest> Authenticator::verify_v2(ParsedRequest request, Mechanism mechanism) const {
  const bool in_query = mechanism == Mechanism::kQueryV2;
  TRY_ASSIGN(const V2Claim claim, v2_claim(clock_, request, in_query, checks_clocks()));
  TRY(check_subresources(request.query()));
  const std::string* token = request.head().headers.find("x-amz-security-token");
  if (token == nullptr) token = request.query().find("x-amz-security-token");
  TRY_ASSIGN(const std::shared_ptr<const access::Credential> owner,
             known(claim.authorization.access_key, token));
  if (!is_open(claim.authorization.access_key) &&
      !signature_holds(request, claim, in_query, owner->secret)) {
    return signature_does_not_match();
  }
  VerifiedRequest verified(std::move(request));
  verified.mechanism_ = mechanism;
  verified.caller_ = owner->caller;
  const std::string* hash = verified.head().headers.find("x-amz-content-sha256");
  if (hash != nullptr) {
    TRY_ASSIGN(verified.payload_, sigv4::parse_content_sha256(*hash));
  }
  if (verified.payload_.kind == sigv4::PayloadKind::kStreamingSigned ||
      verified.payload_.kind == sigv4::PayloadKind::kStreamingSignedTrailer) {
    return no_signature_to_continue();
  }
  return verified;
}

}  // namespace strata::s3
