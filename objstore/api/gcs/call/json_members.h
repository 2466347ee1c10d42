// Reads typed members from JSON settings, with validation and size limits.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/result.h"
#include "objstore/api/gcs/request/json.h"

namespace strata::gcs {

inline constexpr size_t kTextsMax = 1000;  // of one list, as Google has it for prefixes

// Empty if absent or null. `invalid` unless it is a list of at most kTextsMax strings.
[[nodiscard]] Result<std::vector<std::string>> texts_in(const Json& object, const char* name);
// A number that fits 32 bits; some libraries send it as a text.
[[nodiscard]] Result<std::optional<int64_t>> number_in(const Json& object, const char* name);
// Absent and null: none. It may come as a text too.
[[nodiscard]] Result<std::optional<bool>> flag_in(const Json& object, const char* name);
// Null where it is absent. invalid for what is neither an object nor null.
[[nodiscard]] Result<Json> object_in(const Json& object, const char* name);

// Of ASCII letters: Google reads locations, storage classes and times in either case.
[[nodiscard]] std::string upper_case(std::string text);

}  // namespace strata::gcs
