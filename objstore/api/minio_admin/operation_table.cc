// Lists the admin calls and routes requests to them.
#include "objstore/api/minio_admin/operation_table.h"

#include "objstore/api/minio_admin/operations.h"

namespace strata::minio_admin {
namespace {

using namespace gateway::presets;

// clang-format off
constexpr Route kRoutes[] = {
    {{"MinioServerInfo", kFreeGet, "admin:ServerInfo"}, "GET", "info", nullptr, 0, server_info},
    {{"MinioDataUsageInfo", kFreeGet, "admin:DataUsageInfo"}, "GET", "datausageinfo", nullptr, 0, data_usage},
    {{"MinioTrace", kFreeGet, "admin:ServerTrace"}, "GET", "trace", nullptr, kOwnerOnly, trace_requests},
    {{"MinioGetConfig", kFreeGet, "admin:ConfigUpdate"}, "GET", "get-config-kv", nullptr, kEncrypts | kOwnerOnly, get_config},
    {{"MinioSetConfig", kFreeWrite, "admin:ConfigUpdate"}, "PUT", "set-config-kv", nullptr, kDecrypts | kOwnerOnly, set_config},
    {{"MinioResetConfig", kDeletes, "admin:ConfigUpdate"}, "DELETE", "del-config-kv", nullptr, kDecrypts | kOwnerOnly, reset_config},
    {{"MinioService", kFreeWrite, "admin:ServiceRestart"}, "POST", "service", nullptr, 0, control_service},
    {{"MinioAddUser", kFreeWrite, "admin:CreateUser"}, "PUT", "add-user", add_user, kDecrypts | kForSelf},
    {{"MinioRemoveUser", kDeletes, "admin:DeleteUser"}, "DELETE", "remove-user", remove_user},
    {{"MinioSetUserStatus", kFreeWrite, "admin:EnableUser"}, "PUT", "set-user-status", set_user_status},
    {{"MinioGetUserInfo", kFreeGet, "admin:GetUser"}, "GET", "user-info", get_user, kForSelf},
    {{"MinioListUsers", kFreeList, "admin:ListUsers"}, "GET", "list-users", list_users, kEncrypts},
    {{"MinioUpdateGroupMembers", kFreeWrite, "admin:AddUserToGroup"}, "PUT", "update-group-members", update_group_members},
    {{"MinioSetGroupStatus", kFreeWrite, "admin:EnableGroup"}, "PUT", "set-group-status", set_group_status},
    {{"MinioGetGroup", kFreeGet, "admin:GetGroup"}, "GET", "group", get_group},
    {{"MinioListGroups", kFreeList, "admin:ListGroups"}, "GET", "groups", list_groups},
    {{"MinioAddPolicy", kFreeWrite, "admin:CreatePolicy"}, "PUT", "add-canned-policy", add_policy},
    {{"MinioRemovePolicy", kDeletes, "admin:DeletePolicy"}, "DELETE", "remove-canned-policy", remove_policy},
    {{"MinioGetPolicy", kFreeGet, "admin:GetPolicy"}, "GET", "info-canned-policy", get_policy},
    {{"MinioListPolicies", kFreeList, "admin:ListUserPolicies"}, "GET", "list-canned-policies", list_policies},
    {{"MinioSetPolicy", kFreeWrite, "admin:AttachUserOrGroupPolicy"}, "PUT", "set-user-or-group-policy", set_policies},
    {{"MinioAttachPolicy", kFreeWrite, "admin:AttachUserOrGroupPolicy"}, "POST", "idp/builtin/policy/attach", attach_policies, kDecrypts | kEncrypts},
    {{"MinioDetachPolicy", kFreeWrite, "admin:AttachUserOrGroupPolicy"}, "POST", "idp/builtin/policy/detach", detach_policies, kDecrypts | kEncrypts},
    {{"MinioGetPolicyEntities", kFreeList, "admin:ListUserPolicies"}, "GET", "idp/builtin/policy-entities", list_policy_entities, kEncrypts},
    {{"MinioAddServiceAccount", kFreeWrite.not_idempotent(), "admin:CreateServiceAccount"}, "PUT", "add-service-account", add_service_account, kDecrypts | kEncrypts | kForSelf},
    {{"MinioUpdateServiceAccount", kFreeWrite, "admin:UpdateServiceAccount"}, "POST", "update-service-account", update_service_account, kDecrypts | kNoContent},
    {{"MinioDeleteServiceAccount", kDeletes, "admin:RemoveServiceAccount"}, "DELETE", "delete-service-account", remove_service_account, kForSelf | kNoContent},
    {{"MinioGetServiceAccount", kFreeGet, "admin:ListServiceAccounts"}, "GET", "info-service-account", get_service_account, kEncrypts | kForSelf},
    {{"MinioGetAccessKey", kFreeGet, "admin:ListServiceAccounts"}, "GET", "info-access-key", get_service_account, kEncrypts | kForSelf},
    {{"MinioListServiceAccounts", kFreeList, "admin:ListServiceAccounts"}, "GET", "list-service-accounts", list_service_accounts, kEncrypts | kForSelf},
    {{"MinioListAccessKeys", kFreeList, "admin:ListServiceAccounts"}, "GET", "list-access-keys-bulk", list_access_keys, kEncrypts | kForSelf},
    {{"MinioRevokeTokens", kDeletes, "admin:RemoveServiceAccount"}, "POST", "revoke-tokens/builtin", revoke_tokens, kForSelf | kNoContent},
};
// clang-format on

}  // namespace

std::span<const Route> admin_routes() noexcept {
  return kRoutes;
}

const Route* find_route(const http::RequestHead& head) {
  const std::string_view path = head.path;
  for (const std::string_view prefix : {"/minio/admin/v3/", "/minio/admin/v4/"}) {
    if (!path.starts_with(prefix)) continue;
    for (const Route& route : kRoutes) {
      if (route.method == head.method && route.path == path.substr(prefix.size())) return &route;
    }
  }
  return nullptr;
}

}  // namespace strata::minio_admin
