// The control API's routes for accounts, users, sessions and explanations of access decisions.
//
// An `account` is a name, a number, or "-": the account of the server's own keys.
#pragma once

#include <nlohmann/json.hpp>
#include <set>

#include "common/gateway/route.h"
#include "objstore/services/iam/accounts.h"
#include "objstore/services/iam/revocation.h"
#include "objstore/services/iam/user_admin.h"

namespace strata::app::routes {

// Reads a single string as a list of one.
struct OneOrMore : codec::JsonCodec<std::vector<std::string>> {
  static Status read(const codec::JsonInput& in, std::vector<std::string>& list) {
    if (!in.value.is_string()) return JsonCodec::read(in, list);
    list = {in.value.get<std::string>()};
    return {};
  }
};

// Shown once, when an account or a user is created.
struct NewKeys {
  std::string access_key;
  std::string secret;
  JSON_FIELDS(NewKeys, omit_empty(access_key), omit_empty(secret))
};

struct Account {
  std::string id;
  std::string name;
  std::string canonical_id;
  int64_t created_ms = 0;
  NewKeys keys{};
  JSON_FIELDS(Account, id, name, canonical_id, created_ms, flat(keys))
};

struct AccountList {
  std::vector<Account> accounts;
  JSON_FIELDS(AccountList, accounts)
};

struct NewAccount : iam::NewAccount {
  JSON_FIELDS(NewAccount, required(name), access_key, secret)
};

struct User {
  std::string name;
  std::string arn;
  int64_t created_ms = 0;
  std::set<std::string> policies;
  std::set<std::string> groups;
  std::vector<std::string> access_keys{};
  NewKeys keys{};
  JSON_FIELDS(User, name, arn, created_ms, policies, groups, access_keys, flat(keys))
};

struct UserList {
  std::vector<User> users;
  JSON_FIELDS(UserList, users)
};

struct NewUser : iam::NewUser {
  JSON_FIELDS(NewUser, account, required(name), via<OneOrMore>(policies), access_key, secret)
};

struct AccountName {
  std::string account;
  JSON_FIELDS(AccountName, account)
};

struct UserName {
  std::string account;
  std::string name;
  JSON_FIELDS(UserName, account, name)
};

struct UserPolicies : UserName {
  std::vector<std::string> policies;
  JSON_FIELDS(UserPolicies, account, name, via<OneOrMore>(policies))
};

struct Revocation : iam::Revocation {
  Revocation() { account = "-"; }
  JSON_FIELDS(Revocation, all, account, user, role, access_key)
};

struct Revoked {
  uint64_t temporary_keys = 0;  // sign-ins to the console are not counted
  JSON_FIELDS(Revoked, temporary_keys)
};

struct AccessQuery {
  std::string user;  // a user's name, "role/NAME", "root" or "anonymous"
  std::string action;
  std::string resource;  // an ARN, s3://bucket/key or bucket/key
  std::string account = "-";
  // The request's condition keys: {"aws:SourceIp": "10.0.0.1", "aws:TagKeys": ["a", "b"]}.
  std::map<std::string, nlohmann::json> context;
  JSON_FIELDS(AccessQuery, required(user), required(action), required(resource), account, context)
};

struct AccessExplanation {
  bool allowed = false;
  std::string decision;
  std::vector<std::string> trace;
  JSON_FIELDS(AccessExplanation, allowed, decision, trace)
};

inline constexpr gateway::Route<gateway::Empty, AccountList> kListAccounts{
    {"listAccounts", "GET", "/v1/accounts", "List the accounts"}};
inline constexpr gateway::Route<NewAccount, Account> kCreateAccount{
    {"createAccount", "POST", "/v1/accounts", "Create an account", gateway::Channel::kConsole,
     201}};
inline constexpr gateway::Route<gateway::Named, gateway::Empty> kDeleteAccount{
    {"deleteAccount", "DELETE", "/v1/accounts/{name}", "Delete an account that owns no bucket"}};
inline constexpr gateway::Route<AccountName, UserList> kListUsers{
    {"listUsers", "GET", "/v1/users/{account}", "List an account's users"}};
inline constexpr gateway::Route<NewUser, User> kCreateUser{{"createUser", "POST",
                                                            "/v1/users/{account}", "Create a user",
                                                            gateway::Channel::kConsole, 201}};
inline constexpr gateway::Route<UserPolicies, User> kAttachPolicies{
    {"attachPolicies", "POST", "/v1/users/{account}/{name}", "Give a user more policies"}};
inline constexpr gateway::Route<UserName, gateway::Empty> kDeleteUser{
    {"deleteUser", "DELETE", "/v1/users/{account}/{name}", "Delete a user with its keys"}};
inline constexpr gateway::Route<Revocation, Revoked> kRevokeSessions{
    {"revokeSessions", "POST", "/v1/sessions/revoke", "End sessions before they expire"}};
inline constexpr gateway::Route<AccessQuery, AccessExplanation> kExplainAccess{
    {"explainAccess", "POST", "/v1/explain-access", "Explain why a request is allowed or denied"}};

}  // namespace strata::app::routes
