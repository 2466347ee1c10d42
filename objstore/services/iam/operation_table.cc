// Lists the operations and resolves their target ARNs.
#include "objstore/services/iam/operation_table.h"

namespace strata::iam {

namespace {

using namespace gateway::presets;

constexpr bool kWithResult = true;
constexpr bool kNoResult = false;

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
    {{"PutUserPolicy", kFreeWrite}, Target::kUser, put_user_policy, kNoResult},
    {{"GetUserPolicy", kFreeGet}, Target::kUser, get_user_policy},
    {{"ListUserPolicies", kFreeList}, Target::kUser, list_user_policies},
    {{"DeleteUserPolicy", kDeletes}, Target::kUser, delete_user_policy, kNoResult},
    {{"AttachUserPolicy", kFreeWrite}, Target::kUser, attach_user_policy, kNoResult},
    {{"DetachUserPolicy", kFreeWrite}, Target::kUser, detach_user_policy, kNoResult},
    {{"ListAttachedUserPolicies", kFreeList}, Target::kUser, list_attached_user_policies},
    {{"PutGroupPolicy", kFreeWrite}, Target::kGroup, put_group_policy, kNoResult},
    {{"GetGroupPolicy", kFreeGet}, Target::kGroup, get_group_policy},
    {{"ListGroupPolicies", kFreeList}, Target::kGroup, list_group_policies},
    {{"DeleteGroupPolicy", kDeletes}, Target::kGroup, delete_group_policy, kNoResult},
    {{"AttachGroupPolicy", kFreeWrite}, Target::kGroup, attach_group_policy, kNoResult},
    {{"DetachGroupPolicy", kFreeWrite}, Target::kGroup, detach_group_policy, kNoResult},
    {{"ListAttachedGroupPolicies", kFreeList}, Target::kGroup, list_attached_group_policies},
    {{"PutRolePolicy", kFreeWrite}, Target::kRole, put_role_policy, kNoResult},
    {{"GetRolePolicy", kFreeGet}, Target::kRole, get_role_policy},
    {{"ListRolePolicies", kFreeList}, Target::kRole, list_role_policies},
    {{"DeleteRolePolicy", kDeletes}, Target::kRole, delete_role_policy, kNoResult},
    {{"AttachRolePolicy", kFreeWrite}, Target::kRole, attach_role_policy, kNoResult},
    {{"DetachRolePolicy", kFreeWrite}, Target::kRole, detach_role_policy, kNoResult},
    {{"ListAttachedRolePolicies", kFreeList}, Target::kRole, list_attached_role_policies},
    {{"ListEntitiesForPolicy", kFreeList}, Target::kPolicy, list_entities_for_policy},
    {{"CreatePolicy", kFreeWrite}, Target::kAccount, create_policy},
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
    {{"TagUser", kFreeWrite}, Target::kUser, tag_user, kNoResult},
    {{"UntagUser", kFreeWrite}, Target::kUser, untag_user, kNoResult},
    {{"ListUserTags", kFreeList}, Target::kUser, list_user_tags},
    {{"TagRole", kFreeWrite}, Target::kRole, tag_role, kNoResult},
    {{"UntagRole", kFreeWrite}, Target::kRole, untag_role, kNoResult},
    {{"ListRoleTags", kFreeList}, Target::kRole, list_role_tags},
    {{"TagPolicy", kFreeWrite}, Target::kPolicy, tag_policy, kNoResult},
    {{"UntagPolicy", kFreeWrite}, Target::kPolicy, untag_policy, kNoResult},
    {{"ListPolicyTags", kFreeList}, Target::kPolicy, list_policy_tags},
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

std::string_view parameter(const Parameters& parameters, std::string_view name) {
  const auto found = parameters.find(name);
  return found == parameters.end() ? std::string_view() : std::string_view(found->second);
}

// Builds an ARN with the entity's path, or the requested path if the entity does not exist yet.
std::string arn_of(const access::Caller& caller, std::string_view type, std::string_view path,
                   std::string_view name) {
  std::string arn = "arn:aws:iam::" + caller.account + ":";
  arn.append(type).append(path.empty() ? "/" : path).append(name);
  return arn;
}

std::string_view path_of(const Identity* holder, const Parameters& parameters) {
  return holder != nullptr ? std::string_view(holder->path) : parameter(parameters, "Path");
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
      std::string_view name = parameter(parameters, "UserName");
      if (name.empty()) name = caller.principal->username;
      return arn_of(caller, "user", path_of(state.user(account, name), parameters), name);
    }
    case Target::kGroup: {
      const std::string_view name = parameter(parameters, "GroupName");
      return arn_of(caller, "group", path_of(state.group(account, name), parameters), name);
    }
    case Target::kRole: {
      const std::string_view name = parameter(parameters, "RoleName");
      return arn_of(caller, "role", path_of(state.role(account, name), parameters), name);
    }
    case Target::kPolicy:
      return std::string(parameter(parameters, "PolicyArn"));
    case Target::kRoleArn:
      return std::string(parameter(parameters, "RoleArn"));
    case Target::kAccount:
      break;
  }
  return "*";
}

const Tags* tags_of_resource(const QueryOperation& operation, const access::Caller& caller,
                             const Parameters& parameters, const State& state) {
  switch (operation.target) {
    case Target::kUser:
    case Target::kUserOrCaller: {
      std::string_view name = parameter(parameters, "UserName");
      if (name.empty()) name = caller.principal->username;
      const User* user = state.user(caller.account, name);
      return user == nullptr ? nullptr : &user->tags;
    }
    case Target::kRole: {
      const Role* role = state.role(caller.account, parameter(parameters, "RoleName"));
      return role == nullptr ? nullptr : &role->tags;
    }
    case Target::kPolicy: {
      const ManagedPolicy* policy = state.policy_by_arn(parameter(parameters, "PolicyArn"));
      return policy == nullptr ? nullptr : &policy->tags;
    }
    default:
      return nullptr;
  }
}

}  // namespace strata::iam
