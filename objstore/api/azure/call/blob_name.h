// Finds the key that a name with backslashes or empty segments stands for.
//
// Azure reads a backslash in a path as a slash, and a hierarchical namespace drops empty segments.
// S3, GCS and older releases store names as they are, and listings show such keys, so a key that
// exists as written takes precedence.
#pragma once

#include <string>
#include <string_view>

#include "objstore/api/azure/call/call.h"

namespace strata::azure {

[[nodiscard]] inline bool has_backslash(std::string_view name) noexcept {
  return name.find('\\') != std::string_view::npos;
}

// The name by which the Blob API reads the root directory of a hierarchical namespace.
inline constexpr std::string_view kRootBlob = "/";

// Whether the name may stand for another key.
[[nodiscard]] bool has_other_spelling(const Call& call, std::string_view name) noexcept;

// Whether the call's URL ends in a slash that its key does not have.
[[nodiscard]] bool lost_final_slash(const Call& call);

// Looks in the call's container. Authorize the returned key, not `name`.
// who: the identity that was verified for `name`.
[[nodiscard]] async::Task<Result<std::string>> key_of_name(const Call& call, const Identity& who,
                                                           std::string name);

// Call it before removing `key`. If its other spelling is another blob or directory, the
// container remembers to take the name as written, so that a repeated request cannot remove that.
[[nodiscard]] async::Task<Status> pin_name(const Call& call, const std::string& key);

}  // namespace strata::azure
