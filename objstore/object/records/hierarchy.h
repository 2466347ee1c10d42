// Hierarchy: an API's rules for directories. A write that has them in its conditions also makes the
// key's missing parents, once its other conditions hold.
//
// Thread rule: the callbacks run under the store's locks, and must not block.
#pragma once

#include <functional>
#include <string_view>

#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::object {

// The reason of a kConflict: a key would lie below a file, or a path would change its kind.
inline constexpr std::string_view kReasonPathConflict = "path_conflict";

struct Hierarchy {
  bool refuses_conflicts = false;  // see kReasonPathConflict
  std::function<bool(const ObjectInfo& object)> is_directory{};
  std::function<bool(std::string_view path)> may_make{};  // else that parent stays implied
  // The extras of a new parent. above: its nearest stored ancestor, or null.
  std::function<Result<Extras>(const ObjectInfo* above)> new_directory{};
};

// "a/b" for "a/b/c", and empty for "a".
[[nodiscard]] constexpr std::string_view parent_of(std::string_view key) noexcept {
  const size_t slash = key.rfind('/');
  return key.substr(0, slash == std::string_view::npos ? 0 : slash);
}

}  // namespace strata::object
