// Reads the paths of an update's mask.
#include "blockdev/api/gce/update_mask.h"

#include <algorithm>

#include "common/base/strings.h"

namespace strata::cloud {
namespace {

// "sizeGb" of "size_gb", and "labels" of "labels.team".
std::string member_of_path(std::string_view path) {
  std::string out;
  bool begins_word = false;
  for (const char c : take_until(path, '.')) {
    if (c != '_' && c != ' ') {
      out += begins_word && is_lower(c) ? static_cast<char>(c - 'a' + 'A') : c;
    }
    begins_word = c == '_';
  }
  return out;
}

}  // namespace

UpdateMask::UpdateMask(const gateway::Parameters& query) {
  for (const auto& [name, value] : query.all()) {
    if (name != "paths" && name != "updateMask") continue;
    for (std::string_view rest = value; !rest.empty();) {
      std::string member = member_of_path(take_until(rest, ','));
      if (member == "*") {
        paths_.clear();
        return;
      }
      if (!member.empty()) paths_.push_back({name, std::move(member)});
    }
  }
}

bool UpdateMask::selects(std::string_view member) const {
  return paths_.empty() ||
         std::ranges::any_of(paths_, [&](const Path& path) { return path.member == member; });
}

}  // namespace strata::cloud
