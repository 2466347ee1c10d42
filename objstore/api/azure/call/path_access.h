// The owner, group, mode and ACL in a path's state, and how new paths inherit them. They limit only
// the agent of a SAS (lake/agent.h). Everybody else is Azure's superuser: policies decide.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/call/posix_acl.h"

namespace strata::azure {

// Source: "Path - Create".
inline constexpr unsigned kUsualUmask = 0027;

[[nodiscard]] inline std::string_view or_superuser(std::string_view name) noexcept {
  return name.empty() ? "$superuser" : name;
}

[[nodiscard]] unsigned mode_of(const BlobState& state, bool directory);
// "rwxr-x---", with a "+" if the ACL has further entries.
[[nodiscard]] std::string mode_text(const BlobState& state, bool directory);
// Complete, even if the state has only a mode.
[[nodiscard]] PosixAcl acl_of(const BlobState& state);
// Adds the owner, group, permissions and ACL headers.
void add_access_headers(const BlobState& state, bool directory, http::Headers& headers);

// Both keep mode and ACL in step. set_acl() takes a complete ACL, and keeps the sticky bit.
void set_mode(unsigned mode, BlobState& state);
void set_acl(const PosixAcl& acl, BlobState& state);

// The owner of the paths that this caller makes; empty: the superuser.
[[nodiscard]] std::string creator_of(const Identity& who);

// What the creator of a path asks for.
struct Creation {
  std::string owner{};
  std::optional<unsigned> mode{};  // absent: 0777 for a directory, 0666 for a file
  unsigned umask = kUsualUmask;
};
// Gives a new path its parent's group. The parent's default ACL, if any, replaces the umask.
void inherit_access(const BlobState& parent, const Creation& creation, BlobState& state);
// The state of a directory that is made on the way to a new path.
[[nodiscard]] BlobState new_directory_state(const BlobState& parent, const Creation& creation = {});

// The state of a file system's root directory. kCorrupt.
[[nodiscard]] Result<BlobState> root_state(const object::BucketInfo& bucket);
// The state of the nearest real directory above the call's path, or else of the root.
[[nodiscard]] async::Task<Result<BlobState>> parent_state(const Call& call);

}  // namespace strata::azure
