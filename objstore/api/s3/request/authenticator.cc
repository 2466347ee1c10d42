// Detects the signing mechanism, and verifies Signature Version 4 in headers and URLs.
#include "objstore/api/s3/request/authenticator.h"

#include <algorithm>

#include "common/auth/access/policy_syntax.h"
#include "common/auth/sigv4/canonical.h"
#include "common/auth/sigv4/version2.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/error_values.h"
#include "common/base/moto_mode.h"
#include "common/gateway/error_variants.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/s3/request/amz_headers.h"
#include "objstore/api/s3/request/authentication_errors.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {

// A request's unverified signature data, from the header or the query.
struct Authenticator::Claim {
  sigv4::Authorization authorization;
  std::string amz_date;
  std::string_view payload_hash;  // as it goes into the canonical request; a view of the request
  std::optional<std::string> security_token;
};

namespace {

// Detects a Version 2 presigned URL, which must not be mistaken for an anonymous request.
bool is_presigned_v2(const Query& query) {
  return query.has("AWSAccessKeyId") || query.has("Signature");
}

struct ScopePart {
  std::string_view name;
  std::string_view variant_if_wrong;
};
constexpr ScopePart kScopeRegion{"region", gateway::variant::kWrongRegion};
constexpr ScopePart kScopeService{"service", gateway::variant::kWrongService};

Error wrong_scope(std::string_view reason, std::string_view where, const ScopePart& part,
                  std::string_view given, std::string_view expected) {
  std::string text(where);
  text.append("; the ").append(part.name).append(" '").append(given).append(
      "' is wrong; expecting '");
  text.append(expected).append("'");
  return Error(Code::kInvalidArgument, reason, std::move(text))
      .with(error_value::kVariant, part.variant_if_wrong);
}

bool has_signed_chunks(const sigv4::Payload& payload) {
  return payload.kind == sigv4::PayloadKind::kStreamingSigned ||
         payload.kind == sigv4::PayloadKind::kStreamingSignedTrailer;
}

// Clients that know no region of their server sign for none, as Libcloud does, or for its host
// name, as git-annex does. MinIO takes both.
bool is_placeholder(std::string_view region) {
  return region.empty() || region.find('.') != std::string_view::npos;
}

}  // namespace

Status Authenticator::header_claim(const ParsedRequest& request, Claim& claim,
                                   std::string_view payload_hash) const {
  const http::Headers& headers = request.head().headers;
  if (headers.count("authorization") != 1) return one_mechanism_only();
  TRY_ASSIGN(claim.authorization, sigv4::parse_authorization(headers.get("authorization")));
  if (const std::string* token = headers.find("x-amz-security-token"))
    claim.security_token = *token;

  const std::string* date = headers.find("x-amz-date");
  if (date != nullptr) {
    claim.amz_date = *date;
  } else {
    const auto parsed = codec::parse_http_date(headers.get("date"));
    if (!parsed) return no_date();
    claim.amz_date = codec::format_iso8601_basic(*parsed);
  }
  const Result<sigv4::Time> signed_at = sigv4::parse_amz_date(
      claim.amz_date, claim.authorization.credential.scope, sigv4::kReasonHeaderMalformed);
  // The date is either malformed or differs from the credential scope's.
  if (!signed_at.ok() && !codec::parse_iso8601_basic(claim.amz_date)) return no_date();
  if (!signed_at.ok()) return signed_at.error();
  if (checks_clocks()) TRY(sigv4::check_clock_skew(*signed_at, io::real_now(clock_)));

  const std::string* hash = headers.find("x-amz-content-sha256");
  if (hash == nullptr && payload_hash.empty()) {
    // Other services' calls may lack this header, so report a wrong service first.
    TRY(check_scope(claim.authorization.credential.scope, code::kAuthorizationHeaderMalformed,
                    "The authorization header is malformed"));
    return invalid_request("Missing required header for this request: x-amz-content-sha256");
  }
  claim.payload_hash = payload_hash.empty() ? std::string_view(*hash) : payload_hash;
  return {};
}

