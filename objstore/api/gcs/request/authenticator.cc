// Identifies callers by HMAC signature, signed URL, token or local connection.
#include "objstore/api/gcs/request/authenticator.h"

#include <algorithm>

#include "common/auth/access/global_context.h"
#include "common/auth/sigv4/authorization.h"
#include "common/auth/sigv4/signing_key.h"
#include "common/auth/sigv4/version2.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/gateway/error_variants.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/request/signature.h"
#include "objstore/api/gcs/request/version2_header.h"
#include "objstore/api/shared/web_token.h"

namespace strata::gcs {

namespace {

Error unknown_key() {
  return Error(Code::kPermissionDenied, code::kForbidden,
               "The access ID you provided does not exist in our records.")
      .with(error_value::kVariant, gateway::variant::kUnknownAccessKey);
}

Error wrong_signature() {
  return Error(Code::kPermissionDenied, code::kForbidden,
               "The request signature we calculated does not match the signature you "
               "provided. Check your key and signing method.")
      .with(error_value::kVariant, gateway::variant::kWrongSignature);
}

Error unverifiable_credentials(const std::string& hint = {}) {
  return Error(Code::kUnauthenticated, code::kAuthError,
               "Invalid Credentials: this server cannot check the token. Sign with an access key "
               "(HMAC), or see the page on Google Cloud Storage for local clients." +
                   (hint.empty() ? hint : " " + hint))
      .with(error_value::kVariant, gateway::variant::kUnverifiableToken);
}

// stated: the signed payload hash.
Status expect_body(std::string_view stated, Identity& identity) {
  TRY_ASSIGN(const sigv4::Payload payload, sigv4::parse_content_sha256(stated));
  if (payload.is_aws_chunked()) return not_implemented("A body in signed chunks");
  if (payload.kind == sigv4::PayloadKind::kSha256) identity.body_sha256 = payload.sha256;
  return {};
}

// The token's unverified issuer; empty unless it is an RS256 JWT issued by an email address.
std::string issuer_of(std::string_view authorization) {
  const auto token = api::WebToken::parse(authorization.substr(authorization.rfind(' ') + 1));
  const std::string_view issuer = token ? token->claim("iss") : std::string_view();
  return issuer.find('@') == std::string_view::npos ? std::string() : std::string(issuer);
}

Result<Identity> signer_of_version2_header(const http::RequestHead& head,
                                           std::string_view bucket_in_host,
                                           const access::CredentialSource& credentials,
                                           const io::Clock& clock) {
  TRY_ASSIGN(const Version2Claim claim, parse_version2_header(head, clock, bucket_in_host));
  const auto owner = credentials.find(claim.access_key);
  if (owner == nullptr || !owner->session_token.empty()) return unknown_key();
  const auto was_signed = [&](const std::string& text) {
    return sigv4::signatures_equal(sigv4::v2_sign(owner->secret, text), claim.signature);
  };
  if (std::ranges::none_of(claim.texts, was_signed)) return wrong_signature();
  Identity identity;
  identity.caller = owner->caller;
  identity.version_2 = true;
  identity.as_for_s3 = claim.of_s3;
  return identity;
}

}  // namespace

Result<std::optional<access::Caller>> Authenticator::caller_of(const UrlClaim& url) const {
  Error wrong = wrong_signature();
  const auto hmac = url.version_2 ? credentials_.find(url.signer) : nullptr;
  if (hmac != nullptr && hmac->session_token.empty()) {
    const std::string expected = sigv4::v2_sign(hmac->secret, url.text);
    if (!sigv4::signatures_equal(expected, codec::to_base64(url.signature))) return wrong;
    return std::optional<access::Caller>(hmac->caller);
  }
  const auto account = options_.service_accounts.find(url.signer);
  if (account == options_.service_accounts.end()) return std::optional<access::Caller>();
  if (!account->second.verifies(as_bytes(url.text), as_bytes(url.signature))) return wrong;
  const auto owner = credentials_.find(options_.owner_key);
  if (owner == nullptr) return wrong;
  return std::optional<access::Caller>(owner->caller);
}

Result<std::optional<access::Caller>> Authenticator::bearer(std::string_view authorization) const {
  constexpr std::string_view kBearer = "bearer ";
  const std::string_view kind = authorization.substr(0, kBearer.size());
  if (!ascii_iequals(kind, kBearer)) return std::optional<access::Caller>();
  const auto token = api::WebToken::parse(trim(authorization.substr(kBearer.size())));
  if (!token) return std::optional<access::Caller>();
  const auto account = options_.service_accounts.find(token->claim("iss"));
  if (account == options_.service_accounts.end()) return std::optional<access::Caller>();
  // The token must name this service as its audience, or have a scope. An assertion meant for
  // Google's token exchange is not accepted.
  const std::string_view audience = token->claim("aud");
  const bool for_service = audience.empty() ? !token->claim("scope").empty()
                                            : audience.find("oauth2") == std::string_view::npos;
  const auto owner = credentials_.find(options_.owner_key);
  if (!for_service || owner == nullptr || !token->signed_by(account->second) ||
      !token->is_valid_at(io::real_now(clock_))) {
    return Error(Code::kUnauthenticated, code::kAuthError,
                 "Invalid Credentials: the token is not valid, or not any more.");
  }
  return std::optional<access::Caller>(owner->caller);
}

Result<access::Caller> Authenticator::signer_of(const form_upload::FormFields& form_fields,
                                                const access::Caller& sender) const {
  TRY_ASSIGN(const std::optional<FormClaim> claim, find_signature(form_fields));
  if (claim) {
    const auto owner = credentials_.find(claim->credential.access_key);
    if (owner == nullptr || !owner->session_token.empty()) return unknown_key();
    TRY(check_signature(form_fields.get("policy"), *claim, owner->secret));
    return owner->caller;
  }
  TRY_ASSIGN(const UrlClaim by_account, parse_signed_form(form_fields));
  TRY_ASSIGN(const std::optional<access::Caller> caller, caller_of(by_account));
  if (caller) return *caller;
  if (sender.is_anonymous()) return unverifiable_credentials();
  return sender;
}

bool Authenticator::relies_on_url(const Identity& identity, const http::RequestHead& head) const {
  if (identity.proof != Identity::Proof::kUrl) return false;
  return options_.local.key.empty() || !api::why_not_local(options_.local, head).empty();
}

Result<Identity> Authenticator::identify(const http::RequestHead& head,
                                         std::string_view bucket_in_host) const {
  if (head.headers.count("authorization") > 1) return invalid("Two Authorization headers came.");
  Identity identity;
  TRY_ASSIGN(const std::optional<SignatureClaim> claim, find_signature(head, clock_));
  if (claim) {
    const auto owner = credentials_.find(claim->authorization.credential.access_key);
    if (owner == nullptr || !owner->session_token.empty()) return unknown_key();
    TRY(check_signature(head, *claim, owner->secret));
    TRY(expect_body(claim->payload_hash, identity));
    if (claim->in_url) identity.proof = Identity::Proof::kUrl;
    identity.as_for_s3 = claim->scheme->algorithm == sigv4::kAlgorithm;
    identity.signed_at = codec::parse_iso8601_basic(claim->date);
    identity.caller = owner->caller;
    return identity;
  }
  const bool signed_url = is_signed_url(head.query);
  if (signed_url) {
    TRY_ASSIGN(const UrlClaim url, parse_signed_url(head, clock_));
    identity.proof = Identity::Proof::kUrl;
    identity.version_2 = url.version_2;
    identity.signed_at = url.signed_at;
    if (url.signer.find('@') != std::string::npos) identity.service_account = url.signer;
    if (const std::string* hash = head.headers.find("x-goog-content-sha256")) {
      TRY(expect_body(*hash, identity));
    }
    TRY_ASSIGN(const std::optional<access::Caller> caller, caller_of(url));
    if (caller) {
      identity.caller = *caller;
      return identity;
    }
  }
  const std::string_view sent = trim(head.headers.get("authorization"));
  if (options_.version2_headers && !signed_url && is_version2_header(sent)) {
    Result<Identity> signer = signer_of_version2_header(head, bucket_in_host, credentials_, clock_);
    // Local programs, such as GDAL, sign so with keys that they have made up.
    const bool local =
        !options_.local.key.empty() && api::why_not_local(options_.local, head).empty();
    if (signer.ok() || !local) return signer;
  }
  TRY_ASSIGN(const std::optional<access::Caller> holder, bearer(sent));
  if (!signed_url) identity.service_account = issuer_of(sent);
  if (holder) {
    identity.caller = *holder;
    return identity;
  }
  if (!options_.local.key.empty()) {
    identity.hint = api::why_not_local(options_.local, head);
    const auto owner = identity.hint.empty() ? credentials_.find(options_.local.key) : nullptr;
    if (owner != nullptr) {
      identity.caller = owner->caller;
      identity.local = true;
      return identity;
    }
  }
  // Libraries without credentials send an empty token.
  if (signed_url || (!sent.empty() && !ascii_iequals(sent, "bearer")))
    return unverifiable_credentials(identity.hint);
  identity.caller = access::Caller::anonymous();
  return identity;
}

}  // namespace strata::gcs
