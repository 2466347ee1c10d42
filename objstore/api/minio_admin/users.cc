// MinIO's users: IAM users with an access key that equals their name.
#include <algorithm>

#include "objstore/api/minio_admin/operations.h"
#include "objstore/services/iam/revocation.h"

namespace strata::minio_admin {
namespace {

// IAM cannot disable a user. This inline policy stops the user's other keys, and
// leaves the status of each key as it is.
constexpr const char* kDisabledPolicy = "minio-disabled";
constexpr std::string_view kDenyAll =
    R"({"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"*","Resource":"*"}]})";

struct UserRequest {
  std::string secret;
  std::string status;
  JSON_FIELDS(UserRequest, named("secretKey", secret), status)
};

Status set_status(iam::User& user, std::string_view status) {
  TRY_ASSIGN(const bool enabled, parse_enabled(status));
  for (iam::AccessKey& key : user.keys) {
    if (key.id == user.name) key.active = enabled;
  }
  user.inline_policies.erase(kDisabledPolicy);
  if (enabled) return {};
  TRY_ASSIGN(user.inline_policies[kDisabledPolicy],
             iam::read_document(kDenyAll, access::PolicyKind::kIdentity));
  return {};
}

// No policy of the user restricts the roles that its other keys have assumed, so those end too.
void store_user(const Call& call, const iam::User& user) {
  call.draft->put(user);
  if (user.inline_policies.contains(kDisabledPolicy)) iam::revoke_of_user(*call.draft, user);
}

Result<iam::User> need_other_user(const Call& call) {
  TRY_ASSIGN(iam::User user, call.need_user(call.query.get("accessKey")));
  if (user.id == call.caller.user_id) {
    return bad_request(code::kInvalidArgument, "Users cannot remove or disable themselves.");
  }
  return user;
}

Json describe_user(const Call& call, const iam::User& user) {
  Json out = {{"status", user.inline_policies.contains(kDisabledPolicy) ? "disabled" : "enabled"},
              {"updatedAt", iam::iso_time(user.created_ms)}};
  if (!user.attached.empty()) out["policyName"] = joined_policy_names(user);
  for (const std::string& name : user.groups) {
    if (const iam::UserGroup* const group = call.state.group(user.account, name)) {
      out["memberOf"].push_back(group->name);
    }
  }
  return out;
}

}  // namespace

Result<Json> add_user(const Call& call) {
  const std::string name(call.query.get("accessKey"));
  TRY(call.check_access_to(name));
  TRY_ASSIGN(const UserRequest request, call.read_body<UserRequest>());
  const iam::AccessKey key{name, request.secret, true, call.now_ms};
  TRY(check_key(key));
  const Result<iam::User> existing = call.need_user(name);
  TRY_ASSIGN(iam::User user, existing.ok() ? existing : call.new_user(name));
  const auto old_key = std::ranges::find(user.keys, name, &iam::AccessKey::id);
  if (old_key != user.keys.end()) {
    old_key->secret = key.secret;  // with the same secret, its sessions go on
  } else if (call.key_is_taken(name)) {
    return Error(Code::kPermissionDenied, code::kInvalidCredentials, "The access key is taken.");
  } else {
    user.keys.push_back(key);
  }
  TRY(set_status(user, request.status));
  store_user(call, user);
  return Json();
}

Result<Json> remove_user(const Call& call) {
  TRY_ASSIGN(const iam::User user, need_other_user(call));
  call.draft->erase(iam::rows::user(user.account, user.name));
  for (const auto& [entry, row] : call.state.sessions_of(user)) call.draft->erase(row);
  return Json();
}

Result<Json> set_user_status(const Call& call) {
  TRY_ASSIGN(iam::User user, need_other_user(call));
  TRY(set_status(user, call.query.get("status")));
  store_user(call, user);
  return Json();
}

Result<Json> get_user(const Call& call) {
  TRY_ASSIGN(const iam::User user, call.need_user(call.query.get("accessKey")));
  return describe_user(call, user);
}

Result<Json> list_users(const Call& call) {
  Json out = Json::object();
  for (const iam::User* user : call.users()) out[user->name] = describe_user(call, *user);
  return out;
}

}  // namespace strata::minio_admin
