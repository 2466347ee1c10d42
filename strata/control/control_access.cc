// Evaluates policies for the control API: /v1/explain-access, and who may administer the server.
#include <map>

#include "common/auth/access/authorize.h"
#include "common/auth/access/global_context.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/protocol.h"
#include "objstore/api/shared/permission.h"
#include "objstore/services/iam/principals.h"
#include "strata/base/bucket_url.h"
#include "strata/control/access_question.h"
#include "strata/control/object_routes.h"
#include "strata/routes/access.h"

namespace strata::app {
namespace {

Result<access::Caller> find_caller(const iam::Directory& directory, const std::string& account,
                                   const std::string& name) {
  const std::shared_ptr<const iam::State> state = directory.state();
  if (name == "anonymous") return access::Caller::anonymous();
  if (name == "root") return access::Caller::of(iam::root_principal(*state, account));
  constexpr std::string_view kRole = "role/";
  if (name.starts_with(kRole)) {
    const iam::Role* role = state->role(account, name.substr(kRole.size()));
    if (role == nullptr) return Error(Code::kNotFound, "there is no role " + name);
    return access::Caller::of(iam::role_principal(*state, *role, "explained"));
  }
  const iam::User* user = state->user(account, name);
  if (user == nullptr) {
    return Error(Code::kNotFound,
                 "there is no user " + name + ": name a user, role/NAME, root or anonymous");
  }
  return access::Caller::of(iam::user_principal(*state, *user));
}

using Stated = std::map<std::string, std::vector<std::string>, std::less<>>;

// The condition values that the caller supplies for a simulated request.
class SimulatedContext final : public access::Context {
 public:
  explicit SimulatedContext(Stated stated) : stated_(std::move(stated)) {}

  [[nodiscard]] std::optional<std::vector<std::string>> find(std::string_view key) const override {
    const auto found = stated_.find(key);
    return found == stated_.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  const Stated stated_;
};

// The condition keys are in lower case.
Result<Stated> stated_context(const routes::AccessQuery& query) {
  Stated stated;
  for (const auto& [name, value] : query.context) {
    const std::string key = ascii_lower(name);
    if (!access::is_condition_key(key)) {
      return Error(Code::kInvalidArgument, name + " is no condition key that policies may name");
    }
    std::vector<std::string> values;
    TRY(routes::OneOrMore::read({value, name}, values));
    for (std::string& one : values) stated[key].push_back(std::move(one));
  }
  return stated;
}

// The existing object's attributes; empty if there is no such object.
object::Extras object_of(const AccessDeps& deps, const access::Resource& target) {
  if (target.key.empty()) return {};
  object::VersionName name{std::string(target.bucket), std::string(target.key), {}};
  Result<object::ObjectInfo> info = deps.loops.run(deps.objects.describe(std::move(name)));
  return info.ok() ? std::move(info->extras) : object::Extras();
}

access::Resource resource_of(std::string_view named) {
  named = without_bucket_scheme(named);
  if (named == "*") return {};  // as policies write it for an action without a resource
  const std::string_view bucket = take_until(named, '/');
  return {bucket, named};
}

// The same decision as for a request.
Result<access::Decision> decide(const AccessDeps& deps, const access::Caller& caller,
                                const std::string& action, const access::Resource& target,
                                const access::Context& overrides, access::Trace& trace) {
  const api::Service service{deps.objects, deps.directory, deps.clock, deps.region};
  api::Bucket bucket;
  object::Extras object;
  if (!target.bucket.empty() && action != "s3:CreateBucket") {
    TRY_ASSIGN(bucket, deps.loops.run(service.find_bucket(std::string(target.bucket))));
    object = object_of(deps, target);
  }
  return api::decide(
      {.service = service, .caller = caller, .overrides = &overrides},
      {.rules = bucket.rules, .action = action, .key = target.key, .new_bucket = target.bucket},
      &object, &trace);
}

Result<routes::AccessExplanation> explain(const AccessDeps& deps,
                                          const gateway::OperationList& operations,
                                          const routes::AccessQuery& query) {
  TRY_ASSIGN(const std::string account, account_id(deps.directory, query.account));
  TRY_ASSIGN(const access::Caller caller, find_caller(deps.directory, account, query.user));
  TRY_ASSIGN(Stated stated, stated_context(query));
  const SimulatedContext overrides(std::move(stated));
  const access::Resource target = resource_of(query.resource);
  TRY_ASSIGN(const std::string action, action_asked_about(operations, query.action, target));
  access::Trace trace;
  TRY_ASSIGN(const access::Decision decision,
             decide(deps, caller, action, target, overrides, trace));
  if (action != query.action)
    trace.insert(trace.begin(), "in policies, this is the action " + action);
  return routes::AccessExplanation{decision.allowed, decision.explain(), std::move(trace)};
}

}  // namespace

void add_explain_access_route(gateway::Router& router, const AccessDeps& deps,
                              const gateway::OperationList& operations) {
  router.add(routes::kExplainAccess, std::bind_front(explain, deps, std::cref(operations)));
}

bool may_administer(const AccessDeps& deps, const std::string& access_key, std::string_view secret,
                    const http::RequestHead& head) {
  const std::shared_ptr<const access::Credential> credential = deps.directory.find(access_key);
  if (!credential || credential->caller.account != deps.directory.owner_account()) return false;
  if (!digest::equal_constant_time(credential->secret, secret)) return false;
  access::RequestInfo info = gateway::request_info_of(head);
  info.now_ms = deps.clock.wall_now().time_since_epoch().count();
  if (credential->expires_ms != 0 && credential->expires_ms <= info.now_ms) return false;
  info.region = deps.region;
  info.resource_account = deps.directory.owner_account();
  const access::GlobalContext context(*credential->caller.principal, info);
  return access::authorize_own(credential->caller, kAdministerAction, "*", context).allowed;
}

}  // namespace strata::app
