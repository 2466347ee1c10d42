// Parses and verifies GOOG4 and AWS4 HMAC signatures, using common/auth/sigv4.
#include "objstore/api/gcs/request/signature.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/auth/sigv4/canonical.h"
#include "common/auth/sigv4/signing_key.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/api.h"
#include "common/gateway/error_variants.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

constexpr std::array<SignatureScheme, 2> kSchemes = {{
    {"GOOG4-HMAC-SHA256", "GOOG4", "goog4_request", "x-goog-", "X-Goog-"},
    {"AWS4-HMAC-SHA256", "AWS4", "aws4_request", "x-amz-", "X-Amz-"},
}};
constexpr const SignatureScheme& kAmazon = kSchemes[1];

Error bad_signature() {
  return Error(
             Code::kPermissionDenied, code::kForbidden,
             "The request signature we calculated does not match the signature you provided. Check "
             "your Google secret key and signing method.")
      .with(error_value::kVariant, gateway::variant::kWrongSignature);
}

// Clients name this service in several ways, so only the names of the server's other AWS APIs fail.
Status check_service(std::string_view service) {
  for (const gateway::Api* const api : gateway::kCloudApis) {
    if (!api->is_aws || api->has_buckets || api->name != service) continue;
    return Error(Code::kPermissionDenied, code::kForbidden,
                 "The request was signed for another service: " + std::string(service) + ".");
  }
  return {};
}

std::string replace_all(std::string text, std::string_view from, std::string_view to) {
  for (size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size()) {
    text.replace(at, from.size(), to);
  }
  return text;
}

// The parameters by which a URL is signed, under the names that common/auth/sigv4 reads.
std::string amazon_query(std::string_view raw_query, const SignatureScheme& scheme) {
  std::string out = replace_all(std::string(raw_query), scheme.query_prefix, kAmazon.query_prefix);
  out = replace_all(std::move(out), scheme.algorithm, kAmazon.algorithm);
  return replace_all(std::move(out), scheme.request_type, kAmazon.request_type);
}

// The query without the signature itself.
std::string signed_query(std::string_view raw_query, const SignatureScheme& scheme) {
  const std::string name = std::string(scheme.query_prefix) + "Signature=";
  std::string out;
  while (!raw_query.empty()) {
    const std::string_view piece = take_until(raw_query, '&');
    if (piece.empty() || ascii_iequals(piece.substr(0, name.size()), name)) continue;
    if (!out.empty()) out += '&';
    out += piece;
  }
  return out;
}

Result<SignatureClaim> claim_in_url(const http::RequestHead& head, const SignatureScheme& scheme,
                                    const io::Clock& clock) {
  TRY_ASSIGN(sigv4::Presigned presigned, sigv4::parse_presigned(amazon_query(head.query, scheme)));
  TRY(sigv4::check_presigned_time(presigned, io::signer_now(clock, presigned.signed_at)));
  SignatureClaim claim{&scheme, std::move(presigned.authorization), std::move(presigned.amz_date),
                       std::string(sigv4::kUnsignedPayload), true};
  const std::string* hash = head.headers.find(std::string(scheme.header_prefix) + "content-sha256");
  if (hash != nullptr) claim.payload_hash = *hash;
  return claim;
}

Result<SignatureClaim> claim_in_header(const http::RequestHead& head, const SignatureScheme& scheme,
                                       const io::Clock& clock) {
  std::string value(head.headers.get("authorization"));
  value = replace_all(std::move(value), scheme.algorithm, kAmazon.algorithm);
  value = replace_all(std::move(value), scheme.request_type, kAmazon.request_type);
  SignatureClaim claim;
  claim.scheme = &scheme;
  TRY_ASSIGN(claim.authorization, sigv4::parse_authorization(value));
  const std::string prefix(scheme.header_prefix);
  claim.date = head.headers.get(prefix + "date");
  if (claim.date.empty()) {
    const auto date = codec::parse_http_date(head.headers.get("date"));
    if (date) claim.date = codec::format_iso8601_basic(*date);
  }
  TRY_ASSIGN(const sigv4::Time signed_at,
             sigv4::parse_amz_date(claim.date, claim.authorization.credential.scope,
                                   sigv4::kReasonHeaderMalformed));
  TRY(sigv4::check_clock_skew(signed_at, io::real_now(clock)));
  const std::string* hash = head.headers.find(prefix + "content-sha256");
  if (hash == nullptr) return invalid("The header " + prefix + "content-sha256 is missing.");
  claim.payload_hash = *hash;
  return claim;
}

// Like sigv4::derive_signing_key, but with the scheme's own constants.
sigv4::SigningKey signing_key(const SignatureScheme& scheme, std::string_view secret,
                              const sigv4::Scope& scope) {
  std::string key = std::string(scheme.secret_prefix) + std::string(secret);
  for (const std::string_view step : {std::string_view(scope.date), std::string_view(scope.region),
                                      std::string_view(scope.service), scheme.request_type}) {
    key = digest::hmac_sha256(as_bytes(key), as_bytes(step));
  }
  sigv4::SigningKey out{};
  std::copy_n(as_bytes(key).begin(), out.size(), out.begin());
  return out;
}

