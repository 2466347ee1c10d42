// Builds the string to sign for V4 and V2 signed URLs and forms.
#include "objstore/api/gcs/request/signed_url.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/auth/sigv4/authorization.h"
#include "common/auth/sigv4/canonical.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/parameters.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/request/signature.h"

namespace strata::gcs {

namespace {

constexpr std::string_view kRsaAlgorithm = "GOOG4-RSA-SHA256";

// The query parameters that a Version 2 signature does not cover.
constexpr std::string_view kUnsigned[] = {"GoogleAccessId",
                                          "Expires",
                                          "Signature",
                                          "generation",
                                          "userProject",
                                          "response-content-type",
                                          "response-content-disposition"};

Error expired() {
  return {Code::kInvalidArgument, code::kInvalid, "The signed URL has expired."};
}

std::vector<std::string> split_names(std::string_view list) {
  std::vector<std::string> names;
  while (!list.empty() && names.size() <= sigv4::kSignedHeadersMax) {
    names.push_back(ascii_lower(take_until(list, ';')));
  }
  return names;
}

Result<UrlClaim> claim_of_version_4(const http::RequestHead& head, const gateway::Parameters& query,
                                    const io::Clock& clock) {
  const std::string_view credential = query.get("X-Goog-Credential");
  const std::string_view date = query.get("X-Goog-Date");
  const auto signed_at = codec::parse_iso8601_basic(date);
  const std::optional<uint64_t> expiry = gateway::parse_long(query.get("X-Goog-Expires"));
  const auto longest = static_cast<uint64_t>(sigv4::kPresignedValidityMax.count());
  const size_t slash = credential.find('/');
  if (!signed_at || !expiry || *expiry > longest || slash == std::string_view::npos) {
    return invalid("X-Goog-Credential, X-Goog-Date or X-Goog-Expires is missing or wrong.");
  }
  const io::WallTime now = io::signer_now(clock, signed_at);
  if (now > *signed_at + std::chrono::seconds(static_cast<int64_t>(*expiry))) return expired();
  std::optional<std::string> signature = codec::from_hex(query.get("X-Goog-Signature"));
  const std::string_view scope = credential.substr(slash + 1);
  const std::vector<std::string> names = split_names(query.get("X-Goog-SignedHeaders"));
  if (!signature || !scope.starts_with(date.substr(0, 8)) ||
      !scope.ends_with("/storage/goog4_request") || names.empty()) {
    return invalid("The signature of the URL is malformed.");
  }
  TRY(check_signed_headers(head.headers, names));
  const std::string without = query_without_signature(head.query);
  const sigv4::RequestView view{head.method, head.path, without, head.headers.all()};
  const std::string_view stated = head.headers.get("x-goog-content-sha256");
  TRY_ASSIGN(
      const std::string canonical,
      sigv4::canonical_request(view, names, stated.empty() ? sigv4::kUnsignedPayload : stated));
  UrlClaim claim;
  claim.signed_at = signed_at;
  claim.signer = credential.substr(0, slash);
  claim.text = std::string(kRsaAlgorithm) + "\n" + std::string(date) + "\n" + std::string(scope) +
               "\n" + codec::to_hex(digest::sha256(as_bytes(canonical)));
  claim.signature = *std::move(signature);
  return claim;
}

// The canonical resource: the path and the signed query parameters, sorted.
std::string signed_resource(const http::RequestHead& head, const gateway::Parameters& query) {
  std::map<std::string, std::string> more;
  for (const auto& [name, value] : query.all()) {
    if (!is_one_of(name, kUnsigned)) more.emplace(ascii_lower(name), value);
  }
  std::string resource = head.path;
  char between = '?';
  for (const auto& [name, value] : more) {
    resource += std::exchange(between, '&');
    codec::append_uri_encoded(resource, name, true);
    resource += '=';
    codec::append_uri_encoded(resource, value, true);
  }
  return resource;
}

Result<UrlClaim> claim_of_version_2(const http::RequestHead& head, const gateway::Parameters& query,
                                    const io::Clock& clock) {
  const std::string expires(query.get("Expires"));
  const std::optional<uint64_t> expiry = gateway::parse_long(expires);
  constexpr uint64_t kSecondsMax = 253'402'300'799;  // the year 9999
  if (!expiry || *expiry > kSecondsMax) return invalid("Expires is no time.");
  const io::WallTime now = io::signer_now(clock, {}, query.get("Signature"));
  if (now > io::WallTime(std::chrono::seconds(static_cast<int64_t>(*expiry)))) return expired();
  std::optional<std::string> signature = codec::from_base64(query.get("Signature"));
  if (!signature) return invalid("The signature of the URL is malformed.");
  if (head.headers.find("x-http-method-override") != nullptr) {
    return invalid("A URL of this scheme cannot sign the header x-http-method-override.");
  }
  UrlClaim claim;
  claim.version_2 = true;
  claim.signer = query.get("GoogleAccessId");
  claim.text = head.method + "\n" + std::string(head.headers.get("content-md5")) + "\n" +
               std::string(head.headers.get("content-type")) + "\n" + expires + "\n" +
               extension_headers(head.headers) + signed_resource(head, query);
  claim.signature = *std::move(signature);
  return claim;
}

}  // namespace

std::string extension_headers(const http::Headers& headers) {
  std::map<std::string, std::string> joined;
  for (const auto& [name, value] : headers.all()) {
    const bool secret = name == "x-goog-encryption-key" || name == "x-goog-encryption-key-sha256";
    if (!name.starts_with("x-goog-") || secret) continue;
    std::string& text = joined[name];
    if (!text.empty()) text += ',';
    text += value;
  }
  std::string out;
  for (const auto& [name, value] : joined) out.append(name).append(":").append(value).append("\n");
  return out;
}

bool is_signed_url(std::string_view raw_query) noexcept {
  return raw_query.find(kRsaAlgorithm) != std::string_view::npos ||
         raw_query.find("GoogleAccessId=") != std::string_view::npos;
}

Result<UrlClaim> parse_signed_url(const http::RequestHead& head, const io::Clock& clock) {
  TRY_ASSIGN(const gateway::Parameters query, gateway::Parameters::parse(head.query));
  if (query.has("GoogleAccessId")) return claim_of_version_2(head, query, clock);
  return claim_of_version_4(head, query, clock);
}

Result<UrlClaim> parse_signed_form(const form_upload::FormFields& form_fields) {
  UrlClaim claim;
  claim.text = form_fields.get("policy");
  claim.version_2 = form_fields.find("googleaccessid") != nullptr;
  std::optional<std::string> signature;
  if (claim.version_2) {
    claim.signer = form_fields.get("googleaccessid");
    signature = codec::from_base64(form_fields.get("signature"));
  } else if (form_fields.get("x-goog-algorithm") == kRsaAlgorithm) {
    const std::string_view credential = form_fields.get("x-goog-credential");
    claim.signer = credential.substr(0, credential.find('/'));
    signature = codec::from_hex(form_fields.get("x-goog-signature"));
  }
  if (claim.signer.empty() || !signature || signature->empty()) {
    return invalid("The form has a policy, but no signature that could be checked.");
  }
  claim.signature = *std::move(signature);
  return claim;
}

}  // namespace strata::gcs
