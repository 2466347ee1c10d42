// The bounded JSON parser, used for all JSON input. Length, depth and the number of values are
// checked on the text, before anything is built.
//
// Thread rule: pure.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::codec {

struct JsonLimits {
  size_t bytes_max = 0;
  size_t depth_max = 0;   // of objects and arrays
  size_t values_max = 0;  // the document, each member and each item
};

// Limits for records and responses that this program wrote or accepted before, and for Ceph's
// responses. None of them comes close.
inline constexpr JsonLimits kOwnJson{
    .bytes_max = 256 * kMiB, .depth_max = 64, .values_max = 4'000'000};

// Upper bound on the memory of one parsed value, excluding the bytes of its name and text.
inline constexpr uint64_t kJsonValueBytes = 160;

// kTooLarge past bytes_max; kInvalidArgument past the other limits and for bad syntax.
[[nodiscard]] Result<nlohmann::json> parse_json(std::string_view text, const JsonLimits& limits);
// The same, with null in place of an error.
[[nodiscard]] nlohmann::json json_or_null(std::string_view text, const JsonLimits& limits);
// The same, with members in their order. A name that comes twice in one object is refused too.
[[nodiscard]] Result<nlohmann::ordered_json> parse_ordered_json(std::string_view text,
                                                                const JsonLimits& limits);

// The offset of the first syntax error; nullopt if there is none or a limit is exceeded.
[[nodiscard]] std::optional<size_t> find_json_error(std::string_view text,
                                                    const JsonLimits& limits);

// The values of a tree, as JsonLimits counts them.
[[nodiscard]] size_t count_values(const nlohmann::json& tree);

}  // namespace strata::codec
