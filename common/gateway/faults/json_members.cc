// Parses text, count, size and duration members.
#include "common/gateway/faults/json_members.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/escape.h"
#include "common/base/parse.h"

namespace strata::faults {
namespace {

constexpr size_t kSettingBytesMax = 1024;

}  // namespace

Error bad_setting(std::string message) {
  return {Code::kInvalidArgument, std::move(message)};
}

Status check_members(const nlohmann::json& object, std::string_view what,
                     std::initializer_list<std::string_view> names) {
  if (!object.is_object()) return bad_setting(fmt::format("{} is a JSON object", what));
  for (const auto& member : object.items()) {
    if (std::ranges::find(names, member.key()) != names.end()) continue;
    return bad_setting(fmt::format("{} has no '{}'; it has {}", what, escape_text(member.key()),
                                   fmt::join(names, ", ")));
  }
  return {};
}

Result<std::optional<std::string>> text_member(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return std::optional<std::string>();
  if (found->is_number()) return std::optional(found->dump());
  if (found->is_string()) {
    const auto& text = found->get_ref<const std::string&>();
    if (!text.empty() && text.size() <= kSettingBytesMax) return std::optional(text);
  }
  return bad_setting(
      fmt::format("'{}' is a number, or text of 1 to {} bytes", name, kSettingBytesMax));
}

Result<std::optional<uint64_t>> count_member(const nlohmann::json& object, const char* name,
                                             uint64_t least, uint64_t most) {
  TRY_ASSIGN(const std::optional<std::string> text, text_member(object, name));
  if (!text) return std::optional<uint64_t>();
  const std::optional<uint64_t> count = parse_u64(*text);
  if (count && *count >= least && *count <= most) return count;
  return bad_setting(fmt::format("'{}' is a whole number from {} to {}", name, least, most));
}

Result<std::optional<uint64_t>> size_member(const nlohmann::json& object, const char* name) {
  TRY_ASSIGN(const std::optional<std::string> text, text_member(object, name));
  if (!text) return std::optional<uint64_t>();
  const Result<uint64_t> size = parse_size(*text);
  if (!size.ok()) return bad_setting(fmt::format("'{}': {}", name, size.error().message));
  return std::optional(*size);
}

Result<std::optional<uint64_t>> time_member(const nlohmann::json& object, const char* name,
                                            uint64_t us_max) {
  TRY_ASSIGN(const std::optional<std::string> text, text_member(object, name));
  if (!text) return std::optional<uint64_t>();
  double us = 0;
  if (const nlohmann::json& value = object[name]; value.is_number()) {
    us = value.get<double>() * 1000;
  } else if (const Result<uint64_t> ms = parse_duration_ms(*text); ms.ok()) {
    us = static_cast<double>(*ms) * 1000;
  }
  if (us >= 1 && us <= static_cast<double>(us_max)) return std::optional(static_cast<uint64_t>(us));
  return bad_setting(fmt::format("'{}' is a time such as 250ms, above 0 and at most {} s", name,
                                 us_max / 1'000'000));
}

}  // namespace strata::faults