Status Authenticator::presigned_claim(const ParsedRequest& request, Claim& claim) const {
  TRY_ASSIGN(sigv4::Presigned && presigned, sigv4::presigned_of(request.query().all()));
  const sigv4::Time now = io::signer_now(clock_, presigned.signed_at);
  // A URL expires even when clock skew is ignored.
  TRY(sigv4::check_presigned_time(presigned,
                                  checks_clocks() ? now : std::max(now, presigned.signed_at)));
  claim.amz_date = std::move(presigned.amz_date);
  const std::string* token = request.head().headers.find("x-amz-security-token");
  if (token != nullptr) claim.security_token = *token;
  if (!presigned.security_token.empty()) {
    if (token != nullptr && *token != presigned.security_token) return one_mechanism_only();
    claim.security_token = std::move(presigned.security_token);
  }
  claim.authorization = std::move(presigned.authorization);
  claim.payload_hash = sigv4::kUnsignedPayload;
  // The payload hash may be in a header or, like other headers, in the query.
  const std::string* in_header = request.head().headers.find("x-amz-content-sha256");
  const std::string* in_query = request.query().find("X-Amz-Content-Sha256");
  if (in_query == nullptr) in_query = request.query().find("x-amz-content-sha256");
  if (in_header != nullptr && in_query != nullptr && *in_header != *in_query) {
    return invalid_argument("x-amz-content-sha256 differs between the headers and the query.");
  }
  if (in_query != nullptr) claim.payload_hash = *in_query;
  if (in_header != nullptr) claim.payload_hash = *in_header;
  return {};
}

Result<Mechanism> Authenticator::mechanism_of(const ParsedRequest& request) const {
  const std::string* header = request.head().headers.find("authorization");
  // An empty header counts as absent.
  if (header != nullptr && header->empty()) header = nullptr;
  const bool in_query = sigv4::is_presigned(request.head().query);
  const bool in_query_v2 = is_presigned_v2(request.query());
  const int count = (header != nullptr ? 1 : 0) + (in_query ? 1 : 0) + (in_query_v2 ? 1 : 0);
  if (count == 0) return Mechanism::kAnonymous;
  if (count > 1) return one_mechanism_only();
  if (in_query) return Mechanism::kQuery;
  const bool in_header_v2 = header != nullptr && sigv4::is_v2_authorization(*header);
  if (header != nullptr && !in_header_v2) return Mechanism::kHeader;
  if (!accepts_version2(in_header_v2)) return version2_not_supported();
  return in_header_v2 ? Mechanism::kHeaderV2 : Mechanism::kQueryV2;
}

Status Authenticator::check_scope(const sigv4::Scope& scope, std::string_view reason,
                                  std::string_view where) const {
  // The SDKs' name for the global endpoint is no region. LocalStack accepts it, like any secret.
  const bool no_region =
      options_.strict &&
      (is_placeholder(scope.region) || (options_.open_key.empty() && scope.region == "aws-global"));
  if ((!options_.any_region || no_region) && scope.region != options_.region) {
    return wrong_scope(reason, where, kScopeRegion, scope.region, options_.region);
  }
  if (scope.service != "s3") return wrong_scope(reason, where, kScopeService, scope.service, "s3");
  return {};
}

bool Authenticator::is_open(std::string_view access_key) const {
  if (options_.open_key.empty()) return false;
  if (access_key == options_.open_key) return true;
  const std::shared_ptr<const access::Credential> found = credentials_.find(access_key);
  if (found == nullptr) return true;
  // To moto, the other built-in keys are keys like any.
  return moto_mode::is_lenient() && found->session_token.empty() &&
         found->caller.principal->arn ==
             credentials_.find(options_.open_key)->caller.principal->arn;
}

