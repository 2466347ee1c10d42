// Managed policies and their versions.
#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "objstore/services/iam/aws_policies.h"
#include "objstore/services/iam/operations.h"
#include "objstore/services/iam/tags.h"

namespace strata::iam {

namespace {

std::string version_id(uint32_t number) {
  return "v" + std::to_string(number);
}

size_t attachment_count(const ApiCall& call, const ManagedPolicy& policy) {
  return call.state.attachments_of(call.account(), policy_arn(policy)).size();
}

// Lists leave the tags out.
void write_policy(const ApiCall& call, const ManagedPolicy& policy, std::string_view element,
                  const Tags& tags = {}) {
  const std::string arn = policy_arn(policy);
  call.xml.open(element).element("PolicyName", policy.name).element("PolicyId", policy.id);
  call.xml.element("Arn", arn).element("Path", policy.path);
  call.xml.element("DefaultVersionId", version_id(policy.default_version));
  call.xml.element("AttachmentCount", uint64_t{attachment_count(call, policy)});
  call.xml.element("PermissionsBoundaryUsageCount", uint64_t{0}).element("IsAttachable", true);
  if (!policy.description.empty()) call.xml.element("Description", policy.description);
  call.xml.element("CreateDate", iso_time(policy.created_ms));
  call.xml.element("UpdateDate", iso_time(policy.updated_ms));
  write_tags(call.xml, tags);
  call.xml.close();
}

void write_version(const ApiCall& call, const ManagedPolicy& policy, const PolicyVersion& version,
                   std::string_view element, bool with_document) {
  call.xml.open(element);
  if (with_document) {
    call.xml.element("Document", codec::uri_encode(version.document.text, true));
  }
  call.xml.element("VersionId", version_id(version.number));
  call.xml.element("IsDefaultVersion", version.number == policy.default_version);
  call.xml.element("CreateDate", iso_time(version.created_ms)).close();
}

Result<uint32_t> need_version(const ApiCall& call, const ManagedPolicy& policy) {
  TRY_ASSIGN(const std::string id, call.need("VersionId", 16));
  const auto number = id.front() == 'v' ? parse_u64(std::string_view(id).substr(1)) : std::nullopt;
  if (!number || *number > UINT32_MAX || policy.find(static_cast<uint32_t>(*number)) == nullptr) {
    return Error(Code::kNotFound, code::kNoSuchEntity,
                 "Policy " + policy_arn(policy) + " version " + id + " does not exist.");
  }
  return static_cast<uint32_t>(*number);
}

// Finds a customer managed policy. AWS managed policies are read-only.
Result<ManagedPolicy> need_own_policy(const ApiCall& call) {
  TRY_ASSIGN(ManagedPolicy policy, need_policy(call));
  if (policy.account == "aws") {
    return Error(Code::kPermissionDenied, code::kAccessDenied,
                 "The policy " + policy_arn(policy) + " belongs to AWS and cannot be changed.");
  }
  return policy;
}

}  // namespace

Status check_usage_filter(const std::string* usage) {
  if (usage == nullptr || *usage == kBoundaryUsage || *usage == "PermissionsPolicy") return {};
  return error(code::kValidationError,
               "PolicyUsageFilter must be PermissionsPolicy or PermissionsBoundary.");
}

Status create_policy(ApiCall& call) {
  TRY_ASSIGN(ManagedPolicy policy,
             new_entity<ManagedPolicy>(call, "PolicyName", kPolicyNameBytesMax, "ANPA"));
  const std::string& name = policy.name;
  TRY_ASSIGN(Document document, need_document(call, "PolicyDocument", access::PolicyKind::kIdentity,
                                              kManagedPolicyBytesMax));
  TRY_ASSIGN(policy.tags, stated_tags(call));
  const std::string key = rows::policy(call.account(), name);
  if (call.state.policies.find(key) != nullptr) {
    return Error(Code::kAlreadyExists, code::kEntityAlreadyExists,
                 "A policy called " + name + " already exists. Duplicate names are not allowed.");
  }
  if (call.state.policies.with_prefix(rows::policy(call.account(), "")).size() >= kPoliciesMax) {
    return error(code::kLimitExceeded, "Cannot exceed quota for PoliciesPerAccount: 1500");
  }
  if (const std::string* text = call.find("Description")) {
    policy.description = text->substr(0, kDescriptionBytesMax);
  }
  policy.updated_ms = call.now_ms();
  policy.versions.push_back({1, std::move(document), call.now_ms()});
  write_policy(call, policy, "Policy", policy.tags);
  call.draft->put(std::move(policy));
  return {};
}

Status get_policy(ApiCall& call) {
  TRY_ASSIGN(const ManagedPolicy policy, need_policy(call));
  write_policy(call, policy, "Policy", policy.tags);
  return {};
}

Status list_policies(ApiCall& call) {
  const std::string* scope = call.find("Scope");
  if (scope != nullptr && *scope != "All" && *scope != "AWS" && *scope != "Local") {
    return error(code::kValidationError, "Scope must be All, AWS or Local.");
  }
  const std::string* usage = call.find("PolicyUsageFilter");
  if (call.strict) TRY(check_usage_filter(usage));
  std::vector<const ManagedPolicy*> policies;
  const auto add = [&](const ManagedPolicy& policy) {
    if (!policy.path.starts_with(call.parameters.text("PathPrefix"))) return;
    // Permissions boundaries are not supported, so no policy is used as one.
    if (usage != nullptr && *usage == kBoundaryUsage) return;
    if (call.parameters.text("OnlyAttached") == "true" && attachment_count(call, policy) == 0)
      return;
    policies.push_back(&policy);
  };
  if (scope == nullptr || *scope != "AWS") {
    for (const ManagedPolicy* policy :
         of_account(call.state.policies, rows::policy(call.account(), ""))) {
      add(*policy);
    }
  }
  if (scope == nullptr || *scope != "Local") {
    for (const ManagedPolicy& policy : aws_policies()) add(policy);
  }
  const auto arn = [](const ManagedPolicy* policy) { return policy_arn(*policy); };
  std::ranges::sort(policies, {}, arn);
  return write_page(call, "Policies", policies, arn,
                    [&](const ManagedPolicy* policy) { write_policy(call, *policy, "member"); });
}

Status delete_policy(ApiCall& call) {
  TRY_ASSIGN(const ManagedPolicy policy, need_own_policy(call));
  if (attachment_count(call, policy) > 0) {
    return Error(Code::kConflict, code::kDeleteConflict,
                 "Cannot delete a policy attached to entities.");
  }
  if (policy.versions.size() > 1) {
    return Error(Code::kConflict, code::kDeleteConflict,
                 "This policy has more than one version. Before you delete a policy, you must "
                 "delete the policy's versions. The default version is deleted with the policy.");
  }
  call.draft->erase(rows::policy(policy.account, policy.name));
  return {};
}

Status create_policy_version(ApiCall& call) {
  TRY_ASSIGN(ManagedPolicy policy, need_own_policy(call));
  // The document comes first, so that nobody deletes a version for one that is then refused.
  TRY_ASSIGN(Document document, need_document(call, "PolicyDocument", access::PolicyKind::kIdentity,
                                              kManagedPolicyBytesMax));
  if (policy.versions.size() >= kPolicyVersionsMax) {
    return error(code::kLimitExceeded,
                 "A managed policy can have up to 5 versions. Before you create a new version, you "
                 "must delete an existing version.");
  }
  PolicyVersion version{++policy.last_version, std::move(document), call.now_ms()};
  if (call.parameters.text("SetAsDefault") == "true") policy.default_version = version.number;
  policy.updated_ms = call.now_ms();
  write_version(call, policy, version, "PolicyVersion", false);
  policy.versions.push_back(std::move(version));
  call.draft->put(std::move(policy));
  return {};
}

Status get_policy_version(ApiCall& call) {
  TRY_ASSIGN(const ManagedPolicy policy, need_policy(call));
  TRY_ASSIGN(const uint32_t number, need_version(call, policy));
  write_version(call, policy, *policy.find(number), "PolicyVersion", true);
  return {};
}

Status list_policy_versions(ApiCall& call) {
  TRY_ASSIGN(const ManagedPolicy policy, need_policy(call));
  const std::vector newest_first(policy.versions.rbegin(), policy.versions.rend());
  const auto number = [](const PolicyVersion& version) { return std::to_string(version.number); };
  return write_unsorted_page(call, "Versions", newest_first, number, [&](const auto& version) {
    write_version(call, policy, version, "member", false);
  });
}

Status delete_policy_version(ApiCall& call) {
  TRY_ASSIGN(ManagedPolicy policy, need_own_policy(call));
  TRY_ASSIGN(const uint32_t number, need_version(call, policy));
  if (number == policy.default_version) {
    return Error(Code::kConflict, code::kDeleteConflict,
                 "Cannot delete the default version of a policy.");
  }
  std::erase_if(policy.versions,
                [&](const PolicyVersion& version) { return version.number == number; });
  policy.updated_ms = call.now_ms();
  call.draft->put(std::move(policy));
  return {};
}

Status set_default_policy_version(ApiCall& call) {
  TRY_ASSIGN(ManagedPolicy policy, need_own_policy(call));
  TRY_ASSIGN(policy.default_version, need_version(call, policy));
  policy.updated_ms = call.now_ms();
  call.draft->put(std::move(policy));
  return {};
}

}  // namespace strata::iam
