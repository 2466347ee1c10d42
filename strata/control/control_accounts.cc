// Handles /v1/accounts, /v1/users and /v1/sessions.
#include <fmt/format.h>

#include "objstore/services/iam/accounts.h"
#include "objstore/services/iam/user_admin.h"
#include "strata/control/object_routes.h"
#include "strata/routes/access.h"

namespace strata::app {
namespace {

routes::Account describe_account(const iam::Account& account, routes::NewKeys keys = {}) {
  return {account.id, account.name, account.canonical_id, account.created_ms, std::move(keys)};
}

Result<routes::Account> make_account(const AccessDeps& deps, const iam::NewAccount& wanted) {
  TRY_ASSIGN(const iam::Account account,
             deps.loops.run(
                 iam::create_account(deps.directory, wanted, deps.clock.wall_now(), deps.random)));
  return describe_account(account, {account.root_key.id, account.root_key.secret});
}

Status delete_account(const AccessDeps& deps, const gateway::Named& request) {
  const auto account = iam::find_account(*deps.directory.state(), request.name);
  if (!account) return Error(Code::kNotFound, "there is no account " + request.name);
  TRY_ASSIGN(const std::vector<object::BucketInfo> buckets,
             deps.loops.run(deps.objects.list_buckets()));
  for (const object::BucketInfo& bucket : buckets) {
    if (bucket.owner != account->id) continue;
    return Error(Code::kConflict,
                 fmt::format("the account owns the bucket {}: delete it first", bucket.name));
  }
  TRY(deps.loops.run(iam::delete_account(deps.directory, account->id)));
  return {};
}

routes::AccountList describe_accounts(const AccessDeps& deps) {
  const std::string& owner = deps.directory.owner_account();
  routes::AccountList list;
  list.accounts.push_back({owner, "(the server's own keys)", deps.directory.canonical_id(owner)});
  const auto state = deps.directory.state();
  for (const auto& [row, one] : state->accounts) list.accounts.push_back(describe_account(*one));
  return list;
}

routes::User describe_user(const iam::User& user) {
  routes::User out{user.name, iam::user_arn(user), user.created_ms, user.attached, user.groups};
  for (const iam::AccessKey& key : user.keys) out.access_keys.push_back(key.id);
  return out;
}

Result<routes::User> attach_to(const AccessDeps& deps, const routes::UserPolicies& request) {
  TRY_ASSIGN(const std::string account, account_id(deps.directory, request.account));
  TRY_ASSIGN(const iam::User user, deps.loops.run(iam::attach_policies(
                                       deps.directory, account, request.name, request.policies)));
  return describe_user(user);
}

Result<routes::User> make_account_user(const AccessDeps& deps, iam::NewUser wanted) {
  TRY_ASSIGN(wanted.account, account_id(deps.directory, wanted.account));
  TRY_ASSIGN(const iam::User user,
             deps.loops.run(iam::make_user(deps.directory, std::move(wanted), deps.clock.wall_now(),
                                           deps.random)));
  routes::User out = describe_user(user);
  out.keys = {user.keys.at(0).id, user.keys.at(0).secret};
  return out;
}

Result<routes::UserList> describe_users(const AccessDeps& deps, const routes::AccountName& of) {
  TRY_ASSIGN(const std::string account, account_id(deps.directory, of.account));
  routes::UserList list;
  const auto state = deps.directory.state();
  for (const iam::User* user : iam::of_account(state->users, iam::rows::user(account, ""))) {
    list.users.push_back(describe_user(*user));
  }
  return list;
}

Result<routes::Revoked> revoke_as_asked(const AccessDeps& deps, iam::Revocation wanted) {
  if (wanted.account != "-" && wanted.user.empty() && wanted.role.empty()) {
    return Error(Code::kInvalidArgument, "an account needs a user or a role");
  }
  TRY_ASSIGN(wanted.account, account_id(deps.directory, wanted.account));
  const int64_t now_ms = deps.clock.wall_now().time_since_epoch().count();
  TRY_ASSIGN(const size_t ended,
             deps.loops.run(iam::revoke_sessions(deps.directory, std::move(wanted), now_ms)));
  return routes::Revoked{ended};
}

}  // namespace

Result<std::string> account_id(const iam::Directory& directory, const std::string& name) {
  if (name == "-" || name == directory.owner_account()) return directory.owner_account();
  const auto found = iam::find_account(*directory.state(), name);
  if (!found) return Error(Code::kNotFound, "there is no account " + name);
  return found->id;
}

void add_account_routes(gateway::Router& router, const AccessDeps& deps) {
  router.add(routes::kListAccounts, std::bind_front(describe_accounts, deps));
  router.add(routes::kCreateAccount, std::bind_front(make_account, deps));
  router.add(routes::kDeleteAccount, std::bind_front(delete_account, deps));
  router.add(routes::kListUsers, std::bind_front(describe_users, deps));
  router.add(routes::kCreateUser, std::bind_front(make_account_user, deps));
  router.add(routes::kAttachPolicies, std::bind_front(attach_to, deps));
  router.add(routes::kRevokeSessions, std::bind_front(revoke_as_asked, deps));
  router.add(routes::kDeleteUser, [deps](const routes::UserName& user) -> Status {
    TRY_ASSIGN(const std::string account, account_id(deps.directory, user.account));
    return deps.loops.run(iam::remove_user(deps.directory, account, user.name));
  });
}

}  // namespace strata::app