void Authenticator::treat_as_owners(VerifiedRequest& request) const {
  CHECK(!options_.open_key.empty());
  request.caller_ = credentials_.find(options_.open_key)->caller;
}

Result<std::shared_ptr<const access::Credential>> Authenticator::known(
    std::string_view access_key, const std::string* token) const {
  if (is_open(access_key)) {
    const bool own_account =
        options_.root_of && access_key != options_.open_key && access::is_account_id(access_key);
    // moto reads no account from a key.
    if (!own_account || moto_mode::is_lenient()) return credentials_.find(options_.open_key);
    auto root = std::make_shared<access::Credential>();
    root->caller = options_.root_of(std::string(access_key));
    return std::shared_ptr<const access::Credential>(std::move(root));
  }
  std::shared_ptr<const access::Credential> found = credentials_.find(access_key);
  const bool temporary = found != nullptr && !found->session_token.empty();
  // A temporary key without its session token is treated as unknown.
  if (found == nullptr || (temporary && token == nullptr)) {
    return Error(Code::kPermissionDenied, code::kInvalidAccessKeyId,
                 "The AWS Access Key Id you provided does not exist in our records.");
  }
  if (token == nullptr) return found;
  if (!temporary || !sigv4::signatures_equal(*token, found->session_token)) {
    return Error(Code::kInvalidArgument, code::kInvalidToken,
                 "The provided token is malformed or otherwise invalid.");
  }
  if (clock_.wall_now().time_since_epoch().count() >= found->expires_ms) {
    return Error(Code::kInvalidArgument, code::kExpiredToken, "The provided token has expired.");
  }
  return found;
}

bool Authenticator::is_unknown_header(std::string_view name) {
  return find_amz_header(name) == nullptr;
}

Status Authenticator::check_signature(const ParsedRequest& request, const Claim& claim,
                                      const sigv4::PreparedKey& key,
                                      sigv4::IsIgnored ignored) const {
  if (is_open(claim.authorization.credential.access_key)) return request.check_unambiguous();
  const http::RequestHead& head = request.head();
  TRY(sigv4::check_headers_signed(head.headers.all(), claim.authorization.signed_headers, ignored));
  // A header that was signed may be in the query instead, which is signed with it.
  sigv4::RequestView view{head.method, head.path, head.query, request.headers().all()};
  const sigv4::Authorization& auth = claim.authorization;
  const Result<std::string> canonical =
      sigv4::canonical_request(view, auth.signed_headers, claim.payload_hash);
  if (!canonical.ok()) {
    const bool missing = canonical.error().reason == sigv4::kReasonSignedHeaderMissing;
    return missing ? signature_does_not_match() : canonical.error();
  }
  if (!key.has_signed(claim.amz_date, auth.credential.scope, *canonical, auth.signature)) {
    // AWS refuses minio-go's order of values, but has no listening to be strict about.
    view.values_as_sent = !options_.strict || request.query().has("events");
    TRY_ASSIGN(const std::string unsorted,
               sigv4::canonical_request(view, auth.signed_headers, claim.payload_hash));
    if (!key.has_signed(claim.amz_date, auth.credential.scope, unsorted, auth.signature)) {
      return signature_does_not_match();
    }
  }
  return request.check_unambiguous();
}

Result<Authenticator::SignedText> Authenticator::signed_text_v4(const ParsedRequest& request,
                                                                Mechanism mechanism) const {
  Claim claim;
  TRY(mechanism == Mechanism::kHeader ? header_claim(request, claim)
                                      : presigned_claim(request, claim));
  const sigv4::Authorization& auth = claim.authorization;
  const http::RequestHead& head = request.head();
  http::Headers headers = request.headers();
  for (const std::string& name : auth.signed_headers) {
    if (headers.find(name) == nullptr) headers.add(name, "");
  }
  const sigv4::RequestView view{head.method, head.path, head.query, headers.all()};
  TRY_ASSIGN(const std::string canonical,
             sigv4::canonical_request(view, auth.signed_headers, claim.payload_hash));
  return SignedText{auth.credential.access_key, auth.signature,
                    sigv4::string_to_sign(claim.amz_date, auth.credential.scope, canonical),
                    canonical};
}

