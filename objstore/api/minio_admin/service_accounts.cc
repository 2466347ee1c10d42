// MinIO's service accounts: further access keys of a user or of the root. One of the root's that
// has a policy is a user of its own, under kServiceAccountPath.
#include <algorithm>

#include "common/auth/access/owner.h"
#include "common/base/codec/http_date.h"
#include "common/base/strings.h"
#include "objstore/api/minio_admin/operations.h"
#include "objstore/api/minio_admin/policy_documents.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/services/iam/revocation.h"
#include "objstore/services/iam/user_admin.h"

namespace strata::minio_admin {
namespace {

constexpr size_t kKeysMax = 100;
constexpr size_t kKeysBytesMax = 256 * kKiB;  // they are in one row
constexpr const char* kOwnPolicy = "minio-service-account";
constexpr const char* kNeverExpires = "1970-01-01T00:00:00Z";

struct ServiceAccount {
  std::string parent;  // a user's name; empty: the root
  iam::AccessKey key;
  std::optional<iam::Document> policy{};
};

// What is empty stays as it is.
struct KeySettings {
  std::string secret;
  std::string status;
  std::string expiration;
  Json policy;
  std::string name;
  std::string description;
  JSON_FIELDS(KeySettings, named("newSecretKey", secret), named("newStatus", status),
              named("newExpiration", expiration), named("newPolicy", policy),
              named("newName", name), named("newDescription", description))
};

struct NewKeyRequest : KeySettings {
  std::string parent;
  std::string access_key;
  JSON_FIELDS(NewKeyRequest, named("targetUser", parent), named("accessKey", access_key),
              named("secretKey", secret), status, expiration, policy, name, description)
};

// The root's keys pass every policy, so no policy grants access to them, nor does a session.
bool is_root(const Call& call) {
  return access::is_owner(call.caller, call.account()) && !call.caller.access_key.empty();
}

// MinIO names the root by its access key.
const std::string& parent_name(const Call& call, const std::string& parent) {
  return parent.empty() ? call.caller.access_key : parent;
}

// name: a user, a key of the root, or empty for the caller.
Result<std::string> need_parent(const Call& call, std::string_view name) {
  const auto named = call.directory.find(name);
  if (name.empty() ? call.caller.username.empty()
                   : named && access::is_owner(*named->caller.principal, call.account())) {
    if (!is_root(call)) return s3::access_denied();
    return std::string();
  }
  TRY_ASSIGN(const iam::User user,
             call.need_user(name.empty() ? std::string_view(call.caller.username) : name));
  return user.name;
}

void collect(const iam::User& holder, std::vector<ServiceAccount>& into) {
  const bool of_root = holder.path == kServiceAccountPath || !iam::account_of_root(holder).empty();
  const auto policy = holder.inline_policies.find(kOwnPolicy);
  for (const iam::AccessKey& key : holder.keys) {
    if (!of_root && key.id == holder.name) continue;
    into.push_back({of_root ? std::string() : holder.name, key, key.policy});
    if (of_root && policy != holder.inline_policies.end()) into.back().policy = policy->second;
  }
}

std::vector<ServiceAccount> accounts_of(const Call& call, const std::string& parent) {
  std::vector<ServiceAccount> found;
  if (!parent.empty()) {
    collect(*call.state.user(call.account(), parent), found);
    return found;
  }
  collect(iam::root_key_holder(call.state, call.account(), call.now_ms), found);
  for (const auto* user : iam::of_account(call.state.users, iam::rows::user(call.account(), ""))) {
    if (user->path == kServiceAccountPath) collect(*user, found);
  }
  return found;
}

// Null unless the key is of the caller's account.
const iam::User* holder_of(const Call& call, std::string_view access_key) {
  for (const auto& [entry, row] : call.state.holders_of_key(access_key)) {
    const iam::User* const user = iam::find_in(call.state.users, row);
    if (user == nullptr) continue;
    if (user->account == call.account() || iam::account_of_root(*user) == call.account())
      return user;
  }
  return nullptr;
}

Result<ServiceAccount> need_account(const Call& call) {
  const std::string_view access_key = call.query.get("accessKey");
  std::vector<ServiceAccount> found;
  if (const iam::User* const holder = holder_of(call, access_key)) collect(*holder, found);
  for (const ServiceAccount& account : found) {
    if (account.key.id != access_key) continue;
    if (account.parent.empty() && !is_root(call)) return s3::access_denied();
    TRY(call.check_access_to(account.parent));
    return account;
  }
  return Error(Code::kNotFound, code::kInvalidCredentials,
               "The specified service account is not found.");
}

void erase_account(const Call& call, const ServiceAccount& account) {
  iam::User holder = *holder_of(call, account.key.id);
  std::erase_if(holder.keys, [&](const iam::AccessKey& key) { return key.id == account.key.id; });
  if (holder.path == kServiceAccountPath) {
    call.draft->erase(iam::rows::user(holder.account, holder.name));
  } else {
    call.draft->put(std::move(holder));
  }
}

Result<iam::User> holder_for(const Call& call, const ServiceAccount& account) {
  if (!account.parent.empty()) return call.need_user(account.parent);
  if (!account.policy) return iam::root_key_holder(call.state, call.account(), call.now_ms);
  TRY_ASSIGN(iam::User holder, call.new_user(account.key.id));
  holder.path = kServiceAccountPath;
  holder.inline_policies[kOwnPolicy] = *account.policy;
  return holder;
}

Status store_account(const Call& call, const ServiceAccount& account) {
  TRY(check_key(account.key));
  TRY_ASSIGN(iam::User holder, holder_for(call, account));
  holder.keys.push_back(account.key);
  if (!account.parent.empty()) holder.keys.back().policy = account.policy;
  TRY(check_quota(codec::encode_json(holder.keys).size(), kKeysBytesMax,
                  "bytes in the service accounts of a user"));
  TRY(check_quota(holder.keys.size(), kKeysMax, "access keys of a user"));
  call.draft->put(std::move(holder));
  return {};
}

// Clients remove a policy by sending one without version and statements.
bool is_blank_policy(const Json& policy) {
  return policy == Json::object() || policy == Json{{"Version", ""}, {"Statement", nullptr}};
}

Status set_expiry(const Call& call, std::string_view text, iam::AccessKey& key) {
  key.expires_ms = 0;
  // The year 1 is Go's zero time.
  if (text.starts_with("0001-01-01T")) return {};
  const auto time = codec::parse_iso8601(text);
  if (time == codec::Time()) return {};
  if (time) key.expires_ms = time->time_since_epoch().count() + call.clock_offset_ms;
  if (key.expires_ms > call.now_ms) return {};
  return bad_request(code::kInvalidArgument, "The expiration must be a time in the future.");
}

std::string expiry_text(const Call& call, const iam::AccessKey& key) {
  return key.expires_ms == 0 ? kNeverExpires : iam::iso_time(key.expires_ms - call.clock_offset_ms);
}

// The statements of all policies that the parent has, in one document.
std::string implied_policy(const Call& call, const std::string& parent) {
  Json statements = Json::array();
  const auto add = [&statements](const iam::Document& document) {
    const Json some = codec::json_or_null(document.text, codec::kOwnJson)["Statement"];
    for (const Json& one : some.is_array() ? some : Json::array({some})) statements.push_back(one);
  };
  const auto add_all_of = [&](const iam::Identity* holder) {
    if (holder == nullptr) return;
    for (const auto& [name, document] : holder->inline_policies) add(document);
    for (const std::string& arn : holder->attached) {
      const iam::ManagedPolicy* const policy = call.state.policy_by_arn(arn);
      if (policy != nullptr) add(policy->find(policy->default_version)->document);
    }
  };
  if (const iam::User* const user = call.state.user(call.account(), parent)) {
    add_all_of(user);
    for (const std::string& name : user->groups) add_all_of(call.state.group(user->account, name));
  }
  if (statements.empty()) return {};
  return codec::dump_json({{"Version", "2012-10-17"}, {"Statement", statements}});
}

Status apply_settings(const Call& call, const KeySettings& settings, ServiceAccount& account) {
  if (!settings.expiration.empty()) TRY(set_expiry(call, settings.expiration, account.key));
  TRY(check_quota(settings.name.size() + settings.description.size(), iam::kDescriptionBytesMax,
                  "bytes in name and description"));
  if (!settings.name.empty()) account.key.name = settings.name;
  if (!settings.description.empty()) account.key.description = settings.description;
  if (!settings.secret.empty()) account.key.secret = settings.secret;
  if (!settings.status.empty()) {
    TRY_ASSIGN(account.key.active, parse_enabled(settings.status));
  }
  if (is_blank_policy(settings.policy)) {
    account.policy.reset();
  } else if (!settings.policy.is_null()) {
    TRY_ASSIGN(account.policy, translate_policy(settings.policy.dump()));
  }
  return {};
}

Json describe_account(const Call& call, const ServiceAccount& account) {
  return {{"accessKey", account.key.id},
          {"parentUser", parent_name(call, account.parent)},
          {"accountStatus", account.key.active ? "on" : "off"},
          {"impliedPolicy", !account.policy},
          {"name", account.key.name},
          {"description", account.key.description},
          {"expiration", expiry_text(call, account.key)}};
}

Json describe_accounts(const Call& call, const std::string& parent) {
  Json out;
  for (const auto& account : accounts_of(call, parent))
    out.push_back(describe_account(call, account));
  return out;
}

// Whether a key of the parent, or of one of its service accounts, opened the session.
bool is_opened_for(const Call& call, const iam::Session& session, const std::string& parent) {
  const auto opener = call.directory.find(session.opener);
  if (opener == nullptr || opener->caller.account != call.account()) return false;
  const std::string& name = opener->caller.principal->username;
  const iam::User* const user = call.state.user(call.account(), name);
  return (user != nullptr && user->path == kServiceAccountPath ? std::string() : name) == parent;
}

// Those that the parent's own key opened.
Json describe_sessions(const Call& call, const std::string& parent) {
  Json out;
  for (const auto& [entry, row] : call.state.sessions_opened_by(parent_name(call, parent))) {
    const iam::Session& session = *iam::find_in(call.state.sessions, row);
    if (session.expires_ms <= call.now_ms || !is_opened_for(call, session, parent)) continue;
    out.push_back({{"accessKey", session.key.id},
                   {"expiration", iam::iso_time(session.expires_ms - call.clock_offset_ms)}});
  }
  return out;
}

void revoke_all_of(const Call& call, const std::string& parent) {
  if (parent.empty()) {
    iam::revoke_of_root(*call.draft, call.directory.owner(), call.account(), call.now_ms);
  } else {
    iam::revoke_of_user(*call.draft, iam::User(*call.state.user(call.account(), parent)));
  }
}

}  // namespace

Result<Json> add_service_account(const Call& call) {
  TRY_ASSIGN(const NewKeyRequest request, call.read_body<NewKeyRequest>());
  ServiceAccount account;
  TRY_ASSIGN(account.parent, need_parent(call, request.parent));
  account.key = iam::make_key(call.state, call.random, "AKIA", call.now_ms);
  if (!request.access_key.empty()) account.key.id = request.access_key;
  if (call.key_is_taken(account.key.id) || account.key.id == account.parent) {
    return bad_request(code::kServiceAccountNotAllowed, "The access key is already taken.");
  }
  TRY(apply_settings(call, request, account));
  TRY(store_account(call, account));
  const Json credentials = {{"accessKey", account.key.id},
                            {"secretKey", account.key.secret},
                            {"expiration", expiry_text(call, account.key)}};
  return Json{{"credentials", credentials}};
}

Result<Json> update_service_account(const Call& call) {
  TRY_ASSIGN(ServiceAccount account, need_account(call));
  TRY_ASSIGN(const KeySettings settings, call.read_body<KeySettings>());
  const int64_t expires_ms = account.key.expires_ms;
  TRY(apply_settings(call, settings, account));
  const bool postponed =
      expires_ms != 0 && (account.key.expires_ms == 0 || account.key.expires_ms > expires_ms);
  if (postponed && account.key.id == call.caller.access_key) {
    return bad_request(code::kServiceAccountNotAllowed, "A key cannot postpone its own expiry.");
  }
  erase_account(call, account);
  TRY(store_account(call, account));
  return Json();
}

Result<Json> remove_service_account(const Call& call) {
  TRY_ASSIGN(const ServiceAccount account, need_account(call));
  erase_account(call, account);
  return Json();
}

Result<Json> get_service_account(const Call& call) {
  TRY_ASSIGN(const ServiceAccount account, need_account(call));
  Json out = describe_account(call, account);
  if (account.key.expires_ms == 0) out.erase("expiration");  // here mc would show the date
  out["policy"] = account.policy ? account.policy->text : implied_policy(call, account.parent);
  out["userType"] = "Service Account";
  out["userProvider"] = "builtin";
  return out;
}

Result<Json> list_service_accounts(const Call& call) {
  TRY_ASSIGN(const std::string parent, need_parent(call, call.query.get("user")));
  return Json{{"accounts", describe_accounts(call, parent)}};
}

Result<Json> list_access_keys(const Call& call) {
  const std::string_view type = call.query.get("listType");
  std::vector<std::string> names = call.values("users");
  if (call.query.get("all") == "true") {
    if (call.self_only) return s3::access_denied();
    for (const iam::User* user : call.users()) names.push_back(user->name);
    if (is_root(call)) names.emplace_back();
  }
  if (names.empty()) names.emplace_back();
  Json out = Json::object();
  for (const std::string& name : names) {
    TRY_ASSIGN(const std::string parent, need_parent(call, name));
    const Json accounts =
        has_word("users-only sts-only", type) ? Json() : describe_accounts(call, parent);
    const Json sessions =
        has_word("users-only svcacc-only", type) ? Json() : describe_sessions(call, parent);
    if (has_word("svcacc-only sts-only", type) && accounts.empty() && sessions.empty()) continue;
    out[parent_name(call, parent)] = {{"serviceAccounts", accounts}, {"stsKeys", sessions}};
  }
  return out;
}

Result<Json> revoke_tokens(const Call& call) {
  TRY_ASSIGN(const std::string parent, need_parent(call, call.query.get("user")));
  const std::string_view type = call.query.get("tokenRevokeType");
  if ((call.query.get("fullRevoke") == "true") != type.empty()) {
    return bad_request(code::kInvalidArgument, "Give either fullRevoke or a tokenRevokeType.");
  }
  if (type.empty()) {
    revoke_all_of(call, parent);
    return Json();
  }
  for (const auto& [row, session] : call.state.sessions) {
    if (session->revoke_type == type && is_opened_for(call, *session, parent))
      call.draft->erase(row);
  }
  return Json();
}

}  // namespace strata::minio_admin
