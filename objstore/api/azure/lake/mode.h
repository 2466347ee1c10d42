// The request headers that set a path's owner, group, mode and ACL.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/api/azure/call/path_access.h"

namespace strata::azure {

// What is empty or absent stays as it is.
struct AccessChange {
  std::string owner{};
  std::string group{};
  std::optional<unsigned> mode{};
  PosixAcl entries{};
  AclEdit edit = AclEdit::kSet;
  bool recursive = false;  // files then pass over the default entries
};

// InvalidHeaderValue.
[[nodiscard]] Result<AccessChange> parse_access_change(const http::Headers& headers,
                                                       AclEdit edit = AclEdit::kSet);
// DefaultAclOnFileNotAllowed; InvalidHeaderValue if the ACL would grow too long.
[[nodiscard]] Status apply_access_change(const AccessChange& change, BlobState& state);

// Sets what a new path inherits from its parent, and then what the headers say.
[[nodiscard]] Status apply_access_headers(const Call& call, const BlobState& parent,
                                          BlobState& state);

}  // namespace strata::azure
