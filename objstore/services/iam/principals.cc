// Collects the policies and tags of roots, users, roles and sessions.
#include "objstore/services/iam/principals.h"

#include <fmt/format.h>

#include "common/auth/access/federated.h"
#include "common/auth/access/policy_syntax.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::iam {

namespace {

void add_policies(const State& state, const Identity& holder, const std::string& whose,
                  std::vector<access::NamedPolicy>& into) {
  for (const auto& [name, document] : holder.inline_policies) {
    into.push_back({fmt::format("inline policy {} of {}", name, whose), document.policy});
  }
  for (const std::string& arn : holder.attached) {
    const ManagedPolicy* policy = state.policy_by_arn(arn);
    if (policy == nullptr) continue;
    const PolicyVersion* version = policy->find(policy->default_version);
    if (version == nullptr) continue;
    into.push_back({fmt::format("policy {} of {}", arn, whose), version->document.policy});
  }
}

std::shared_ptr<access::Principal> make(const State& state, access::CallerKind kind,
                                        const std::string& account) {
  auto principal = std::make_shared<access::Principal>();
  principal->kind = kind;
  principal->account = account;
  principal->canonical_id = canonical_id_of(state, account);
  return principal;
}

}  // namespace

std::string canonical_id_of(const State& state, std::string_view account) {
  if (const Account* known = state.account(account)) return known->canonical_id;
  return codec::to_hex(digest::sha256(as_bytes("canonical user of " + std::string(account))));
}

std::shared_ptr<access::Principal> user_principal(const State& state, const User& user) {
  auto principal = make(state, access::CallerKind::kUser, user.account);
  principal->arn = user_arn(user);
  principal->user_id = user.id;
  principal->username = user.name;
  principal->tags = user.tags;
  add_policies(state, user, "user " + user.name, principal->policies);
  for (const std::string& name : user.groups) {
    const UserGroup* group = state.group(user.account, name);
    if (group != nullptr) {
      add_policies(state, *group, "group " + group->name, principal->policies);
    }
  }
  return principal;
}

std::shared_ptr<access::Principal> root_principal(const State& state, const std::string& account) {
  auto principal = make(state, access::CallerKind::kRoot, account);
  principal->arn = "arn:aws:iam::" + account + ":root";
  principal->user_id = account;
  return principal;
}

std::shared_ptr<access::Principal> role_principal(const State& state, const Role& role,
                                                  const std::string& session) {
  auto principal = make(state, access::CallerKind::kRole, role.account);
  principal->arn = "arn:aws:sts::" + role.account + ":assumed-role/" + role.name + "/" + session;
  principal->role_arn = role_arn(role);
  principal->user_id = role.id + ":" + session;
  principal->tags = role.tags;
  add_policies(state, role, "role " + role.name, principal->policies);
  return principal;
}

std::shared_ptr<access::Principal> session_principal(const State& state, const Session& session) {
  std::shared_ptr<access::Principal> principal;
  if (!session.role.empty()) {
    const Role* role = state.role(session.account, session.role);
    if (role == nullptr || role->id != session.holder_id) return nullptr;
    principal = role_principal(state, *role, session.name);
  } else if (!session.user.empty()) {
    const User* user = state.user(session.account, session.user);
    if (user == nullptr || user->id != session.holder_id) return nullptr;
    principal = user_principal(state, *user);
  } else {
    principal = root_principal(state, session.account);
  }
  if (session.role.empty() && !session.name.empty()) {
    // Bucket policy statements about the user also apply to the user's session.
    principal->role_arn = principal->arn;
    principal->arn = access::federated_arn(session.account, session.name);
    principal->user_id = session.account + ":" + session.name;
    principal->username.clear();
  }
  // A session with its own tags keeps them as they were at its creation.
  if (!session.role.empty() || !session.tags.empty()) principal->tags = session.tags;
  principal->narrowed = session.narrowed;
  principal->token_issued_ms = session.key.created_ms;
  for (size_t i = 0; i < session.policies.size(); ++i) {
    principal->session_policies.push_back(
        {"session policy " + std::to_string(i + 1), session.policies[i].policy});
  }
  return principal;
}

bool is_known_principal(const State& state, std::string_view arn) {
  const auto parsed = access::parse_principal_arn(arn);
  if (!parsed) return false;
  if (parsed->root) return true;
  const size_t type = arn.rfind(':') + 1;
  const std::string_view rest = arn.substr(type);
  constexpr std::string_view kSession = "assumed-role/";
  if (rest.starts_with(kSession)) {
    const std::string_view name = rest.substr(kSession.size());
    return state.role(parsed->account, name.substr(0, name.find('/'))) != nullptr;
  }
  const std::string_view name = rest.substr(rest.rfind('/') + 1);
  if (rest.starts_with("user/")) {
    const User* user = state.user(parsed->account, name);
    return user != nullptr && user_arn(*user) == arn;
  }
  if (rest.starts_with("role/")) {
    const Role* role = state.role(parsed->account, name);
    return role != nullptr && role_arn(*role) == arn;
  }
  return true;
}

std::shared_ptr<const access::Credential> credential_of(const State& state, const OwnerKey& owner,
                                                        std::string_view access_key) {
  const std::string stamp = stamp_of(state, owner, access_key);
  if (stamp.empty()) return nullptr;
  const auto credential = [&](const std::string& secret, std::shared_ptr<access::Principal> who) {
    (who->token_issued_ms == 0 ? who->access_key : who->session_key) = access_key;
    who->key_stamp = stamp;
    return std::make_shared<access::Credential>(
        access::Credential{secret, access::Caller::of(std::move(who))});
  };
  // The options win over a key of the same name in the store.
  if (const std::string* const secret = owner.secret_of(access_key)) {
    return credential(*secret, root_principal(state, owner.account));
  }
  for (const auto& [entry, row] : state.holders_of_key(access_key)) {
    if (const Account* const account = find_in(state.accounts, row)) {
      return credential(account->root_key.secret, root_principal(state, account->id));
    }
    if (const Session* const session = find_in(state.sessions, row)) {
      std::shared_ptr<access::Principal> who = session_principal(state, *session);
      if (who == nullptr) return nullptr;
      auto temporary = credential(session->key.secret, std::move(who));
      temporary->session_token = session->token;
      temporary->expires_ms = session->expires_ms;
      return temporary;
    }
    const User& user = *find_in(state.users, row);
    const std::string root_of(account_of_root(user));
    for (const AccessKey& key : user.keys) {
      if (key.id != access_key) continue;
      auto who = root_of.empty() ? user_principal(state, user) : root_principal(state, root_of);
      who->narrowed = key.policy.has_value();
      if (key.policy) who->session_policies.push_back({"policy of the key", key.policy->policy});
      auto permanent = credential(key.secret, std::move(who));
      permanent->expires_ms = key.expires_ms;
      return permanent;
    }
  }
  return nullptr;
}

}  // namespace strata::iam
