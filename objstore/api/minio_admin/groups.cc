// MinIO's groups, which are IAM's.
#include "common/base/parse.h"
#include "objstore/api/minio_admin/operations.h"

namespace strata::minio_admin {
namespace {

struct MembersRequest {
  std::string group;
  std::vector<std::string> members;
  bool remove = false;
  JSON_FIELDS(MembersRequest, group, members, named("isRemove", remove))
};

Result<Json> remove_group(const Call& call, const iam::UserGroup& group) {
  if (call.state.members_of(group.account, group.name).size() != 0) {
    return bad_request(code::kGroupNotEmpty, "The specified group is not empty.");
  }
  call.draft->erase(iam::rows::group(group.account, group.name));
  return Json();
}

}  // namespace

// Adding members creates the group. Removing none removes it.
Result<Json> update_group_members(const Call& call) {
  TRY_ASSIGN(const MembersRequest request, call.read_body<MembersRequest>());
  const Result<iam::UserGroup> existing = call.need_group(request.group);
  TRY_ASSIGN(const iam::UserGroup group,
             existing.ok() || request.remove ? existing : call.new_group(request.group));
  if (request.remove && request.members.empty()) return remove_group(call, group);
  TRY(check_quota(request.members.size(), iam::kListItemsMax, "members in one call"));
  if (!existing.ok()) call.draft->put(group);
  for (const std::string& name : request.members) {
    TRY_ASSIGN(iam::User user, call.need_user(name));
    if (request.remove) {
      user.groups.erase(ascii_lower(group.name));
    } else {
      user.groups.insert(ascii_lower(group.name));
    }
    TRY(check_quota(user.groups.size(), iam::kGroupsOfUserMax, "groups of a user"));
    call.draft->put(std::move(user));
  }
  return Json();
}

Result<Json> set_group_status(const Call& call) {
  TRY_ASSIGN(const iam::UserGroup group, call.need_group(call.query.get("group")));
  TRY_ASSIGN(const bool enabled, parse_enabled(call.query.get("status")));
  if (enabled) return Json();
  return Error(Code::kUnsupported,
               "Strata cannot disable a group. Detach the policies of " + group.name + ".");
}

Result<Json> get_group(const Call& call) {
  TRY_ASSIGN(const iam::UserGroup group, call.need_group(call.query.get("group")));
  std::vector<std::string> members;
  for (const auto& [entry, row] : call.state.members_of(group.account, group.name)) {
    members.push_back(iam::find_in(call.state.users, row)->name);
  }
  return Json{{"name", group.name},
              {"status", "enabled"},
              {"members", members},
              {"policy", joined_policy_names(group)},
              {"updatedAt", iam::iso_time(group.created_ms)}};
}

Result<Json> list_groups(const Call& call) {
  Json names = Json::array();
  for (const iam::UserGroup* group : call.groups()) names.push_back(group->name);
  return names;
}

}  // namespace strata::minio_admin
