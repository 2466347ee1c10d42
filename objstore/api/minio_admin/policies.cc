// MinIO's canned policies as managed policies, and their attachment to users and groups.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/minio_admin/operations.h"
#include "objstore/api/minio_admin/policy_documents.h"
#include "objstore/services/iam/aws_policies.h"

namespace strata::minio_admin {
namespace {

// A built-in policy becomes a managed policy of the account when it is first attached.
struct BuiltInPolicy {
  std::string_view name;
  std::string_view actions;
};
constexpr auto kBuiltInPolicies = std::to_array<BuiltInPolicy>({
    {"consoleAdmin", R"("admin:*","s3:*","strata:Administer")"},
    {"diagnostics", R"("admin:ServerInfo")"},
    {"readonly", R"("s3:GetBucketLocation","s3:GetObject")"},
    {"readwrite", R"("s3:*")"},
    {"writeonly", R"("s3:PutObject")"},
});

struct AttachmentRequest {
  std::vector<std::string> policies;
  std::string user;
  std::string group;
  JSON_FIELDS(AttachmentRequest, policies, user, group)
};

std::string built_in_text(const BuiltInPolicy& policy) {
  return fmt::format(
      R"({{"Version":"2012-10-17","Statement":[{{"Effect":"Allow","Action":[{}],"Resource":["*"]}}]}})",
      policy.actions);
}

const BuiltInPolicy* find_built_in(std::string_view name) {
  for (const BuiltInPolicy& policy : kBuiltInPolicies) {
    if (policy.name == name) return &policy;
  }
  return nullptr;
}

const iam::ManagedPolicy* find_stored(const Call& call, std::string_view name) {
  const auto* policy = iam::find_in(call.state.policies, iam::rows::policy(call.account(), name));
  return policy != nullptr && policy->name == name ? policy : nullptr;
}

// The account's own policy, or else MinIO's, or else AWS's.
Result<iam::ManagedPolicy> need_policy(const Call& call, std::string_view name) {
  if (const iam::ManagedPolicy* const stored = find_stored(call, name)) return *stored;
  if (const BuiltInPolicy* const built_in = find_built_in(name)) {
    TRY_ASSIGN(iam::ManagedPolicy policy, call.new_policy(name));
    TRY_ASSIGN(iam::Document document, translate_policy(built_in_text(*built_in)));
    policy.versions.push_back({1, std::move(document), call.now_ms});
    policy.updated_ms = call.now_ms;
    return policy;
  }
  if (const auto* const of_aws = iam::aws_policy(iam::aws_policy_arn(name))) return *of_aws;
  return Error(Code::kNotFound, code::kNoSuchPolicy, "The canned policy does not exist.");
}

Json document_of(const iam::ManagedPolicy& policy) {
  return codec::json_or_null(policy.find(policy.default_version)->document.text, codec::kOwnJson);
}

// These two return whether the holder changed.
Result<bool> attach(const Call& call, std::string_view name, iam::Identity& holder) {
  TRY_ASSIGN(const iam::ManagedPolicy policy, need_policy(call, name));
  const std::string arn = iam::policy_arn(policy);
  if (call.state.policy_by_arn(arn) == nullptr) call.draft->put(policy);
  const bool added = holder.attached.insert(arn).second;
  TRY(check_quota(holder.attached.size(), iam::kAttachedMax, "policies of a user or group"));
  return added;
}

Result<bool> detach(const Call& call, std::string_view name, iam::Identity& holder) {
  TRY_ASSIGN(const iam::ManagedPolicy policy, need_policy(call, name));
  // `strata user attach` and --init take MinIO's names for AWS's policies.
  const size_t of_aws = holder.attached.erase(iam::aws_policy_arn(name));
  return holder.attached.erase(iam::policy_arn(policy)) + of_aws != 0;
}

Status edit_holder(const Call& call, std::string_view name, bool is_group,
                   const std::function<Status(iam::Identity&)>& edit) {
  const auto apply = [&](auto holder) -> Status {
    if (!holder.ok()) return holder.error();
    TRY(edit(*holder));
    call.draft->put(std::move(*holder));
    return {};
  };
  return is_group ? apply(call.need_group(name)) : apply(call.need_user(name));
}

Result<Json> change_attachments(const Call& call, decltype(attach) change, const char* member) {
  TRY_ASSIGN(const AttachmentRequest request, call.read_body<AttachmentRequest>());
  if (request.policies.empty() || request.user.empty() == request.group.empty()) {
    return bad_request(code::kInvalidArgument, "Name policies, and either a user or a group.");
  }
  TRY(check_quota(request.policies.size(), iam::kListItemsMax, "policies in one call"));
  std::vector<std::string> changed;
  const auto edit = [&](iam::Identity& holder) -> Status {
    for (const std::string& name : request.policies) {
      TRY_ASSIGN(const bool differs, change(call, name, holder));
      if (differs) changed.push_back(name);
    }
    return {};
  };
  const bool is_group = request.user.empty();
  TRY(edit_holder(call, is_group ? request.group : request.user, is_group, edit));
  if (changed.empty()) {
    return bad_request(code::kAlreadyApplied, "The specified policy change is already in effect.");
  }
  return Json{{member, changed}, {"updatedAt", iam::iso_time(call.now_ms)}};
}

}  // namespace

// The document replaces the default version of an existing policy.
Result<Json> add_policy(const Call& call) {
  const std::string_view name = call.query.get("name");
  TRY_ASSIGN(iam::Document document, translate_policy(call.body));
  const bool exists = find_stored(call, name) != nullptr;
  TRY_ASSIGN(iam::ManagedPolicy policy, exists ? need_policy(call, name) : call.new_policy(name));
  if (exists) {
    std::erase_if(policy.versions, [&](const iam::PolicyVersion& version) {
      return version.number == policy.default_version;
    });
    policy.default_version = ++policy.last_version;
  }
  policy.versions.push_back({policy.default_version, std::move(document), call.now_ms});
  policy.updated_ms = call.now_ms;
  call.draft->put(std::move(policy));
  return Json();
}

Result<Json> remove_policy(const Call& call) {
  const std::string_view name = call.query.get("name");
  if (find_built_in(name) != nullptr) {
    return bad_request(code::kInvalidArgument, "A built-in policy cannot be removed.");
  }
  const iam::ManagedPolicy* const policy = find_stored(call, name);
  if (policy == nullptr) return Json();
  if (call.state.attachments_of(call.account(), iam::policy_arn(*policy)).size() != 0) {
    return bad_request(code::kPolicyInUse, "The policy cannot be removed, as it is in use.");
  }
  call.draft->erase(iam::rows::policy(call.account(), name));
  return Json();
}

Result<Json> get_policy(const Call& call) {
  TRY_ASSIGN(const iam::ManagedPolicy policy, need_policy(call, call.query.get("name")));
  if (call.query.get("v") != "2") return document_of(policy);
  return Json{{"PolicyName", policy.name},
              {"Policy", document_of(policy)},
              {"CreateDate", iam::iso_time(policy.created_ms)},
              {"UpdateDate", iam::iso_time(policy.updated_ms)}};
}

Result<Json> list_policies(const Call& call) {
  Json out;
  for (const BuiltInPolicy& policy : kBuiltInPolicies) {
    out[std::string(policy.name)] = codec::json_or_null(built_in_text(policy), codec::kOwnJson);
  }
  const std::string prefix = iam::rows::policy(call.account(), "");
  for (const iam::ManagedPolicy* policy : iam::of_account(call.state.policies, prefix)) {
    out[policy->name] = document_of(*policy);
  }
  return out;
}

Result<Json> set_policies(const Call& call) {
  const auto replace = [&call](iam::Identity& holder) -> Status {
    holder.attached.clear();
    for (const std::string_view name : split(call.query.get("policyName"), ',')) {
      if (trim(name).empty()) continue;
      const Result<bool> added = attach(call, trim(name), holder);
      if (!added.ok()) return added.error();
    }
    return {};
  };
  TRY(edit_holder(call, call.query.get("userOrGroup"), call.query.get("isGroup") == "true",
                  replace));
  return Json();
}

Result<Json> attach_policies(const Call& call) {
  return change_attachments(call, attach, "policiesAttached");
}

Result<Json> detach_policies(const Call& call) {
  return change_attachments(call, detach, "policiesDetached");
}

}  // namespace strata::minio_admin
