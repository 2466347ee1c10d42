// Reads string, boolean and list fields, and rejects unknown ones.
#include "strata/init/init_fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace strata::app {

using nlohmann::json;

Status check_keys(const std::string& what, const json& entry,
                  std::initializer_list<std::string_view> known) {
  if (!entry.is_object()) return bad_init(fmt::format("{} must be a table of keys", what));
  for (const auto& [key, value] : entry.items()) {
    if (std::ranges::find(known, key) != known.end()) continue;
    return bad_init(
        fmt::format("{} has the unknown key '{}'; it takes {}", what, key, fmt::join(known, ", ")));
  }
  return {};
}

Result<std::string> text_key(const std::string& what, const json& entry, const char* key,
                             bool needed) {
  const auto found = entry.find(key);
  if (found == entry.end()) {
    if (needed) return bad_init(fmt::format("{} needs the key '{}'", what, key));
    return std::string();
  }
  if (!found->is_string()) return bad_init(fmt::format("{}: '{}' must be a text", what, key));
  return found->get<std::string>();
}

Result<bool> switch_key(const std::string& what, const json& entry, const char* key) {
  const auto found = entry.find(key);
  if (found == entry.end()) return false;
  if (!found->is_boolean()) {
    return bad_init(fmt::format("{}: '{}' must be true or false", what, key));
  }
  return found->get<bool>();
}

Result<std::vector<std::string>> texts_key(const std::string& what, const json& entry,
                                           const char* key) {
  std::vector<std::string> out;
  const auto found = entry.find(key);
  if (found == entry.end()) return out;
  if (!found->is_array()) return bad_init(fmt::format("{}: '{}' must be a list", what, key));
  for (const json& item : *found) {
    if (!item.is_string()) {
      return bad_init(fmt::format("{}: '{}' must be a list of texts", what, key));
    }
    out.push_back(item.get<std::string>());
  }
  return out;
}

}  // namespace strata::app