Result<VerifiedRequest> Authenticator::verify_anonymous(ParsedRequest request) const {
  VerifiedRequest verified(std::move(request));
  verified.caller_ = access::Caller::anonymous();
  const std::string* hash = verified.head().headers.find("x-amz-content-sha256");
  if (hash != nullptr) {
    TRY_ASSIGN(verified.payload_, sigv4::parse_content_sha256(*hash));
  }
  // Chunk signatures continue the request's; without one they could not be checked.
  if (has_signed_chunks(verified.payload_)) return no_signature_to_continue();
  return verified;
}

Result<VerifiedRequest> Authenticator::verify(ParsedRequest request) {
  TRY_ASSIGN(const Mechanism mechanism, mechanism_of(request));
  switch (mechanism) {
    case Mechanism::kAnonymous:
      return verify_anonymous(std::move(request));
    case Mechanism::kHeaderV2:
    case Mechanism::kQueryV2:
      return verify_v2(std::move(request), mechanism);
    default:
      return verify_v4(std::move(request), mechanism);
  }
}

Result<VerifiedRequest> Authenticator::verify_v4(ParsedRequest&& request, Mechanism mechanism) {
  const bool in_header = mechanism == Mechanism::kHeader;
  Claim claim;
  TRY(in_header ? header_claim(request, claim) : presigned_claim(request, claim));
  const sigv4::Credential& credential = claim.authorization.credential;
  TRY(check_scope(credential.scope,
                  in_header ? code::kAuthorizationHeaderMalformed : code::kAuthorizationQueryError,
                  in_header ? "The authorization header is malformed"
                            : "Error parsing the X-Amz-Credential parameter"));
  TRY_ASSIGN(const std::shared_ptr<const access::Credential> owner,
             known(credential.access_key, claim.security_token ? &*claim.security_token : nullptr));
  const sigv4::PreparedKey key = keys_.get(credential.access_key, owner->secret, credential.scope);
  // The payload's hash is in the canonical request whether or not a URL names its header.
  sigv4::IsIgnored unsigned_in_url = [](std::string_view name) {
    if (name == "x-amz-account-id") return false;  // it makes a key's path a call of S3 Control
    return name == "x-amz-content-sha256" || is_unknown_header(name);
  };
  if (options_.strict) {
    unsigned_in_url = [](std::string_view name) { return name == "x-amz-content-sha256"; };
  }
  TRY(check_signature(request, claim, key, in_header ? is_unknown_header : unsigned_in_url));
  TRY_ASSIGN(sigv4::Payload payload, sigv4::parse_content_sha256(claim.payload_hash));

  VerifiedRequest verified(std::move(request));
  verified.mechanism_ = mechanism;
  verified.caller_ = owner->caller;
  verified.payload_ = std::move(payload);
  verified.signed_region_ =
      is_placeholder(credential.scope.region) ? options_.region : credential.scope.region;
  if (has_signed_chunks(verified.payload_) && !is_open(credential.access_key)) {
    verified.chunk_seed_ = ChunkSeed{key.key, std::move(claim.amz_date), credential.scope,
                                     std::move(claim.authorization.signature)};
  }
  return verified;
}

