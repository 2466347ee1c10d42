// Parses the export name suffix by which an NBD client asks to be the only writer.
//
//   db:exclusive       a client with one connection
//   db:exclusive-ID    all connections that name this ID are one client
//
// Export tables lease the name without the suffix. The NBD server does the rest
// (blockdev/export/nbd/write_order.h).
#pragma once

#include <algorithm>
#include <string_view>

#include "common/base/strings.h"

namespace strata::device {

inline constexpr size_t kClientIdBytesMax = 64;  // letters, digits, '.', '_' and '-'

// The views point into the name that was split.
struct ExclusiveName {
  std::string_view plain;
  bool exclusive = false;
  std::string_view client_id = {};  // empty: none
};

// Without a well-formed suffix, the whole name is returned as `plain`.
[[nodiscard]] inline ExclusiveName split_exclusive(std::string_view name) noexcept {
  constexpr std::string_view kAlone = ":exclusive";
  constexpr std::string_view kWithId = ":exclusive-";
  const std::string_view plain = name.substr(0, name.rfind(':'));
  const std::string_view ending = name.substr(plain.size());
  if (ending == kAlone) return {.plain = plain, .exclusive = true};
  if (!ending.starts_with(kWithId)) return {.plain = name};
  const std::string_view id = ending.substr(kWithId.size());
  const auto is_allowed = [](char c) {
    return is_alphanumeric(c) || c == '.' || c == '_' || c == '-';
  };
  if (id.empty() || id.size() > kClientIdBytesMax || !std::ranges::all_of(id, is_allowed)) {
    return {.plain = name};
  }
  return {.plain = plain, .exclusive = true, .client_id = id};
}

}  // namespace strata::device
