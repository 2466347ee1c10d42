// The admin operations on the IAM directory. Each returns its response; null for an empty one.
#pragma once

#include "objstore/api/minio_admin/call.h"

namespace strata::minio_admin {

// users.cc
[[nodiscard]] Result<Json> add_user(const Call& call);
[[nodiscard]] Result<Json> remove_user(const Call& call);
[[nodiscard]] Result<Json> set_user_status(const Call& call);
[[nodiscard]] Result<Json> get_user(const Call& call);
[[nodiscard]] Result<Json> list_users(const Call& call);

// groups.cc
[[nodiscard]] Result<Json> update_group_members(const Call& call);
[[nodiscard]] Result<Json> set_group_status(const Call& call);
[[nodiscard]] Result<Json> get_group(const Call& call);
[[nodiscard]] Result<Json> list_groups(const Call& call);

// policies.cc
[[nodiscard]] Result<Json> add_policy(const Call& call);
[[nodiscard]] Result<Json> remove_policy(const Call& call);
[[nodiscard]] Result<Json> get_policy(const Call& call);
[[nodiscard]] Result<Json> list_policies(const Call& call);
[[nodiscard]] Result<Json> set_policies(const Call& call);
[[nodiscard]] Result<Json> attach_policies(const Call& call);
[[nodiscard]] Result<Json> detach_policies(const Call& call);

// policy_entities.cc
[[nodiscard]] Result<Json> list_policy_entities(const Call& call);
// The names of the attached policies, separated by commas.
[[nodiscard]] std::string joined_policy_names(const iam::Identity& holder);

// service_accounts.cc
[[nodiscard]] Result<Json> add_service_account(const Call& call);
[[nodiscard]] Result<Json> update_service_account(const Call& call);
[[nodiscard]] Result<Json> remove_service_account(const Call& call);
[[nodiscard]] Result<Json> get_service_account(const Call& call);
[[nodiscard]] Result<Json> list_service_accounts(const Call& call);
[[nodiscard]] Result<Json> list_access_keys(const Call& call);
[[nodiscard]] Result<Json> revoke_tokens(const Call& call);

}  // namespace strata::minio_admin
