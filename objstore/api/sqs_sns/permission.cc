// Evaluates queue and topic policies for callers and sending services.
#include "objstore/api/sqs_sns/permission.h"

#include <fmt/format.h>

#include "common/auth/access/evaluate.h"
#include "common/auth/access/owner.h"
#include "common/base/moto_mode.h"
#include "objstore/api/sqs_sns/queue_encryption.h"

namespace strata::queues {
namespace {

class SourceContext final : public access::GlobalContext {
 public:
  // Both outlive this.
  SourceContext(const access::Principal& service, const access::RequestInfo& known,
                const Source& source)
      : GlobalContext(service, known), source_(source) {}

  [[nodiscard]] Values find(std::string_view key) const override {
    if (key == "aws:sourcearn") return one(source_.arn);
    if (key == "aws:sourceaccount" || key == "aws:sourceowner") return one(source_.account);
    if (key == "aws:principalservicename") return one(source_.service);
    if (key == "aws:principalisawsservice") return one("true");
    return GlobalContext::find(key);
  }

 private:
  const Source& source_;
};

// The result holds no policy if the resource has none.
Result<access::NamedPolicy> policy_of(const Resource* resource) {
  const std::string text = resource == nullptr ? "" : text_at(resource->attributes, "Policy");
  if (text.empty()) return access::NamedPolicy();
  TRY_ASSIGN(access::Policy policy, access::parse_policy(text, access::PolicyKind::kQueue));
  return access::NamedPolicy{"the policy of " + resource->arn,
                             std::make_shared<const access::Policy>(std::move(policy))};
}

Status check_source(const Deps& deps, const Resource& resource, const Source& source) {
  const bool to_queue = service_in_arn(resource.arn) == "sqs";
  const Arn arn = Arn::parse(resource.arn, to_queue ? "sqs" : "sns").value_or(Arn());
  const std::string_view action = to_queue ? "sqs:SendMessage" : "sns:Publish";
  TRY_ASSIGN(const access::NamedPolicy policy, policy_of(&resource));
  bool allowed = arn.account == source.account;
  if (policy.policy) {
    access::Principal service;
    service.arn = source.service;
    const access::RequestInfo info{.secure = true,
                                   .now_ms = deps.clock.wall_now().time_since_epoch().count(),
                                   .region = arn.region,
                                   .resource_account = arn.account};
    const SourceContext context(service, info, source);
    allowed = access::evaluate_policy(policy, service, {action, resource.arn, &context}).effect ==
              access::PolicyEffect::kAllow;
  }
  if (allowed) return {};
  const Error denied(Code::kPermissionDenied,
                     fmt::format("the policy of {} does not allow {} to {} for {}", resource.arn,
                                 action, source.service, source.arn));
  return moto_mode::waive(denied, denied.message);
}

}  // namespace

Status check_caller(const access::Principal& who, access::RequestInfo info,
                    const Operation& operation, const Arn& arn, const Resource* resource) {
  const std::string action = api_of_service(arn.service).action_of(operation);
  TRY_ASSIGN(const access::NamedPolicy policy, policy_of(resource));
  info.region = arn.region;
  info.resource_account = arn.account;
  const access::GlobalContext context(who, info);
  const std::string name = arn.text();
  const access::ResourceSide side{.account = arn.account,
                                  .policy = policy.policy ? &policy : nullptr,
                                  .owner_root_is_exempt = operation.trait == Trait::kRootIsExempt};
  const access::Decision decision = access::evaluate(who, {action, name, &context}, side);
  if (decision.allowed) return {};
  Error denied(Code::kPermissionDenied,
               fmt::format("User: {} is not authorized to perform: {} on resource: {} ({})",
                           who.arn.empty() ? "anonymous" : who.arn, action, name, decision.reason));
  if (!access::is_owner(who, arn.account)) return denied;
  return moto_mode::waive(std::move(denied),
                          fmt::format("{}, which the policy of {} denies", action, name));
}

async::Task<Result<Resource>> find_destination(const Deps& deps, std::string arn, Source source) {
  CO_TRY_ASSIGN(std::optional<Resource> found, co_await deps.catalog.find(arn));
  if (!found) co_return resource_not_found(arn).with_context(arn);
  CO_TRY(check_source(deps, *found, source));
  CO_TRY(co_await check_named_key(deps, *found));
  co_return std::move(*found);
}

}  // namespace strata::queues
