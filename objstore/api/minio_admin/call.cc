// Validates the arguments of admin calls, and finds or prepares the entities that they name.
#include "objstore/api/minio_admin/call.h"

#include <fmt/format.h>

#include "objstore/api/s3/request/errors.h"

namespace strata::minio_admin {
namespace {

struct EntityKind {
  std::string_view plural;
  std::string_view id_prefix;
  std::string (*row)(std::string_view account, std::string_view name);
  size_t name_bytes_max;
  size_t count_max;
};

template <typename Entity>
Result<Entity> new_entity(const Call& call, const iam::Table<Entity>& table, std::string_view name,
                          const EntityKind& kind) {
  if (!iam::is_name(name, kind.name_bytes_max)) {
    return bad_request(code::kInvalidArgument,
                       fmt::format("Names of {} have 1 to {} letters, digits and +=,.@_-",
                                   kind.plural, kind.name_bytes_max));
  }
  if (const Entity* const other = iam::find_in(table, kind.row(call.account(), name))) {
    return bad_request(code::kInvalidArgument,
                       fmt::format("The name {} is taken, in upper and lower case.", other->name));
  }
  const size_t count = table.with_prefix(kind.row(call.account(), "")).size();
  TRY(check_quota(count + 1, kind.count_max, kind.plural));
  Entity entity;
  entity.account = call.account();
  entity.name = name;
  entity.id = iam::random_id(call.random, kind.id_prefix);
  entity.created_ms = call.now_ms;
  return entity;
}

}  // namespace

gateway::Response json_response(const Json& body) {
  return gateway::text_response(200, "application/json", codec::dump_json(body));
}

Error bad_request(std::string_view code, std::string message) {
  return {Code::kInvalidArgument, code, std::move(message)};
}

Status check_quota(size_t count, size_t most, std::string_view what) {
  if (count <= most) return {};
  return bad_request(code::kInvalidArgument, fmt::format("The limit is {} {}.", most, what));
}

Status check_key(const iam::AccessKey& key) {
  const Status valid = access::check_credential(key.id, key.secret);
  if (valid.ok()) return {};
  const bool id_valid =
      key.id.size() >= access::kAccessKeyBytesMin && access::fits_in_scope(key.id);
  return bad_request(id_valid ? code::kInvalidSecretKey : code::kInvalidAccessKey,
                     valid.error().message);
}

Result<bool> parse_enabled(std::string_view status) {
  if (status == "enabled" || status == "on") return true;
  if (status == "disabled" || status == "off") return false;
  return bad_request(code::kInvalidArgument, "The status must be enabled or disabled.");
}

std::vector<std::string> Call::values(std::string_view parameter) const {
  std::vector<std::string> found;
  for (const auto& [name, value] : query.all()) {
    if (name == parameter) found.emplace_back(value);
  }
  return found;
}

Status Call::check_access_to(std::string_view user) const {
  const bool is_service_account = caller.arn.find(kServiceAccountPath) != std::string::npos;
  if (self_only && (user != caller.username || is_service_account)) return s3::access_denied();
  return {};
}

Result<iam::User> Call::need_user(std::string_view name) const {
  TRY(check_access_to(name));
  const iam::User* const user = state.user(account(), name);
  if (user != nullptr && user->name == name && user->path != kServiceAccountPath) return *user;
  return Error(Code::kNotFound, code::kNoSuchUser, "The specified user does not exist.");
}

Result<iam::UserGroup> Call::need_group(std::string_view name) const {
  const iam::UserGroup* const group = state.group(account(), name);
  if (group != nullptr && group->name == name) return *group;
  return Error(Code::kNotFound, code::kNoSuchGroup, "The specified group does not exist.");
}

std::vector<const iam::User*> Call::users() const {
  std::vector<const iam::User*> all = iam::of_account(state.users, iam::rows::user(account(), ""));
  std::erase_if(all, [](const iam::User* user) { return user->path == kServiceAccountPath; });
  return all;
}

std::vector<const iam::UserGroup*> Call::groups() const {
  return iam::of_account(state.groups, iam::rows::group(account(), ""));
}

bool Call::key_is_taken(std::string_view access_key) const {
  // The owner's configured keys are in no state.
  return state.key_is_taken(access_key) || directory.find(access_key) != nullptr;
}

Result<iam::User> Call::new_user(std::string_view name) const {
  return new_entity(*this, state.users, name,
                    {"users", "AIDA", iam::rows::user, iam::kUserNameBytesMax, iam::kUsersMax});
}

Result<iam::UserGroup> Call::new_group(std::string_view name) const {
  return new_entity(*this, state.groups, name,
                    {"groups", "AGPA", iam::rows::group, iam::kGroupNameBytesMax, iam::kGroupsMax});
}

Result<iam::ManagedPolicy> Call::new_policy(std::string_view name) const {
  return new_entity(
      *this, state.policies, name,
      {"policies", "ANPA", iam::rows::policy, iam::kPolicyNameBytesMax, iam::kPoliciesMax});
}

}  // namespace strata::minio_admin
