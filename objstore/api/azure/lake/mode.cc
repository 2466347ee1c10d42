// Parses x-ms-owner, -group, -permissions, -umask and -acl, and applies them to a path's state.
#include "objstore/api/azure/lake/mode.h"

#include <utility>

#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

Result<std::string> principal_header(const http::Headers& headers, std::string_view name) {
  if (!is_principal(headers.get(name))) return bad_header(name);
  return std::string(headers.get(name));
}

Status apply_entries(const AccessChange& change, BlobState& state) {
  const PosixAcl entries =
      state.directory ? change.entries : entries_in(AclScope::kAccess, change.entries);
  if (entries.size() < change.entries.size() && !change.recursive) {
    return refuse("DefaultAclOnFileNotAllowed");
  }
  if (entries.empty()) return {};
  const PosixAcl acl = edited(acl_of(state), change.edit, entries);
  if (!is_within_limits(acl)) {
    return refuse(code::kInvalidHeader,
                  "x-ms-acl: an access or default ACL has at most 32 entries and 2 KiB.");
  }
  set_acl(acl, state);
  return {};
}

}  // namespace

Result<AccessChange> parse_access_change(const http::Headers& headers, AclEdit edit) {
  AccessChange change{.edit = edit};
  TRY_ASSIGN(change.owner, principal_header(headers, "x-ms-owner"));
  TRY_ASSIGN(change.group, principal_header(headers, "x-ms-group"));
  if (const std::string_view mode = headers.get("x-ms-permissions"); !mode.empty()) {
    change.mode = parse_mode(mode);
    if (!change.mode) return bad_header("x-ms-permissions");
  }
  const std::string_view acl = headers.get("x-ms-acl");
  std::optional<PosixAcl> entries =
      edit == AclEdit::kRemove ? parse_removable_entries(acl) : parse_posix_acl(acl);
  if (!entries) return bad_header("x-ms-acl");
  change.entries = std::move(*entries);
  return change;
}

Status apply_access_change(const AccessChange& change, BlobState& state) {
  if (!change.owner.empty()) state.owner = change.owner;
  if (!change.group.empty()) state.group = change.group;
  if (change.mode) set_mode(*change.mode, state);
  return apply_entries(change, state);
}

Status apply_access_headers(const Call& call, const BlobState& parent, BlobState& state) {
  TRY_ASSIGN(AccessChange change, parse_access_change(call.headers()));
  const std::string_view masked = call.headers().get("x-ms-umask");
  const std::optional<unsigned> umask = masked.empty() ? kUsualUmask : parse_octal_mode(masked);
  if (!umask) return bad_header("x-ms-umask");
  inherit_access(parent, {creator_of(call.identity), std::exchange(change.mode, {}), *umask},
                 state);
  if (!call.service.account.hierarchical && !change.entries.empty()) {
    // Clients of release 0.2.0 may rely on any list being taken, and returned as it was sent.
    set_acl(edited(acl_of(state), AclEdit::kSet, std::exchange(change.entries, {})), state);
    if (!state.acl.empty()) state.acl = call.headers().get("x-ms-acl");
  }
  return apply_access_change(change, state);
}

}  // namespace strata::azure