Result<access::Caller> Authenticator::verify_query_call(const ParsedRequest& request,
                                                        std::string_view body_sha256) {
  TRY_ASSIGN(const Mechanism mechanism, mechanism_of(request));
  if (mechanism == Mechanism::kAnonymous) return access::Caller::anonymous();
  const bool in_url = mechanism == Mechanism::kQuery;
  if (mechanism != Mechanism::kHeader && !in_url) return one_mechanism_only();
  Claim claim;
  TRY(in_url ? presigned_claim(request, claim) : header_claim(request, claim, body_sha256));
  // Presigned IAM and STS URLs sign the body's hash, even if the body is empty.
  if (in_url) claim.payload_hash = body_sha256;
  const sigv4::Credential& credential = claim.authorization.credential;
  const sigv4::Scope& scope = credential.scope;
  // IAM has one global endpoint, so clients everywhere sign for this region.
  constexpr std::string_view kGlobalRegion = "us-east-1";
  constexpr std::string_view kWhere = "Credential should be scoped to a valid region and service";
  if (scope.service == "s3") {
    return wrong_scope(code::kSignatureDoesNotMatch, kWhere, kScopeService, scope.service, "iam");
  }
  if (scope.service != "iam" && scope.service != "sts") {
    return Error(Code::kInvalidArgument, kNoSuchService,
                 "This server has no service " + scope.service + " at this place.");
  }
  if (!options_.any_region && scope.region != options_.region && scope.region != kGlobalRegion) {
    return wrong_scope(code::kSignatureDoesNotMatch, kWhere, kScopeRegion, scope.region,
                       options_.region);
  }
  TRY_ASSIGN(const std::shared_ptr<const access::Credential> owner,
             known(credential.access_key, claim.security_token ? &*claim.security_token : nullptr));
  const sigv4::PreparedKey key = keys_.get(credential.access_key, owner->secret, scope);
  TRY(check_signature(request, claim, key));
  return owner->caller;
}

Result<gateway::Sender> Authenticator::verify_service_call(const http::RequestHead& head,
                                                           std::string_view service,
                                                           std::string_view body,
                                                           bool may_be_unsigned) {
  TRY_ASSIGN(const ParsedRequest request, ParsedRequest::parse(head, {}));
  TRY_ASSIGN(const Mechanism mechanism, mechanism_of(request));
  const bool in_url = mechanism == Mechanism::kQuery;
  if (mechanism != Mechanism::kHeader && !in_url) return one_mechanism_only();
  const std::string* const stated = request.head().headers.find("x-amz-content-sha256");
  const bool without = stated != nullptr && *stated == sigv4::kUnsignedPayload;
  if (without && !may_be_unsigned) {
    return invalid_request("The body of this call has to be signed.");
  }
  const std::string hash = without ? *stated : codec::to_hex(digest::sha256(as_bytes(body)));
  if (stated != nullptr && *stated != hash) {
    return Error(Code::kInvalidArgument, code::kContentSha256Mismatch,
                 "The provided 'x-amz-content-sha256' header does not match what was computed.");
  }
  Claim claim;
  TRY(in_url ? presigned_claim(request, claim) : header_claim(request, claim, hash));
  claim.payload_hash = hash;  // unlike S3's, these URLs sign the body
  const sigv4::Credential& credential = claim.authorization.credential;
  const sigv4::Scope& scope = credential.scope;
  constexpr std::string_view kWhere = "Credential should be scoped to a valid region and service";
  if (scope.service != service) {
    return wrong_scope(code::kSignatureDoesNotMatch, kWhere, kScopeService, scope.service, service);
  }
  // MinIO's admin calls name no region.
  if (!options_.any_region && !scope.region.empty() && scope.region != options_.region) {
    return wrong_scope(code::kSignatureDoesNotMatch, kWhere, kScopeRegion, scope.region,
                       options_.region);
  }
  TRY_ASSIGN(const std::shared_ptr<const access::Credential> owner,
             known(credential.access_key, claim.security_token ? &*claim.security_token : nullptr));
  const sigv4::PreparedKey key = keys_.get(credential.access_key, owner->secret, scope);
  TRY(check_signature(request, claim, key,
                      [](std::string_view name) { return name == "x-amz-user-agent"; }));
  return gateway::Sender{owner->caller, scope.region};
}

}  // namespace strata::s3
