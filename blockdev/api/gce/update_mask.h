// UpdateMask: the members of its body that an update applies, from `paths` and `updateMask`.
//
// Source: Compute Engine API reference, disks.update. Thread rule: immutable once made.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/gateway/parameters.h"

namespace strata::cloud {

class UpdateMask {
 public:
  struct Path {
    std::string parameter;  // that names it
    std::string member;     // of the resource itself, spelled as in JSON
  };

  UpdateMask() = default;
  explicit UpdateMask(const gateway::Parameters& query);

  // An empty mask selects every member, as "*" does.
  [[nodiscard]] bool selects(std::string_view member) const;
  [[nodiscard]] const std::vector<Path>& paths() const noexcept { return paths_; }

 private:
  std::vector<Path> paths_;
};

}  // namespace strata::cloud
