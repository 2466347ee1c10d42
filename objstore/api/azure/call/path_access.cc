// Converts between a path's state and its ACL, and applies POSIX's rules of inheritance.
#include "objstore/api/azure/call/path_access.h"

#include <utility>

#include "objstore/api/azure/call/container_state.h"

namespace strata::azure {

namespace {

unsigned widest_mode(bool directory) {
  return directory ? 0777 : 0666;
}

PosixAcl acl_of_mode(unsigned mode) {
  PosixAcl acl;
  put_mode(mode, acl);
  return acl;
}

// Stores only what differs from the default.
void store_access(unsigned mode, const PosixAcl& acl, BlobState& state) {
  state.mode.reset();
  if (mode != mode_of(state, state.directory)) state.mode = static_cast<uint16_t>(mode);
  state.acl = acl.size() > acl_of_mode(mode).size() ? acl_text(acl) : std::string();
}

}  // namespace

unsigned mode_of(const BlobState& state, bool directory) {
  return state.mode ? *state.mode : widest_mode(directory) & ~kUsualUmask;
}

std::string mode_text(const BlobState& state, bool directory) {
  return mode_letters(mode_of(state, directory)).append(state.acl.empty() ? "" : "+");
}

PosixAcl acl_of(const BlobState& state) {
  return completed(parse_posix_acl(state.acl).value_or(PosixAcl()),
                   acl_of_mode(mode_of(state, state.directory)));
}

void add_access_headers(const BlobState& state, bool directory, http::Headers& headers) {
  headers.add("x-ms-owner", std::string(or_superuser(state.owner)));
  headers.add("x-ms-group", std::string(or_superuser(state.group)));
  headers.add("x-ms-permissions", mode_text(state, directory));
  headers.add("x-ms-acl",
              state.acl.empty() ? acl_text(acl_of_mode(mode_of(state, directory))) : state.acl);
}

void set_mode(unsigned mode, BlobState& state) {
  PosixAcl acl = acl_of(state);
  put_mode(mode, acl);
  store_access(mode, acl, state);
}

void set_acl(const PosixAcl& acl, BlobState& state) {
  store_access(mode_with(acl, mode_of(state, state.directory)), acl, state);
}

std::string creator_of(const Identity& who) {
  if (who.sas) return who.sas->creator;
  return who.token && is_principal(who.token->object_id) ? who.token->object_id : std::string();
}

void inherit_access(const BlobState& parent, const Creation& creation, BlobState& state) {
  state.owner = creation.owner;
  state.group = parent.group;
  const unsigned wanted = creation.mode.value_or(widest_mode(state.directory));
  const PosixAcl defaults = entries_in(AclScope::kDefault, acl_of(parent));
  // A flat namespace takes longer lists, which would not fit into a record twice.
  if (defaults.empty() || !is_within_limits(defaults)) {
    store_access(wanted & ~creation.umask, {}, state);
    return;
  }
  PosixAcl acl = state.directory ? defaults : PosixAcl();
  for (const auto& [name, rights] : defaults) acl[{AclScope::kAccess, name.tag, name.id}] = rights;
  const unsigned mode = wanted & mode_with(acl, kStickyBit);
  put_mode(mode, acl);
  store_access(mode, acl, state);
}

BlobState new_directory_state(const BlobState& parent, const Creation& creation) {
  BlobState state;
  state.directory = true;
  inherit_access(parent, creation, state);
  return state;
}

Result<BlobState> root_state(const object::BucketInfo& bucket) {
  TRY_ASSIGN(const ContainerState container, decode_container(*bucket.settings));
  TRY_ASSIGN(BlobState state, decode_state(container.root));
  state.directory = true;
  return state;
}

async::Task<Result<BlobState>> parent_state(const Call& call) {
  object::VersionName name = call.current();
  for (size_t slash = name.key.rfind('/'); slash != std::string::npos && slash > 0;
       slash = name.key.rfind('/')) {
    name.key.resize(slash);
    const Result<object::ObjectInfo> info = co_await call.service.store.describe(name);
    if (!info.ok() && info.error().code != Code::kNotFound) co_return info.error();
    if (!info.ok()) continue;
    CO_TRY_ASSIGN(BlobState state, state_of(*info));
    if (state.directory) co_return std::move(state);
  }
  co_return root_state(call.bucket);
}

}  // namespace strata::azure
