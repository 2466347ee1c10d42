// Parses and applies ACL entry operations and builds their responses.
#include "objstore/api/gcs/call/acl_call.h"

#include <algorithm>
#include <utility>

#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

constexpr std::string_view kAnyOwners = "project-owners-";

Error no_entity(const std::string& entity) {
  return {Code::kNotFound, code::kNotFound, "The entity " + entity + " has no role here."};
}

bool same_entity(std::string_view one, std::string_view other) {
  return one == other || (one.starts_with(kAnyOwners) && other.starts_with(kAnyOwners));
}

}  // namespace

AclCall parse_acl_call(const Call& call, const std::string& entity, const Json& document) {
  AclCall what{entity, text_in(document, "role")};
  if (call.operation.method == "POST") what.entity = text_in(document, "entity");
  return what;
}

Status check_acls_enabled(const Call& call) {
  if (call.rules.access->acls_count()) return {};
  return invalid(std::string("Cannot use ACL API to ") + (changes_acl(call) ? "update" : "get") +
                 " policy when uniform bucket-level access is enabled. Read more at "
                 "https://cloud.google.com/storage/docs/uniform-bucket-level-access");
}

Status apply_acl_call(const Call& call, const AclCall& what, access::AclOf of, access::Acl& acl) {
  if (call.operation.method == "DELETE") {
    return revoke_roles(acl, what.entity) ? Status() : Status(no_entity(what.entity));
  }
  if (what.entity.empty() || what.role.empty()) {
    return Error(Code::kInvalidArgument, code::kRequired, "An entry has an entity and a role.");
  }
  return grant_role(acl, of, what.entity, what.role);
}

Result<Response> acl_response(const Call& call, const AclCall& what, const access::Acl& acl,
                              const AclContext& context) {
  if (call.operation.method == "DELETE") return empty_response(204);
  JsonWriter out;
  const access::AclOf of = context.of_objects ? access::AclOf::kObject : access::AclOf::kBucket;
  if (what.entity.empty()) {
    out.open().text("kind", context.of_objects ? "storage#objectAccessControls"
                                               : "storage#bucketAccessControls");
    write_entries(out, "items", acl, context);
    out.close();
    return json_response(std::move(out).take());
  }
  const std::vector<AclEntry> entries = entries_of(acl, of);
  const auto found = std::find_if(entries.begin(), entries.end(), [&](const AclEntry& entry) {
    return same_entity(entry.entity, what.entity);
  });
  if (found == entries.end()) return no_entity(what.entity);
  write_entry(out, *found, context);
  return json_response(std::move(out).take());
}

}  // namespace strata::gcs
