// Creates and removes users, keys and policy attachments for operator commands.
#include "objstore/services/iam/user_admin.h"

#include <algorithm>
#include <utility>

#include "objstore/services/iam/api_call.h"
#include "objstore/services/iam/aws_policies.h"

namespace strata::iam {

namespace {

Status check_new_user(const NewUser& wanted) {
  if (!is_name(wanted.name, kUserNameBytesMax)) {
    return Error(Code::kInvalidArgument, "a user's name has 1 to 64 letters, digits and +=,.@_-");
  }
  if (wanted.policies.size() > kAttachedMax) {
    return Error(Code::kTooLarge, "a user has at most 10 policies: put them into groups");
  }
  if (wanted.access_key.has_value() != wanted.secret.has_value()) {
    return Error(Code::kInvalidArgument, "give an access key and a secret key, or neither");
  }
  if (wanted.access_key) return access::check_credential(*wanted.access_key, *wanted.secret);
  return {};
}

Result<std::string> find_policy(const State& state, const std::string& account,
                                const std::string& name) {
  const std::string own = "arn:aws:iam::" + account + ":policy/" + name;
  for (const std::string& arn : {name, own, aws_policy_arn(name)}) {
    const ManagedPolicy* const policy = state.policy_by_arn(arn);
    if (policy != nullptr && (policy->account == "aws" || policy->account == account)) return arn;
  }
  // One with a path, or in another letter case.
  if (const auto* const named = find_in(state.policies, rows::policy(account, name))) {
    return policy_arn(*named);
  }
  return Error(Code::kNotFound, "there is no policy " + name +
                                    ": give an ARN, or a name as in AmazonS3ReadOnlyAccess");
}

using KeyEdit = std::function<void(User& user, std::vector<AccessKey>::iterator key)>;

// All that is passed outlives the task.
async::Task<Status> edit_key(Directory& directory, const std::string& account,
                             const std::string& name, const std::string& access_key,
                             const KeyEdit& edit_one) {
  Directory::Edit edit = [&](State& draft) -> Status {
    const User* const there = draft.user(account, name);
    if (there == nullptr) return Error(Code::kNotFound, "there is no user " + name);
    User user = *there;
    const auto key = std::ranges::find(user.keys, access_key, &AccessKey::id);
    if (key == user.keys.end()) {
      return Error(Code::kNotFound, "the user has no access key " + access_key);
    }
    edit_one(user, key);
    draft.put(std::move(user));
    return {};
  };
  CO_TRY(co_await directory.change(std::move(edit)));
  co_return Status();
}

}  // namespace

async::Task<Result<User>> make_user(Directory& directory, NewUser wanted, io::WallTime now,
                                    RandomSource& random) {
  CO_TRY(check_new_user(wanted));
  User user;
  Directory::Edit edit = [&](State& draft) -> Status {
    if (draft.user(wanted.account, wanted.name) != nullptr) {
      return Error(Code::kAlreadyExists, "there is a user of this name: choose another");
    }
    if (draft.users.with_prefix(rows::user(wanted.account, "")).size() >= kUsersMax) {
      return Error(Code::kTooLarge, "there are 5,000 users already: delete one first");
    }
    const int64_t now_ms = now.time_since_epoch().count();
    user.account = wanted.account;
    user.name = wanted.name;
    user.id = random_id(random, "AIDA");
    user.created_ms = now_ms;
    for (const std::string& name : wanted.policies) {
      TRY_ASSIGN(std::string arn, find_policy(draft, wanted.account, name));
      user.attached.insert(std::move(arn));
    }
    AccessKey key = make_key(draft, random, "AKIA", now_ms);
    if (wanted.access_key) {
      if (draft.key_is_taken(*wanted.access_key) || directory.find(*wanted.access_key)) {
        return Error(Code::kAlreadyExists, "this access key is taken: choose another");
      }
      key.id = *wanted.access_key;
      key.secret = *wanted.secret;
    }
    user.keys = {std::move(key)};
    draft.put(user);
    return {};
  };
  CO_TRY(co_await directory.change(std::move(edit)));
  co_return std::move(user);
}

async::Task<Result<User>> attach_policies(Directory& directory, std::string account,
                                          std::string name, std::vector<std::string> policies) {
  User user;
  Directory::Edit edit = [&](State& draft) -> Status {
    const User* const there = draft.user(account, name);
    if (there == nullptr) return Error(Code::kNotFound, "there is no user " + name);
    user = *there;
    for (const std::string& policy : policies) {
      TRY_ASSIGN(std::string arn, find_policy(draft, account, policy));
      user.attached.insert(std::move(arn));
    }
    if (user.attached.size() > kAttachedMax) {
      return Error(Code::kTooLarge, "a user has at most 10 policies: put them into groups");
    }
    draft.put(user);
    return {};
  };
  CO_TRY(co_await directory.change(std::move(edit)));
  co_return std::move(user);
}

async::Task<Result<AccessKey>> add_key(Directory& directory, std::string account, std::string name,
                                       io::WallTime now, RandomSource& random) {
  AccessKey made;
  Directory::Edit edit = [&](State& draft) -> Status {
    const User* const there = draft.user(account, name);
    if (there == nullptr) return Error(Code::kNotFound, "there is no user " + name);
    if (there->keys.size() >= kKeysOfUserMax) {
      return Error(Code::kTooLarge, "a user has at most 2 access keys: delete one first");
    }
    User user = *there;
    made = make_key(draft, random, "AKIA", now.time_since_epoch().count());
    user.keys.push_back(made);
    draft.put(std::move(user));
    return {};
  };
  CO_TRY(co_await directory.change(std::move(edit)));
  co_return std::move(made);
}

async::Task<Status> set_key_active(Directory& directory, std::string account, std::string name,
                                   std::string access_key, bool active) {
  KeyEdit edit = [active](User&, std::vector<AccessKey>::iterator key) { key->active = active; };
  Status done = co_await edit_key(directory, account, name, access_key, edit);
  co_return done;
}

async::Task<Status> remove_key(Directory& directory, std::string account, std::string name,
                               std::string access_key) {
  KeyEdit edit = [](User& user, std::vector<AccessKey>::iterator key) { user.keys.erase(key); };
  Status done = co_await edit_key(directory, account, name, access_key, edit);
  co_return done;
}

User root_key_holder(const State& state, const std::string& account, int64_t now_ms) {
  const std::string keys_account = account_of_root_keys(account);
  if (const User* user = state.user(keys_account, kRootKeysUser)) return *user;
  User root;
  root.account = keys_account;
  root.name = kRootKeysUser;
  root.id = account;
  root.created_ms = now_ms;
  return root;
}

async::Task<Status> remove_user(Directory& directory, std::string account, std::string name) {
  Directory::Edit edit = [&](State& draft) -> Status {
    const User* const there = draft.user(account, name);
    if (there == nullptr) return Error(Code::kNotFound, "there is no user " + name);
    for (const auto& [entry, row] : draft.sessions_of(*there)) draft.erase(row);
    draft.erase(rows::user(account, name));
    return {};
  };
  CO_TRY(co_await directory.change(std::move(edit)));
  co_return Status();
}

}  // namespace strata::iam