// Fails for a header that begins with one of `prefixes` and is not signed.
Status check_covered(const http::Headers& headers, const std::vector<std::string>& signed_names,
                     std::initializer_list<std::string_view> prefixes) {
  for (const auto& [name, value] : headers.all()) {
    for (const std::string_view prefix : prefixes) {
      if (name.starts_with(prefix) && !is_one_of(name, signed_names)) {
        return not_signed("The header " + name);
      }
    }
  }
  return {};
}

}  // namespace

Result<std::optional<SignatureClaim>> find_signature(const http::RequestHead& head,
                                                     const io::Clock& clock) {
  for (const SignatureScheme& scheme : kSchemes) {
    const std::string signature = std::string(scheme.query_prefix) + "Signature=";
    const bool hmac = head.query.find(scheme.algorithm) != std::string::npos;
    if (hmac && head.query.find(signature) != std::string::npos) {
      TRY_ASSIGN(SignatureClaim claim, claim_in_url(head, scheme, clock));
      return std::optional<SignatureClaim>(std::move(claim));
    }
    if (head.headers.get("authorization").starts_with(scheme.algorithm)) {
      TRY_ASSIGN(SignatureClaim claim, claim_in_header(head, scheme, clock));
      return std::optional<SignatureClaim>(std::move(claim));
    }
  }
  return std::optional<SignatureClaim>();
}

Error not_signed(const std::string& what) {
  return {Code::kPermissionDenied, code::kForbidden, what + " is not covered by the signature."};
}

Status check_signed_headers(const http::Headers& headers,
                            const std::vector<std::string>& signed_names) {
  return check_covered(headers, signed_names,
                       {"x-goog-acl", "x-goog-bucket-", "x-goog-copy-source", "x-goog-custom-time",
                        "x-goog-encryption-kms-", "x-goog-meta", "x-goog-object-lock-",
                        "x-goog-storage-class", "x-http-method-override"});
}

Status check_signed_twins(const http::Headers& headers,
                          const std::vector<std::string>& signed_names) {
  return check_covered(headers, signed_names,
                       {"x-amz-acl", "x-amz-copy-source", "x-amz-meta", "x-amz-storage-class"});
}

Status check_signature(const http::RequestHead& head, const SignatureClaim& claim,
                       std::string_view secret) {
  const SignatureScheme& scheme = *claim.scheme;
  const sigv4::Scope& scope = claim.authorization.credential.scope;
  TRY(check_service(scope.service));
  const std::vector<std::string>& signed_names = claim.authorization.signed_headers;
  TRY(check_signed_headers(head.headers, signed_names));
  // With a URL, an unsigned x-amz- header is not taken for its x-goog- twin.
  if (!claim.in_url) TRY(check_signed_twins(head.headers, signed_names));
  const std::string query = claim.in_url ? signed_query(head.query, scheme) : head.query;
  const sigv4::RequestView view{head.method, head.path, query, head.headers.all()};
  TRY_ASSIGN(
      const std::string canonical,
      sigv4::canonical_request(view, claim.authorization.signed_headers, claim.payload_hash));
  std::string text(scheme.algorithm);
  text += "\n" + claim.date + "\n" + scope.date + "/" + scope.region + "/" + scope.service + "/";
  text += scheme.request_type;
  text += "\n" + codec::to_hex(digest::sha256(as_bytes(canonical)));
  const std::string expected = sigv4::sign(signing_key(scheme, secret, scope), text);
  if (!sigv4::signatures_equal(expected, claim.authorization.signature)) return bad_signature();
  return {};
}

Result<std::optional<FormClaim>> find_signature(const form_upload::FormFields& form_fields) {
  for (const SignatureScheme& scheme : kSchemes) {
    const std::string prefix(scheme.header_prefix);
    if (form_fields.get(prefix + "algorithm") != scheme.algorithm) continue;
    const std::string credential = replace_all(std::string(form_fields.get(prefix + "credential")),
                                               scheme.request_type, kAmazon.request_type);
    FormClaim claim{&scheme, {}, std::string(form_fields.get(prefix + "signature"))};
    TRY_ASSIGN(claim.credential, sigv4::parse_credential(credential, code::kInvalid));
    TRY(sigv4::parse_amz_date(form_fields.get(prefix + "date"), claim.credential.scope,
                              code::kInvalid));
    return std::optional<FormClaim>(std::move(claim));
  }
  return std::optional<FormClaim>();
}

Status check_signature(std::string_view policy, const FormClaim& claim, std::string_view secret) {
  const sigv4::SigningKey key = signing_key(*claim.scheme, secret, claim.credential.scope);
  if (!sigv4::signatures_equal(sigv4::sign(key, policy), claim.signature)) return bad_signature();
  return {};
}

std::string query_without_signature(std::string_view raw_query) {
  return signed_query(raw_query, kSchemes[0]);
}

}  // namespace strata::gcs
