// Looks up accounts and verifies Shared Key, SAS and bearer credentials.
#include "objstore/api/azure/request/authenticator.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "common/gateway/error_variants.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/azure/request/shared_key.h"

namespace strata::azure {

namespace {

constexpr auto kClockSkewMax = std::chrono::minutes(15);

// Published with every SDK. Source: "Use the Azurite emulator", well-known storage account and key.
constexpr std::string_view kDevelopmentKey =
    "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

bool signed_by(const std::vector<std::string>& keys, std::string_view text,
               std::string_view signature) {
  return std::any_of(keys.begin(), keys.end(), [&](const std::string& key) {
    return digest::equal_constant_time(digest::hmac_sha256(as_bytes(key), as_bytes(text)),
                                       signature);
  });
}

bool signed_request(const SharedKeyClaim& claim, const std::vector<std::string>& keys,
                    const http::RequestHead& head, const Target& target,
                    const gateway::Parameters& query) {
  for (const HeaderOrder order : {HeaderOrder::kBytewise, HeaderOrder::kAzureCollation}) {
    const std::string text = shared_key_string_to_sign(head, target, query, claim.lite, order);
    if (signed_by(keys, text, claim.signature)) return true;
  }
  if (target.account != kDevelopmentAccount) return false;
  // Older Go libraries, including Terraform's, treat the development account's name as part of the
  // path, and sign without an account.
  Target unnamed = target;
  unnamed.account.clear();
  return signed_by(keys, shared_key_string_to_sign(head, unnamed, query, claim.lite),
                   claim.signature);
}

Status check_date(const http::Headers& headers, io::WallTime now) {
  const std::string* date = headers.find("x-ms-date");
  if (date == nullptr) date = headers.find("date");
  const auto sent = date == nullptr ? std::nullopt : codec::parse_http_date(*date);
  if (!sent) return refuse(code::kAuthenticationFailed);
  if (now - *sent > kClockSkewMax || *sent - now > kClockSkewMax) {
    return refuse(code::kAuthenticationFailed,
                  "Request date header too old: 'The Date header in the request is incorrect.'")
        .with(error_value::kVariant, gateway::variant::kClockSkew);
  }
  return {};
}

}  // namespace

Result<Target> Authenticator::locate(std::string_view host, std::string_view raw_path) const {
  const auto exists = [this](const std::string& name) {
    return name == kDevelopmentAccount || credentials_.find(name) != nullptr;
  };
  TRY_ASSIGN(Target target, parse_target(host, raw_path));
  const std::string_view label = host.substr(0, host.find('.'));
  const bool may_mislead = target.in_host || label == kDevelopmentAccount;
  if (!may_mislead || exists(target.account)) return target;
  TRY_ASSIGN(Target other,
             parse_target(target.in_host ? "" : std::string(label) + ".blob.", raw_path));
  if (exists(other.account)) return other;
  return target;
}

std::optional<Authenticator::Account> Authenticator::find_account(
    const std::string& name, const http::RequestHead& head) const {
  Account account;
  if (const auto owner = credentials_.find(name);
      owner != nullptr && owner->session_token.empty()) {
    account.caller = owner->caller;
    account.keys.push_back(owner->secret);
    // Some clients use the secret itself as the account key.
    if (auto raw = codec::from_base64(owner->secret)) account.keys.push_back(std::move(*raw));
    return account;
  }
  if (name != kDevelopmentAccount || !why_unknown(name, head).empty()) return std::nullopt;
  const auto owner = credentials_.find(options_.local.key);
  if (owner == nullptr) return std::nullopt;
  account.caller = owner->caller;
  account.keys.push_back(*codec::from_base64(kDevelopmentKey));
  return account;
}

std::string Authenticator::why_unknown(const std::string& name,
                                       const http::RequestHead& head) const {
  if (name != kDevelopmentAccount || credentials_.find(name) != nullptr) return {};
  if (!options_.local.key.empty()) return api::why_not_local(options_.local, head);
  return "The development account counts only on a server with --azure-clients local.";
}

bool Authenticator::trusts_claims(const http::RequestHead& head) const {
  return options_.oauth_basic && api::why_not_local(options_.local, head).empty();
}

Result<Identity> Authenticator::identify_token(const http::RequestHead& head, const Target& target,
                                               std::string_view token) const {
  const std::optional<Account> account = find_account(target.account, head);
  const bool by_claims = trusts_claims(head);
  if (!account || (options_.tokens == nullptr && !by_claims)) {
    std::string message = "This server cannot check a token: use an account's key or a SAS.";
    if (!by_claims) message += " With --oauth basic, it takes the tokens of local clients only.";
    return refuse(code::kInvalidAuthentication, std::move(message))
        .with(error_value::kVariant, gateway::variant::kUnverifiableToken);
  }
  const io::WallTime now = io::real_now(clock_);
  if (options_.tokens != nullptr) {
    Result<TokenHolder> genuine = options_.tokens->check(token, now);
    if (genuine.ok()) return Identity{account->caller, {}, false, std::move(*genuine)};
    if (!by_claims) return std::move(genuine).error();
  }
  TRY_ASSIGN(TokenHolder holder, check_token_claims(token, target.account, now));
  return Identity{account->caller, {}, false, std::move(holder)};
}

Result<Identity> Authenticator::identify(const http::RequestHead& head, const Target& target,
                                         const gateway::Parameters& query) const {
  if (has_sas(query) && !query.get("sduoid").empty()) return identify_url(head, target, query);
  const std::string_view authorization = trim(head.headers.get("authorization"));
  if (head.headers.count("authorization") > 1) return refuse(code::kInvalidAuthentication);
  if (authorization.empty() && !has_sas(query)) return Identity();
  // As on Azurite. Other clients must not learn which access keys exist.
  if (trusts_claims(head) && target.account != kDevelopmentAccount &&
      !find_account(target.account, head)) {
    return refuse("ResourceNotFound");
  }
  if (authorization.empty()) return identify_url(head, target, query);
  if (ascii_iequals(authorization.substr(0, 7), "bearer ")) {
    return identify_token(head, target, trim(authorization.substr(7)));
  }
  const std::optional<Account> account = find_account(target.account, head);
  const std::optional<SharedKeyClaim> claim = parse_shared_key(authorization);
  if (!claim) return refuse(code::kInvalidAuthentication);
  if (!account || claim->account != target.account ||
      !signed_request(*claim, account->keys, head, target, query)) {
    return refuse(code::kAuthenticationFailed);
  }
  TRY(check_date(head.headers, io::real_now(clock_)));
  return Identity{account->caller, {}};
}

Status Authenticator::check_delegated_user(const http::RequestHead& head, const Target& target,
                                           const gateway::Parameters& query) const {
  if (query.get("sduoid").empty()) return {};
  TRY_ASSIGN(const Identity bearer, identify(head, target, {}));
  const std::string_view tenant = query.get("skdutid");
  const TokenHolder holder = bearer.token.value_or(TokenHolder());
  if (holder.object_id == query.get("sduoid") && (tenant.empty() || holder.tenant_id == tenant))
    return {};
  return refuse(code::kAuthenticationFailed, "The signature needs a token of the user in sduoid.");
}

Result<Identity> Authenticator::identify_url(const http::RequestHead& head, const Target& target,
                                             const gateway::Parameters& query) const {
  const std::optional<Account> account = find_account(target.account, head);
  if (!account) return refuse(code::kAuthenticationFailed);
  TRY_ASSIGN(SasToken sas, parse_sas(query));
  TRY(check_delegated_user(head, target, query));
  std::vector<std::string> keys = account->keys;
  if (sas.kind == SasToken::Kind::kDelegation) {
    for (std::string& key : keys) key = delegation_key(key, query);
  }
  std::string signature(query.get("sig"));
  std::replace(signature.begin(), signature.end(), ' ', '+');  // some clients do not escape '+'
  const std::optional<std::string> raw = codec::from_base64(signature);
  const auto covers = [&](const Target& named) {
    return raw && signed_by(keys, sas_string_to_sign(sas, named, query, head.headers), *raw);
  };
  Identity identity{account->caller, sas};
  if (covers(target)) return identity;
  // Hadoop signs the root directory with its slash.
  Target root = target;
  root.container += '/';
  if (target.blob.empty() && sas.resource != "c" && covers(root)) return identity;
  Target slashed = target;
  slashed.blob = with_slashes(target.blob);
  if (slashed.blob == target.blob || !covers(slashed)) {
    return refuse(code::kAuthenticationFailed, "Signature did not match.");
  }
  identity.signed_with_slashes = true;
  return identity;
}

}  // namespace strata::azure
