// Checks the signature and claims of an Entra JSON Web Token.
#include "objstore/api/azure/request/bearer_token.h"

#include <algorithm>
#include <string>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/shared/web_token.h"

namespace strata::azure {

namespace {

constexpr std::string_view kAudiences[] = {"https://storage.azure.com",
                                           "https://storage.azure.com/"};

constexpr std::string_view kStorageApplicationId = "e406a681-f3d4-42a8-90b6-c2b029497af1";
constexpr std::string_view kCloudDomains[] = {"core.windows.net", "core.chinacloudapi.cn",
                                              "core.usgovcloudapi.net", "core.cloudapi.de"};
constexpr std::string_view kIssuerPrefixes[] = {
    "https://sts.windows.net/", "https://sts.microsoftonline.de/", "https://sts.chinacloudapi.cn/",
    "https://sts.windows-ppe.net"};
constexpr size_t kHolderIdBytesMax = 128;

bool is_audience_of(std::string_view account, std::string_view audience) {
  if (is_one_of(audience, kAudiences) || audience == kStorageApplicationId) return true;
  if (audience.ends_with('/')) audience.remove_suffix(1);
  const std::string lead = "https://" + std::string(account) + ".";
  if (!audience.starts_with(lead)) return false;
  audience.remove_prefix(lead.size());
  const std::string_view service = take_until(audience, '.');
  return is_one_of(service, {"blob", "dfs"}) && is_one_of(audience, kCloudDomains);
}

TokenHolder holder_of_token(const api::WebToken& token, bool verified) {
  const auto id = [&token](std::string_view name) {
    const std::string_view text = token.claim(name);
    const bool plain = text.size() <= kHolderIdBytesMax && is_alphanumeric_or(text, "-_.");
    return plain ? std::string(text) : std::string();
  };
  return {id("oid"), id("tid"), verified};
}

Error bad_claims(std::string_view detail) {
  return refuse_with(code::kAuthenticationFailed, "AuthenticationErrorDetail", detail);
}

Error not_genuine(std::string_view why) {
  return refuse(code::kInvalidAuthentication, "The token is not valid: " + std::string(why) + ".");
}

}  // namespace

Result<TokenHolder> check_token_claims(std::string_view token, std::string_view account,
                                       io::WallTime now) {
  const std::optional<api::WebToken> parsed = api::WebToken::parse_claims(token);
  if (!parsed || !parsed->time("nbf") || !parsed->time("exp") || !parsed->time("iat") ||
      parsed->claim("iss").empty() || parsed->claim("aud").empty()) {
    return bad_claims("Authentication scheme Bearer is not supported.");
  }
  if (now < parsed->time("nbf")) return bad_claims("Lifetime validation failed.");
  if (!parsed->is_valid_at(now))
    return bad_claims("Lifetime validation failed. The token is expired.");
  const auto issued = [&parsed](std::string_view prefix) {
    return parsed->claim("iss").starts_with(prefix);
  };
  if (std::ranges::none_of(kIssuerPrefixes, issued)) return bad_claims("Invalid token issuer.");
  if (!is_audience_of(account, parsed->claim("aud"))) return bad_claims("Invalid token audience.");
  return holder_of_token(*parsed, false);
}

Result<TokenHolder> TokenVerifier::check(std::string_view token, io::WallTime now) const {
  const std::optional<api::WebToken> parsed = api::WebToken::parse(token);
  if (!parsed) return not_genuine("it has another form");
  if (!parsed->signed_by(key_)) return not_genuine("another key signed it");
  if (!parsed->is_valid_at(now)) return not_genuine("its time is over, or has not come");
  const bool for_storage = is_one_of(parsed->claim("aud"), kAudiences);
  if (!for_storage) return not_genuine("it is for another service");
  return holder_of_token(*parsed, true);
}

}  // namespace strata::azure
