// The table of refusals of credentials, and the rules for Azure's accounts.
#include "strata/serve/credential_advice.h"

#include <array>

#include "common/auth/sigv4/authorization.h"
#include "common/base/error_values.h"
#include "common/base/strings.h"
#include "common/gateway/error_variants.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::app {
namespace {

constexpr std::string_view kUnknownKeyAdvice =
    "This Strata server does not know the access key, or it is inactive or lacks its session "
    "token. `strata env` prints the owner's keys.";
constexpr std::string_view kWrongSecretAdvice =
    "The secret does not belong to this access key, or the request was changed after it was "
    "signed. `strata env` prints the owner's keys.";
constexpr std::string_view kClockAdvice =
    "The clock of the client is more than 15 minutes off that of the server's machine. Set it, "
    "and do not freeze it in tests.";
constexpr std::string_view kExpiredUrlAdvice = "The signed URL has expired.";
constexpr std::string_view kEarlyUrlAdvice = "The signed URL is not valid yet.";
// Without an apostrophe: clients read the expected region from between the quotes before it.
constexpr std::string_view kRegionAdvice =
    "The client signs for another region than that of the server. Set AWS_REGION as `strata env` "
    "prints it, or start the server with --region any.";
constexpr std::string_view kAzureAccountAdvice =
    "The path of the URL must begin with the account, as in http://HOST:PORT/ACCOUNT/CONTAINER. "
    "`strata env` prints a connection string.";

struct KnownRefusal {
  std::string_view kind;  // the variant or the reason of the cause
  CredentialAdvice advice;
};

// The first row that fits counts.
constexpr auto kKnownRefusals = std::to_array<KnownRefusal>({
    {gateway::variant::kWrongRegion, {kRegionAdvice}},
    {gateway::variant::kWrongService, {"The request is signed for another service.", true}},
    {s3::code::kInvalidAccessKeyId, {kUnknownKeyAdvice}},
    {gateway::variant::kUnknownAccessKey, {kUnknownKeyAdvice}},
    {gateway::variant::kWrongSignature, {kWrongSecretAdvice}},
    {s3::code::kInvalidToken,
     {"The session token does not belong to this access key. If AWS_SESSION_TOKEN is left over "
      "from another account, unset it."}},
    {s3::code::kExpiredToken, {"The session of the temporary key has expired.", true}},
    {sigv4::kReasonTimeSkewed, {kClockAdvice}},
    {gateway::variant::kClockSkew, {kClockAdvice}},
    {sigv4::kReasonExpired, {kExpiredUrlAdvice, true}},
    {gateway::variant::kUrlExpired, {kExpiredUrlAdvice, true}},
    {sigv4::kReasonNotYetValid, {kEarlyUrlAdvice, true}},
    {gateway::variant::kUrlNotYetValid, {kEarlyUrlAdvice, true}},
    {sigv4::kReasonHeadersNotSigned, {"The request has a header that is not signed.", true}},
    {sigv4::kReasonHeaderMalformed, {"The Authorization header is malformed.", true}},
    {sigv4::kReasonUnsupportedScheme, {"The Authorization header is not one of AWS.", true}},
    {gateway::variant::kSignatureVersion2Off, {"Signature Version 2 is off.", true}},
    {gateway::variant::kUnverifiableToken, {"The server cannot check the token.", true}},
});

bool sends_credentials(const http::RequestHead& head) {
  const std::string_view sent = head.headers.get("authorization");
  // Google's libraries without credentials send an empty token, and forms hold their own.
  return (!sent.empty() && sent != "Bearer") ||
         head.query.find("Signature=") != std::string::npos ||
         head.query.find("sig=") != std::string::npos ||
         head.headers.get("content-type").starts_with("multipart/form-data");
}

std::string_view advice_for_anonymous(const gateway::Api& api) {
  if (&api == &gateway::kAzureApi) {
    return "The request has no credentials. `strata env` prints a connection string.";
  }
  if (&api == &gateway::kGcsApi || &api == &gateway::kGceApi) {
    return "The request has no credentials, and this server asks for them. Sign it, or start the "
           "server with --gcs-clients local.";
  }
  return &api == &gateway::kS3Api
             ? "The request is not signed. `strata env` prints keys for clients, and `strata "
               "bucket public NAME` lets everybody read a bucket."
             : "The request is not signed. `strata env` prints keys for clients.";
}

// Azure has one error for all faults of a key. Without an account in the URL, it can be any error.
std::string_view advice_on_azure_account(const http::RequestHead& head,
                                         const gateway::ApiError& error,
                                         const iam::Directory& directory) {
  const auto exists = [&directory](std::string_view name) {
    return name == "devstoreaccount1" || directory.find(name) != nullptr;
  };
  std::string_view rest = std::string_view(head.path).substr(head.path.empty() ? 0 : 1);
  const std::string_view in_path = take_until(rest, '/');
  const std::string_view host = head.headers.get("host");
  std::string_view claim = head.headers.get("authorization");
  if (!take_until(claim, ' ').starts_with("SharedKey")) {
    const bool named = exists(in_path) || in_path.ends_with("-secondary") ||
                       exists(host.substr(0, host.find('.'))) ||
                       host.find(".blob.") != std::string_view::npos ||
                       host.find(".dfs.") != std::string_view::npos;
    // The container is then taken for the account, and the blob for a container. Any account will
    // do for a public container, so a missing blob shows that the URL is right.
    const bool may_be_shifted =
        error.status == 400 || is_one_of(error.code, {"AuthenticationFailed", "ContainerNotFound"});
    return !named && may_be_shifted ? kAzureAccountAdvice : "";
  }
  const std::string_view account = take_until(claim, ':');
  if (!in_path.starts_with(account) && !host.starts_with(account)) return kAzureAccountAdvice;
  if (error.code != "AuthenticationFailed") return {};
  return exists(account)
             ? "The key does not belong to this account, or the request was changed after it was "
               "signed. `strata env` prints a connection string."
             : "This Strata server has no such account; an account is the name of an access key. "
               "`strata env` prints a connection string.";
}

}  // namespace

CredentialAdvice advise_on_credentials(const gateway::Request& request, const Error& cause,
                                       const gateway::ApiError& error,
                                       const iam::Directory& directory) {
  for (const KnownRefusal& row : kKnownRefusals) {
    if (row.kind == variant_of(cause) || row.kind == cause.reason) return row.advice;
  }
  const gateway::Api& api = gateway::api_of(request.summary);
  const bool anonymous = request.caller.is_anonymous();
  if (&api == &gateway::kAzureApi && anonymous && !request.is_public) {
    const std::string_view text = advice_on_azure_account(request.head, error, directory);
    if (!text.empty()) return {text};
  }
  const bool denied = cause.code == Code::kUnauthenticated || cause.code == Code::kPermissionDenied;
  if (!denied || request.is_public || api.for_operators) return {};
  if (!anonymous) return {"The caller may not do this; see `strata explain-access`.", true};
  if (sends_credentials(request.head)) {
    return {"The signature or token is not valid, or does not allow this.", true};
  }
  // A 404 in place of a refusal hides that the resource exists.
  return {advice_for_anonymous(api), error.status == 404};
}

}  // namespace strata::app
