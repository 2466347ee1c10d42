// Access keys of users.
#include <algorithm>

#include "common/auth/access/credentials.h"
#include "common/auth/access/owner.h"
#include "objstore/services/iam/operations.h"
#include "objstore/services/iam/user_admin.h"

namespace strata::iam {

namespace {

Result<std::vector<AccessKey>::iterator> find_key(const ApiCall& call, User& user) {
  TRY_ASSIGN(const std::string id, call.need("AccessKeyId", access::kAccessKeyBytesMax));
  const auto found = std::ranges::find(user.keys, id, &AccessKey::id);
  if (found == user.keys.end()) {
    return Error(Code::kNotFound, code::kNoSuchEntity,
                 "The Access Key with id " + id + " cannot be found.");
  }
  return found;
}

std::string_view status_of(const AccessKey& key) {
  return key.active ? "Active" : "Inactive";
}

// The owner of the keys: the user in UserName, or else the caller, which may be the root.
Result<User> need_key_holder(const ApiCall& call) {
  const std::string& account = call.account();
  const bool own = call.find("UserName") == nullptr;
  if (!own || !access::is_owner(*call.caller.principal, account)) return need_user_or_caller(call);
  return root_key_holder(call.state, account, call.now_ms());
}

// The root has no user name.
void write_name(const ApiCall& call, const User& holder) {
  if (account_of_root(holder).empty()) call.xml.element("UserName", holder.name);
}

}  // namespace

Status create_access_key(ApiCall& call) {
  TRY_ASSIGN(User user, need_key_holder(call));
  if (user.keys.size() >= kKeysOfUserMax) {
    return error(code::kLimitExceeded, "Cannot exceed quota for AccessKeysPerUser: 2");
  }
  const AccessKey key = make_key(call.state, call.random, "AKIA", call.now_ms());
  call.xml.open("AccessKey");
  write_name(call, user);
  call.xml.element("AccessKeyId", key.id).element("Status", status_of(key));
  call.xml.element("SecretAccessKey", key.secret);
  call.xml.element("CreateDate", iso_time(key.created_ms)).close();
  user.keys.push_back(key);
  call.draft->put(std::move(user));
  return {};
}

Status list_access_keys(ApiCall& call) {
  TRY_ASSIGN(const User user, need_key_holder(call));
  write_name(call, user);
  const auto id = [](const AccessKey& key) { return key.id; };
  return write_unsorted_page(call, "AccessKeyMetadata", user.keys, id, [&](const AccessKey& key) {
    call.xml.open("member");
    write_name(call, user);
    call.xml.element("AccessKeyId", key.id).element("Status", status_of(key));
    call.xml.element("CreateDate", iso_time(key.created_ms)).close();
  });
}

Status update_access_key(ApiCall& call) {
  TRY_ASSIGN(User user, need_key_holder(call));
  TRY_ASSIGN(const auto key, find_key(call, user));
  TRY_ASSIGN(const std::string status, call.need("Status", 16));
  if (status != "Active" && status != "Inactive") {
    return error(code::kValidationError, "Status must be Active or Inactive.");
  }
  key->active = status == "Active";
  call.draft->put(std::move(user));
  return {};
}

Status delete_access_key(ApiCall& call) {
  TRY_ASSIGN(User user, need_key_holder(call));
  TRY_ASSIGN(const auto key, find_key(call, user));
  user.keys.erase(key);
  call.draft->put(std::move(user));
  return {};
}

}  // namespace strata::iam
