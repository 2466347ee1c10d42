// Lists the operations and resolves their targets.
#include "objstore/services/iam/operation_table.h"

namespace strata::iam {

namespace {

using namespace gateway::presets;

constexpr bool kWithResult = true;
constexpr bool kNoResult = false;

// A mutating operation stores the entity afterwards.
template <typename Entity, typename Run>
Status on_entity(ApiCall& call, Result<Entity> found, Run run) {
  TRY_ASSIGN(Entity entity, std::move(found));
  TRY(run(call, entity));
  if (call.draft != nullptr) call.draft->put(std::move(entity));
  return {};
}

template <auto kRun>
Status on_identity(ApiCall& call) {
  if (call.target == Target::kUser) return on_entity(call, need_user(call), kRun);
  if (call.target == Target::kGroup) return on_entity(call, need_group(call), kRun);
  return on_entity(call, need_role(call), kRun);
}

template <auto kRun>
Status on_tags(ApiCall& call) {
  const auto run = [](ApiCall& same, auto& entity) { return kRun(same, entity.tags); };
  if (call.target == Target::kUser) return on_entity(call, need_user(call), run);
  if (call.target == Target::kRole) return on_entity(call, need_role(call), run);
  Result<ManagedPolicy> policy = need_policy(call);
  if (call.draft != nullptr && policy.ok() && policy->account != call.account()) {
    return Error(Code::kPermissionDenied, code::kAccessDenied,
                 "Tags of AWS managed policies cannot be changed.");
  }
  return on_entity(call, std::move(policy), run);
}

// clang-format off
constexpr QueryOperation kOperations[] = {
    {{"CreateUser", kFreeWrite}, Target::kUser, create_user},
    {{"GetUser", kFreeGet}, Target::kUserOrCaller, get_user},
    {{"ListUsers", kFreeList}, Target::kAccount, list_users},
    {{"UpdateUser", kFreeWrite}, Target::kUser, update_user, kNoResult},
    {{"DeleteUser", kDeletes}, Target::kUser, delete_user, kNoResult},
    {{"GetAccountSummary", kFreeGet}, Target::kAccount, get_account_summary},
    {{"CreateAccessKey", kFreeWrite.not_idempotent()}, Target::kUserOrCaller, create_access_key},
    {{"ListAccessKeys", kFreeList}, Target::kUserOrCaller, list_access_keys},
    {{"UpdateAccessKey", kFreeWrite}, Target::kUserOrCaller, update_access_key, kNoResult},
    {{"DeleteAccessKey", kDeletes}, Target::kUserOrCaller, delete_access_key, kNoResult},
    {{"CreateGroup", kFreeWrite}, Target::kGroup, create_group},
    {{"GetGroup", kFreeGet}, Target::kGroup, get_group},
    {{"ListGroups", kFreeList}, Target::kAccount, list_groups},
    {{"UpdateGroup", kFreeWrite}, Target::kGroup, update_group, kNoResult},
    {{"DeleteGroup", kDeletes}, Target::kGroup, delete_group, kNoResult},
    {{"AddUserToGroup", kFreeWrite}, Target::kGroup, add_user_to_group, kNoResult},
    {{"RemoveUserFromGroup", kFreeWrite}, Target::kGroup, remove_user_from_group, kNoResult},
    {{"ListGroupsForUser", kFreeList}, Target::kUser, list_groups_for_user},
    {{"PutUserPolicy", kFreeWrite}, Target::kUser, on_identity<put_inline_policy>, kNoResult},
    {{"GetUserPolicy", kFreeGet}, Target::kUser, on_identity<get_inline_policy>},
    {{"ListUserPolicies", kFreeList}, Target::kUser, on_identity<list_inline_policies>},
    {{"DeleteUserPolicy", kDeletes}, Target::kUser, on_identity<delete_inline_policy>, kNoResult},
    {{"AttachUserPolicy", kFreeWrite}, Target::kUser, on_identity<attach_policy>, kNoResult},
    {{"DetachUserPolicy", kFreeWrite}, Target::kUser, on_identity<detach_policy>, kNoResult},
    {{"ListAttachedUserPolicies", kFreeList}, Target::kUser, on_identity<list_attached_policies>},
    {{"PutGroupPolicy", kFreeWrite}, Target::kGroup, on_identity<put_inline_policy>, kNoResult},
    {{"GetGroupPolicy", kFreeGet}, Target::kGroup, on_identity<get_inline_policy>},
    {{"ListGroupPolicies", kFreeList}, Target::kGroup, on_identity<list_inline_policies>},
    {{"DeleteGroupPolicy", kDeletes}, Target::kGroup, on_identity<delete_inline_policy>, kNoResult},
    {{"AttachGroupPolicy", kFreeWrite}, Target::kGroup, on_identity<attach_policy>, kNoResult},
    {{"DetachGroupPolicy", kFreeWrite}, Target::kGroup, on_identity<detach_policy>, kNoResult},
    {{"ListAttachedGroupPolicies", kFreeList}, Target::kGroup, on_identity<list_attached_policies>},
    {{"PutRolePolicy", kFreeWrite}, Target::kRole, on_identity<put_inline_policy>, kNoResult},
    {{"GetRolePolicy", kFreeGet}, Target::kRole, on_identity<get_inline_policy>},
    {{"ListRolePolicies", kFreeList}, Target::kRole, on_identity<list_inline_policies>},
    {{"DeleteRolePolicy", kDeletes}, Target::kRole, on_identity<delete_inline_policy>, kNoResult},
    {{"AttachRolePolicy", kFreeWrite}, Target::kRole, on_identity<attach_policy>, kNoResult},
    {{"DetachRolePolicy", kFreeWrite}, Target::kRole, on_identity<detach_policy>, kNoResult},
    {{"ListAttachedRolePolicies", kFreeList}, Target::kRole, on_identity<list_attached_policies>},
    {{"ListEntitiesForPolicy", kFreeList}, Target::kPolicy, list_entities_for_policy},
    {{"CreatePolicy", kFreeWrite}, Target::kNewPolicy, create_policy},
    {{"GetPolicy", kFreeGet}, Target::kPolicy, get_policy},
    {{"ListPolicies", kFreeList}, Target::kAccount, list_policies},
    {{"DeletePolicy", kDeletes}, Target::kPolicy, delete_policy, kNoResult},
    {{"CreatePolicyVersion", kFreeWrite.not_idempotent()}, Target::kPolicy, create_policy_version},
    {{"GetPolicyVersion", kFreeGet}, Target::kPolicy, get_policy_version},
    {{"ListPolicyVersions", kFreeList}, Target::kPolicy, list_policy_versions},
    {{"DeletePolicyVersion", kDeletes}, Target::kPolicy, delete_policy_version, kNoResult},
    {{"SetDefaultPolicyVersion", kFreeWrite}, Target::kPolicy, set_default_policy_version, kNoResult},
    {{"CreateRole", kFreeWrite}, Target::kRole, create_role},
    {{"GetRole", kFreeGet}, Target::kRole, get_role},
    {{"ListRoles", kFreeList}, Target::kAccount, list_roles},
    {{"DeleteRole", kDeletes}, Target::kRole, delete_role, kNoResult},
    {{"UpdateRole", kFreeWrite}, Target::kRole, update_role},
    {{"UpdateRoleDescription", kFreeWrite}, Target::kRole, update_role_description},
    {{"UpdateAssumeRolePolicy", kFreeWrite}, Target::kRole, update_assume_role_policy, kNoResult},
    {{"TagUser", kFreeWrite}, Target::kUser, on_tags<tag_entity>, kNoResult},
    {{"UntagUser", kFreeWrite}, Target::kUser, on_tags<untag_entity>, kNoResult},
    {{"ListUserTags", kFreeList}, Target::kUser, on_tags<list_tags>},
    {{"TagRole", kFreeWrite}, Target::kRole, on_tags<tag_entity>, kNoResult},
    {{"UntagRole", kFreeWrite}, Target::kRole, on_tags<untag_entity>, kNoResult},
    {{"ListRoleTags", kFreeList}, Target::kRole, on_tags<list_tags>},
    {{"TagPolicy", kFreeWrite}, Target::kPolicy, on_tags<tag_entity>, kNoResult},
    {{"UntagPolicy", kFreeWrite}, Target::kPolicy, on_tags<untag_entity>, kNoResult},
    {{"ListPolicyTags", kFreeList}, Target::kPolicy, on_tags<list_tags>},
    {{"ListInstanceProfiles", kFreeList}, Target::kAccount, list_instance_profiles},
    {{"ListInstanceProfilesForRole", kFreeList}, Target::kRole, list_instance_profiles_for_role},
    {{"ListAccountAliases", kFreeList}, Target::kAccount, list_account_aliases},
    {{"ListOpenIDConnectProviders", kFreeList}, Target::kAccount, list_open_id_connect_providers},
    {{"ListSAMLProviders", kFreeList}, Target::kAccount, list_saml_providers},
    {{"ListMFADevices", kFreeList}, Target::kUserOrCaller, list_mfa_devices},
    {{"ListVirtualMFADevices", kFreeList}, Target::kAccount, list_virtual_mfa_devices},
    {{"ListSigningCertificates", kFreeList}, Target::kUserOrCaller, list_signing_certificates},
    {{"ListSSHPublicKeys", kFreeList}, Target::kUserOrCaller, list_ssh_public_keys},
    {{"ListServiceSpecificCredentials", kFreeList}, Target::kUserOrCaller, list_service_specific_credentials},
    {{"GetLoginProfile", kFreeGet}, Target::kUserOrCaller, no_login_profile},
    {{"DeleteLoginProfile", kDeletes}, Target::kUserOrCaller, no_login_profile, kNoResult},
    {{"GetCallerIdentity", kFreeGet}, Target::kAccount, get_caller_identity, kWithResult, QueryService::kSts},
    {{"AssumeRole", kFreeWrite.not_idempotent()}, Target::kRoleArn, assume_role, kWithResult, QueryService::kSts},
    {{"GetSessionToken", kFreeWrite.not_idempotent()}, Target::kAccount, get_session_token, kWithResult, QueryService::kSts},
    {{"GetFederationToken", kFreeWrite.not_idempotent()}, Target::kAccount, get_federation_token, kWithResult, QueryService::kSts},
};
// clang-format on

// An existing entity is named as it is stored: look-ups ignore letter case, and policies do not.
std::string arn_of(const access::Caller& caller, std::string_view type, const Identity* existing,
                   const Parameters& parameters, std::string_view name) {
  const std::string prefix = "arn:aws:iam::" + caller.account + ":" + std::string(type);
  if (existing != nullptr) return prefix + existing->path + existing->name;
  const std::string_view path = parameters.text("Path");
  return prefix + std::string(path.empty() ? "/" : path).append(name);
}

}  // namespace

std::span<const QueryOperation> query_operations() noexcept {
  return kOperations;
}

const QueryOperation* find_operation(std::string_view name, QueryService service) {
  for (const QueryOperation& operation : kOperations) {
    if (operation.name == name && operation.service == service) return &operation;
  }
  return nullptr;
}

std::string resource_of(const QueryOperation& operation, const access::Caller& caller,
                        const Parameters& parameters, const State& state) {
  const std::string& account = caller.account;
  switch (operation.target) {
    case Target::kUser:
    case Target::kUserOrCaller: {
      std::string_view name = parameters.text("UserName");
      if (name.empty()) name = caller.principal->username;
      return arn_of(caller, "user", state.user(account, name), parameters, name);
    }
    case Target::kGroup: {
      const std::string_view name = parameters.text("GroupName");
      return arn_of(caller, "group", state.group(account, name), parameters, name);
    }
    case Target::kRole: {
      const std::string_view name = parameters.text("RoleName");
      return arn_of(caller, "role", state.role(account, name), parameters, name);
    }
    case Target::kPolicy:
      return std::string(parameters.text("PolicyArn"));
    case Target::kNewPolicy:
      return arn_of(caller, "policy", nullptr, parameters, parameters.text("PolicyName"));
    case Target::kRoleArn:
      return std::string(parameters.text("RoleArn"));
    case Target::kAccount:
      break;
  }
  return "*";
}

std::optional<std::string> renamed_resource_of(const QueryOperation& operation,
                                               const access::Caller& caller,
                                               const Parameters& parameters, const State& state) {
  const bool of_user = operation.run == update_user;
  const Identity* existing = nullptr;
  if (of_user) existing = state.user(caller.account, parameters.text("UserName"));
  if (operation.run == update_group)
    existing = state.group(caller.account, parameters.text("GroupName"));
  if (existing == nullptr) return std::nullopt;
  const std::string_view name = parameters.text(of_user ? "NewUserName" : "NewGroupName");
  Identity renamed;
  renamed.name = name.empty() ? existing->name : std::string(name);
  const auto path = parameters.find("NewPath");
  renamed.path = path == parameters.end() ? existing->path : path->second;
  if (renamed.path.empty()) renamed.path = "/";
  return arn_of(caller, of_user ? "user" : "group", &renamed, parameters, {});
}

const Tags* tags_of_resource(const QueryOperation& operation, const access::Caller& caller,
                             const Parameters& parameters, const State& state) {
  switch (operation.target) {
    case Target::kUser:
    case Target::kUserOrCaller: {
      std::string_view name = parameters.text("UserName");
      if (name.empty()) name = caller.principal->username;
      const User* user = state.user(caller.account, name);
      return user == nullptr ? nullptr : &user->tags;
    }
    case Target::kRole: {
      const Role* role = state.role(caller.account, parameters.text("RoleName"));
      return role == nullptr ? nullptr : &role->tags;
    }
    case Target::kPolicy: {
      const ManagedPolicy* policy = state.policy_by_arn(parameters.text("PolicyArn"));
      return policy == nullptr ? nullptr : &policy->tags;
    }
    default:
      return nullptr;
  }
}

}  // namespace strata::iam
