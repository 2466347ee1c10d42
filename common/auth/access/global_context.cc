// Looks up the "aws:" condition keys of the caller, the session and the connection.
#include "common/auth/access/global_context.h"

#include <chrono>
#include <utility>

#include "common/auth/access/federated.h"
#include "common/base/codec/http_date.h"

namespace strata::access {

namespace {

std::string iso_text(int64_t time_ms) {
  return codec::format_iso8601(codec::Time(std::chrono::milliseconds(time_ms)));
}

std::string type_of(CallerKind kind) {
  switch (kind) {
    case CallerKind::kRoot:
      return "Account";
    case CallerKind::kUser:
      return "User";
    case CallerKind::kRole:
      return "AssumedRole";
    case CallerKind::kAnonymous:
      break;
  }
  return "Anonymous";
}

}  // namespace

GlobalContext::Values GlobalContext::one(std::string value) {
  std::vector<std::string> values;
  values.push_back(std::move(value));
  return values;
}

GlobalContext::Values GlobalContext::if_any(std::string_view value) {
  return value.empty() ? std::nullopt : one(std::string(value));
}

GlobalContext::Values GlobalContext::if_there(const std::string* value) {
  return value == nullptr ? std::nullopt : one(*value);
}

GlobalContext::Values GlobalContext::of_caller(std::string_view key) const {
  if (key == "aws:username") return if_any(who_.username);
  if (key == "aws:userid") return if_any(who_.user_id);
  if (is_federated(who_)) {
    if (key == "aws:principalarn") return one(who_.arn);
    if (key == "aws:principaltype") return one("FederatedUser");
  }
  // For a session this is the role's ARN, which is what policies name.
  if (key == "aws:principalarn") return if_any(who_.role_arn.empty() ? who_.arn : who_.role_arn);
  if (key == "aws:principalaccount") return if_any(who_.account);
  if (key == "aws:principaltype") return one(type_of(who_.kind));
  constexpr std::string_view kTag = "aws:principaltag/";
  if (key.starts_with(kTag)) return if_there(principal_tag(who_, key.substr(kTag.size())));
  return of_session(key);
}

GlobalContext::Values GlobalContext::of_session(std::string_view key) const {
  if (key == "aws:principalisawsservice" || key == "aws:viaawsservice") return one("false");
  if (who_.token_issued_ms == 0) return std::nullopt;
  if (key == "aws:multifactorauthpresent") return one("false");
  if (key == "aws:tokenissuetime") return one(iso_text(who_.token_issued_ms));
  return std::nullopt;
}

GlobalContext::Values GlobalContext::of_connection(std::string_view key) const {
  if (key == "aws:sourceip") return if_any(info_.client);
  if (key == "aws:securetransport") {
    return info_.secure ? one(*info_.secure ? "true" : "false") : std::nullopt;
  }
  if (key == "aws:useragent") return if_there(info_.user_agent);
  if (key == "aws:referer") return if_there(info_.referer);
  if (key == "aws:currenttime") return one(iso_text(info_.now_ms));
  if (key == "aws:epochtime") return one(std::to_string(info_.now_ms / 1000));
  if (key == "aws:requestedregion") return if_any(info_.region);
  if (key == "aws:resourceaccount") return if_any(info_.resource_account);
  return std::nullopt;
}

GlobalContext::Values GlobalContext::find(std::string_view key) const {
  if (!key.starts_with("aws:")) return std::nullopt;
  Values found = of_caller(key);
  return found ? found : of_connection(key);
}

}  // namespace strata::access
