// Reads members of user-written JSON objects, where numbers may be strings and may carry units.
#pragma once

#include <initializer_list>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::faults {

[[nodiscard]] Error bad_setting(std::string message);

// Rejects non-objects and unknown members. what: the noun for error messages, such as "a rule".
[[nodiscard]] Status check_members(const nlohmann::json& object, std::string_view what,
                                   std::initializer_list<std::string_view> names);

// Each of these is absent where the member is missing or null. Errors name the member.
[[nodiscard]] Result<std::optional<std::string>> text_member(const nlohmann::json& object,
                                                             const char* name);
[[nodiscard]] Result<std::optional<uint64_t>> count_member(const nlohmann::json& object,
                                                           const char* name, uint64_t least,
                                                           uint64_t most);
// "64K", or a number of bytes.
[[nodiscard]] Result<std::optional<uint64_t>> size_member(const nlohmann::json& object,
                                                          const char* name);
// "250ms", or a number of milliseconds; as microseconds, at least one.
[[nodiscard]] Result<std::optional<uint64_t>> time_member(const nlohmann::json& object,
                                                          const char* name, uint64_t us_max);

}  // namespace strata::faults
