// Evaluates roles, trust policies and bucket policies for the server's own deliveries.
#include "objstore/api/s3/delivery/delivery_access.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/strings.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/bucket_config/xml_schema.h"

namespace strata::s3 {
namespace {

// The global condition keys, and some with fixed values.
class DeliveryContext final : public access::GlobalContext {
 public:
  using Fixed = std::map<std::string_view, std::string>;

  DeliveryContext(const access::Principal& principal, const access::RequestInfo& info, Fixed fixed)
      : GlobalContext(principal, info), fixed_(std::move(fixed)) {}

  [[nodiscard]] Values find(std::string_view key) const override {
    const auto found = fixed_.find(key);
    return found == fixed_.end() ? GlobalContext::find(key) : one(found->second);
  }

 private:
  const Fixed fixed_;
};

access::Caller service_caller(std::string_view name) {
  auto principal = std::make_shared<access::Principal>();
  principal->arn = name;
  return access::Caller::of(std::move(principal));
}

DeliveryContext service_context(const Service& service, const access::Principal& who,
                                const BucketRules& source) {
  return {who,
          {.secure = true, .now_ms = service.clock.wall_now().time_since_epoch().count()},
          {{"aws:sourcearn", "arn:aws:s3:::" + source.name},
           {"aws:sourceaccount", source.owner},
           {"aws:principalservicename", who.arn},
           {"aws:principalisawsservice", "true"}}};
}

bool acl_admits_logs(const access::BucketAccess& rules) {
  const auto admits = [](const access::Grant& grant) {
    return grant.grantee.group == access::Group::kLogDelivery &&
           (grant.permission == access::Permission::kWrite ||
            grant.permission == access::Permission::kFullControl);
  };
  return rules.acls_count() && rules.acl && std::ranges::any_of(rules.acl->grants, admits);
}

Status check_file_delivery(const Service& service, const FileDelivery& to, BucketRules target,
                           const object::PutRequest& put) {
  const access::Caller who = service_caller(to.principal);
  const DeliveryContext context = service_context(service, *who.principal, to.source);
  api::Requester requester = delivery_requester(service, who);
  requester.overrides = &context;
  api::ConditionValues stated = encryption_terms(put.encryption);
  stated.values.set("x-amz-acl", "bucket-owner-full-control");
  // These would refuse the service before the policy is read, and so hide a Deny.
  target.requester_pays = false;
  target.restrictions.reset();
  TRY_ASSIGN(const access::Decision decision,
             api::decide(requester, {target, "s3:PutObject", put.key, {}, &stated}, nullptr));
  const bool otherwise = (to.set_by == target.owner && to.set_by == to.source.owner) ||
                         (to.principal == kLogServicePrincipal && acl_admits_logs(*target.access));
  if (decision.allowed || (decision.policy.empty() && otherwise)) return {};
  return Error(Code::kPermissionDenied,
               fmt::format("the policy of {} does not allow s3:PutObject to {} for {}", target.name,
                           to.principal, to.source.name));
}

}  // namespace

void note_who_configures(const Call& call, codec::XmlElement& configuration) {
  if (call.service.checks != Checks::kStrict &&
      access::is_owner(*call.request.caller().principal, call.rules.owner)) {
    bucket_config::set_child(configuration, bucket_config::kSetByElement, call.rules.owner);
  }
}

Status check_pass_role(const Call& call, std::string_view arn) {
  const std::vector<std::string_view> parts = split(arn, ':');
  if (parts.size() != 6 || parts[0] != "arn" || parts[2] != "iam" ||
      !parts[5].starts_with("role/")) {
    return invalid_argument("Role must be the ARN of an IAM role.");
  }
  const access::Caller& caller = call.request.caller();
  if (call.service.checks != Checks::kStrict &&
      access::is_owner(*caller.principal, call.rules.owner)) {
    return {};
  }
  access::RequestInfo info = requester_of(call).request_info;
  info.now_ms = call.service.clock.wall_now().time_since_epoch().count();
  const DeliveryContext context(*caller.principal, info,
                                {{"iam:passedtoservice", std::string(kS3ServicePrincipal)}});
  if (parts[4] == caller.account &&
      access::authorize_own(caller, "iam:PassRole", arn, context).allowed) {
    return {};
  }
  return Error(Code::kPermissionDenied, code::kAccessDenied,
               fmt::format("User: {} is not authorized to perform: iam:PassRole on resource: {}",
                           caller.principal->arn, arn));
}

Result<access::Caller> assume_replication_role(const Service& service, const BucketRules& source,
                                               const std::string& arn, std::string_view set_by) {
  const std::shared_ptr<const iam::State> state = service.directory.state();
  const iam::Role* const role = state->role(source.owner, arn.substr(arn.rfind('/') + 1));
  if (role == nullptr || iam::role_arn(*role) != arn) {
    if (set_by == source.owner)
      return access::Caller::of(iam::root_principal(*state, source.owner));
    return Error(Code::kPermissionDenied, "the bucket's account has no role " + arn);
  }
  const access::Caller who = service_caller(kS3ServicePrincipal);
  const DeliveryContext context = service_context(service, *who.principal, source);
  const access::PolicyResult trust = access::evaluate_policy(
      {arn, role->trust.policy}, *who.principal, {"sts:AssumeRole", arn, &context});
  if (trust.effect != access::PolicyEffect::kAllow) {
    return Error(Code::kPermissionDenied,
                 fmt::format("{} does not trust {}", arn, kS3ServicePrincipal));
  }
  return access::Caller::of(iam::role_principal(*state, *role, "s3-replication"));
}

api::ConditionValues encryption_terms(const std::optional<encryption::Choice>& choice) {
  api::ConditionValues terms;
  const bool kms = choice && choice->method == encryption::Method::kKms;
  terms.values.set("x-amz-server-side-encryption", kms ? "aws:kms" : "AES256");
  if (kms) terms.values.set("x-amz-server-side-encryption-aws-kms-key-id", choice->key_text);
  return terms;
}

api::Requester delivery_requester(const Service& service, const access::Caller& who) {
  return {service, who, {.secure = true}, [] { return api::ConditionValues{.pays = true}; }};
}

async::Task<Result<api::Bucket>> find_delivery_bucket(const Service& service,
                                                      const std::string& name,
                                                      const std::string& account) {
  CO_TRY_ASSIGN(api::Bucket bucket, co_await service.find_bucket(name));
  if (account.empty() || account == bucket.rules.owner) co_return std::move(bucket);
  co_return Error(Code::kPermissionDenied,
                  fmt::format("the bucket {} does not belong to the account {}", name, account));
}

async::Task<Status> deliver_file(const Service& service, const FileDelivery& to, std::string key,
                                 std::string_view content_type, std::string_view content) {
  CO_TRY_ASSIGN(const api::Bucket target,
                co_await find_delivery_bucket(service, to.bucket, to.account));
  object::PutRequest put;
  put.bucket = to.bucket;
  put.key = std::move(key);
  put.attributes.content_type = content_type;
  put.size_bytes = content.size();
  CO_TRY_ASSIGN(put.encryption,
                to.encryption
                    ? bucket_config::permitted_choice(target.settings(), to.encryption)
                    : bucket_config::default_choice(service.key_context(), target.settings()));
  CO_TRY(check_file_delivery(service, to, target.rules, put));
  const access::BucketAccess& rules = *target.rules.access;
  if (!to.grants.empty() && rules.acls_count()) {
    access::Acl acl = access::private_acl(service.directory.canonical_id(target.rules.owner));
    acl.grants.insert(acl.grants.end(), to.grants.begin(), to.grants.end());
    if (rules.block.block_public_acls && access::is_public(acl)) co_return access_denied();
    put.extras.acl = access::encode_acl(acl);
  }
  async::MemorySource body(as_bytes(content));
  CO_TRY(co_await service.store.put(std::move(put), body));
  co_return Status();
}

bool is_lasting_failure(const Error& error) noexcept {
  constexpr Code kLasting[] = {Code::kInvalidArgument, Code::kNotFound,         Code::kConflict,
                               Code::kTooLarge,        Code::kPermissionDenied, Code::kUnsupported};
  return is_one_of(error.code, kLasting);
}

}  // namespace strata::s3
