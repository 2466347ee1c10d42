// Revokes the sessions of a key, a user, a role or everybody.
#include "objstore/services/iam/revocation.h"

#include <algorithm>
#include <utility>

#include "objstore/services/iam/key_stamps.h"
#include "objstore/services/iam/user_admin.h"

namespace strata::iam {
namespace {

// entry: a key from the options, or kEveryKey.
void next_owner_generation(State& draft, const OwnerKey& owner, const std::string& entry,
                           int64_t now_ms) {
  User root = root_key_holder(draft, owner.account, now_ms);
  ++root.generations[entry];
  draft.put(std::move(root));
}

void revoke_of_owner_key(State& draft, const OwnerKey& owner, const std::string& key,
                         int64_t now_ms) {
  next_owner_generation(draft, owner, key, now_ms);
  erase_sessions_of_key(draft, key, owner.account);
  // Those that follow_owner_keys() tied to this key.
  for (const auto& [entry, row] : draft.sessions_opened_by("")) {
    if (!has_opener(draft, owner, *find_in(draft.sessions, row))) draft.erase(row);
  }
}

Status revoke_of_key(State& draft, const OwnerKey& owner, const std::string& key, int64_t now_ms) {
  if (owner.secret_of(key) != nullptr) {
    revoke_of_owner_key(draft, owner, key, now_ms);
  } else if (find_in(draft.sessions, rows::session(key)) != nullptr) {
    draft.erase(rows::session(key));
  } else if (draft.key_is_taken(key)) {
    next_generation(draft, key);
  } else {
    return Error(Code::kNotFound, "there is no access key " + key);
  }
  return {};
}

Status apply_revocation(State& draft, const OwnerKey& owner, const Revocation& wanted,
                        int64_t now_ms) {
  if (wanted.all) {
    next_owner_generation(draft, owner, kEveryKey, now_ms);
    for (const auto& [row, session] : draft.sessions) draft.erase(row);
    return {};
  }
  if (!wanted.access_key.empty()) return revoke_of_key(draft, owner, wanted.access_key, now_ms);
  if (!wanted.role.empty()) {
    const Role* const role = draft.role(wanted.account, wanted.role);
    if (role == nullptr) return Error(Code::kNotFound, "there is no role " + wanted.role);
    for (const auto& [entry, row] : draft.sessions_of(*role)) draft.erase(row);
    return {};
  }
  const bool root = wanted.user == kRootKeysUser;
  if (root) revoke_of_root(draft, owner, wanted.account, now_ms);
  if (const User* const user = draft.user(wanted.account, wanted.user)) {
    revoke_of_user(draft, User(*user));
  } else if (!root) {
    return Error(Code::kNotFound, "there is no user " + wanted.user);
  }
  return {};
}

void edit_for_owner_keys(State& draft, const OwnerKey& owner) {
  const std::string stamp = stamp_of(draft, owner, owner.access_key);
  for (const auto& [row, stored] : draft.sessions) {
    if (!has_opener(draft, owner, *stored)) {
      draft.erase(row);
    } else if (stored->opener.empty() && stored->opener_stamp.empty() &&
               stored->account == owner.account && stored->user.empty()) {
      Session session = *stored;
      bind_to_stamp(session, stamp);
      draft.put(std::move(session));
    }
  }
}

}  // namespace

void revoke_of_user(State& draft, const User& user) {
  for (const AccessKey& key : user.keys) next_generation(draft, key.id);
  for (const auto& [entry, row] : draft.sessions_of(user)) draft.erase(row);
}

void revoke_of_root(State& draft, const OwnerKey& owner, const std::string& account,
                    int64_t now_ms) {
  revoke_of_user(draft, root_key_holder(draft, account, now_ms));
  const State before = draft;
  for (const auto& [row, user] : before.users.with_prefix(rows::user(account, ""))) {
    if (user->path == kServiceAccountPath) revoke_of_user(draft, *user);
  }
  if (const Account* const stored = draft.account(account)) {
    next_generation(draft, std::string(stored->root_key.id));
  }
  erase_sessions_of_key(draft, account, account);  // its number as a key
  if (account != owner.account) return;
  revoke_of_owner_key(draft, owner, owner.access_key, now_ms);
  for (const auto& other : owner.others) revoke_of_owner_key(draft, owner, other.first, now_ms);
}

async::Task<Result<size_t>> revoke_sessions(Directory& directory, Revocation wanted,
                                            int64_t now_ms) {
  const int choices = (wanted.all ? 1 : 0) + (wanted.user.empty() ? 0 : 1) +
                      (wanted.role.empty() ? 0 : 1) + (wanted.access_key.empty() ? 0 : 1);
  if (choices != 1) {
    co_return Error(Code::kInvalidArgument, "give exactly one of all, user, role and access_key");
  }
  size_t ended = 0;
  Directory::Edit edit = [&](State& draft) -> Status {
    const State before = draft;
    TRY(apply_revocation(draft, directory.owner(), wanted, now_ms));
    // The directory would do this after the edit, too late for the count.
    end_dependent_sessions(before, draft, directory.owner());
    for (const auto& [row, session] : before.sessions) {
      if (session->expires_ms > now_ms && find_in(draft.sessions, row) == nullptr) ++ended;
    }
    return {};
  };
  CO_TRY(co_await directory.change(std::move(edit)));
  co_return ended;
}

async::Task<Status> follow_owner_keys(Directory& directory) {
  // On Ceph even an empty change waits for all peers.
  State trial = *directory.state();
  edit_for_owner_keys(trial, directory.owner());
  if (trial.changed_rows().empty()) co_return Status();
  Directory::Edit edit = [&directory](State& draft) {
    edit_for_owner_keys(draft, directory.owner());
    return Status();
  };
  CO_TRY(co_await directory.change(std::move(edit)));
  co_return Status();
}

async::Task<Status> load_restored(Directory& directory) {
  const User before = root_key_holder(*directory.state(), directory.owner_account(), 0);
  CO_TRY(co_await directory.load());
  Directory::Edit edit = [&](State& draft) {
    User root = root_key_holder(draft, directory.owner_account(), 0);
    const auto restored = root.generations;
    for (const auto& [entry, generation] : before.generations) {
      root.generations[entry] = std::max(root.generations[entry], generation);
    }
    if (root.generations != restored) draft.put(std::move(root));
    edit_for_owner_keys(draft, directory.owner());
    return Status();
  };
  CO_TRY(co_await directory.change(std::move(edit)));
  co_return Status();
}

}  // namespace strata::iam
