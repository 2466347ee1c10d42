// Handles /v1/accounts and /v1/users.
#include "strata/control/control_accounts.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "objstore/services/iam/accounts.h"
#include "objstore/services/iam/user_admin.h"
#include "strata/control/control_access.h"

namespace strata::app {
namespace {

ControlResponse access_response(const Result<nlohmann::json>& result, int status = 200) {
  if (!result.ok()) return control_error(result.error());
  return {status, codec::dump_json(*result)};
}

ControlResponse access_response(const Status& status) {
  return status.ok() ? ControlResponse{200, "{}"} : control_error(status.error());
}

// What follows the prefix of a route: "/-/alice" gives "-" and "alice".
struct PathRest {
  std::string first;
  std::string second;
};
PathRest rest_of(const std::string& path, std::string_view prefix) {
  PathRest rest;
  if (path.size() <= prefix.size() + 1) return rest;
  const std::string tail = path.substr(prefix.size() + 1);
  const size_t slash = tail.find('/');
  rest.first = tail.substr(0, slash);
  if (slash != std::string::npos) rest.second = tail.substr(slash + 1);
  return rest;
}

Error wrong_access_method(const std::string& path, std::string_view methods) {
  return Error(Code::kUnsupported, fmt::format("{} takes {}", path, methods));
}

template <typename Wanted>
Status read_keys(const nlohmann::json& request, Wanted& wanted) {
  if (request.contains("access_key")) {
    TRY_ASSIGN(wanted.access_key, codec::json_string(request, "access_key"));
  }
  if (request.contains("secret")) {
    TRY_ASSIGN(wanted.secret, codec::json_string(request, "secret"));
  }
  return {};
}

nlohmann::json account_json(const iam::Account& account) {
  return {{"id", account.id},
          {"name", account.name},
          {"canonical_id", account.canonical_id},
          {"created_ms", account.created_ms}};
}

Result<nlohmann::json> make_account(const AccessDeps& deps, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  iam::NewAccount wanted;
  TRY_ASSIGN(wanted.name, codec::json_string(request, "name"));
  TRY(read_keys(request, wanted));
  TRY_ASSIGN(const iam::Account account,
             deps.loops.run(iam::create_account(deps.directory, std::move(wanted),
                                                deps.clock.wall_now(), deps.random)));
  nlohmann::json out = account_json(account);
  out["access_key"] = account.root_key.id;
  out["secret"] = account.root_key.secret;
  return out;
}

Status delete_account(const AccessDeps& deps, const std::string& name) {
  const auto account = iam::find_account(*deps.directory.state(), name);
  if (!account) return Error(Code::kNotFound, "there is no account " + name);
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

nlohmann::json accounts_json(const iam::Directory& directory) {
  nlohmann::json out;
  out["accounts"] = nlohmann::json::array();
  out["accounts"].push_back({{"id", directory.owner_account()},
                             {"name", "(the server's own keys)"},
                             {"canonical_id", directory.canonical_id(directory.owner_account())},
                             {"created_ms", 0}});
  const auto state = directory.state();
  for (const auto& [row, account] : state->accounts) {
    out["accounts"].push_back(account_json(*account));
  }
  return out;
}

nlohmann::json user_json(const iam::User& user) {
  nlohmann::json out = {{"name", user.name},
                        {"arn", iam::user_arn(user)},
                        {"created_ms", user.created_ms},
                        {"policies", user.attached},
                        {"groups", user.groups}};
  out["access_keys"] = nlohmann::json::array();
  for (const iam::AccessKey& key : user.keys) out["access_keys"].push_back(key.id);
  return out;
}

Result<std::vector<std::string>> policies_in(const nlohmann::json& request) {
  if (!request.is_object()) return Error(Code::kInvalidArgument, "the request must be an object");
  std::vector<std::string> policies;
  for (const nlohmann::json& policy : request.value("policies", nlohmann::json::array())) {
    if (!policy.is_string()) return Error(Code::kInvalidArgument, "a policy is a text");
    policies.push_back(policy.get<std::string>());
  }
  return policies;
}

Result<nlohmann::json> attach_to(const AccessDeps& deps, const std::string& account,
                                 const std::string& name, const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(std::vector<std::string> policies, policies_in(request));
  TRY_ASSIGN(const iam::User user, deps.loops.run(iam::attach_policies(deps.directory, account,
                                                                       name, std::move(policies))));
  return user_json(user);
}

Result<nlohmann::json> make_user(const AccessDeps& deps, const std::string& account,
                                 const std::string& text) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(text, codec::kJsonRequestBytesMax));
  iam::NewUser wanted;
  wanted.account = account;
  TRY_ASSIGN(wanted.name, codec::json_string(request, "name"));
  TRY(read_keys(request, wanted));
  TRY_ASSIGN(wanted.policies, policies_in(request));
  TRY_ASSIGN(const iam::User user,
             deps.loops.run(iam::make_user(deps.directory, std::move(wanted), deps.clock.wall_now(),
                                           deps.random)));
  nlohmann::json out = user_json(user);
  out["access_key"] = user.keys.at(0).id;
  out["secret"] = user.keys.at(0).secret;
  return out;
}

nlohmann::json users_json(const iam::Directory& directory, const std::string& account) {
  nlohmann::json out;
  out["users"] = nlohmann::json::array();
  const auto state = directory.state();
  for (const iam::User* user : iam::of_account(state->users, iam::rows::user(account, ""))) {
    out["users"].push_back(user_json(*user));
  }
  return out;
}

}  // namespace

Result<std::string> account_id(const iam::Directory& directory, const std::string& name) {
  if (name == "-" || name == directory.owner_account()) return directory.owner_account();
  const auto found = iam::find_account(*directory.state(), name);
  if (!found) return Error(Code::kNotFound, "there is no account " + name);
  return found->id;
}

ControlRoute accounts_route(AccessDeps deps) {
  return [deps](const std::string& method, const std::string& path, const std::string& body) {
    const std::string name = rest_of(path, kAccountsPath).first;
    if (name.empty() && method == "GET") {
      return ControlResponse{200, codec::dump_json(accounts_json(deps.directory))};
    }
    if (name.empty() && method == "POST") return access_response(make_account(deps, body), 201);
    if (!name.empty() && method == "DELETE") return access_response(delete_account(deps, name));
    return control_error(
        wrong_access_method(path, name.empty() ? std::string_view("GET and POST") : "DELETE"));
  };
}

ControlRoute users_route(AccessDeps deps) {
  return [deps](const std::string& method, const std::string& path, const std::string& body) {
    const PathRest rest = rest_of(path, kUsersPath);
    const Result<std::string> account = account_id(deps.directory, rest.first);
    if (!account.ok()) return control_error(account.error());
    if (rest.second.empty() && method == "GET") {
      return ControlResponse{200, codec::dump_json(users_json(deps.directory, *account))};
    }
    if (rest.second.empty() && method == "POST") {
      return access_response(make_user(deps, *account, body), 201);
    }
    if (method == "POST") return access_response(attach_to(deps, *account, rest.second, body));
    if (!rest.second.empty() && method == "DELETE") {
      return access_response(
          deps.loops.run(iam::remove_user(deps.directory, *account, rest.second)));
    }
    return control_error(wrong_access_method(
        path, rest.second.empty() ? std::string_view("GET and POST") : "POST and DELETE"));
  };
}

}  // namespace strata::app
