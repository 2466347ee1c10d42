// The names of the values that an Error carries from one library to another, for Error::with().
//
// The place that fails attaches them, and each API chooses its elements and sentences by them. They
// survive with_context(), but not an Error that is made anew, stored, or sent to another process.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata {
namespace error_value {

// Tells apart errors that share a reason: a constant from a library's error_variants.h.
inline constexpr std::string_view kVariant = "variant";

// The name of the request header whose value is wrong.
inline constexpr std::string_view kHeader = "header";
// The name of the query parameter whose value is wrong.
inline constexpr std::string_view kParameter = "parameter";
// The name of another input that is wrong or missing, such as an element of a document.
inline constexpr std::string_view kArgument = "argument";
// The input that was refused.
inline constexpr std::string_view kValue = "value";

// What the caller stated, and what was found instead.
inline constexpr std::string_view kStated = "stated";
inline constexpr std::string_view kActual = "actual";
// A size, and the upper or lower limit that it violates.
inline constexpr std::string_view kSizeBytes = "size_bytes";
inline constexpr std::string_view kLimitBytes = "limit_bytes";
// The precondition that does not hold, such as "If-Match".
inline constexpr std::string_view kCondition = "condition";
// What is not implemented.
inline constexpr std::string_view kFeature = "feature";
// The part or tag at fault.
inline constexpr std::string_view kPartNumber = "part_number";
inline constexpr std::string_view kEtag = "etag";
inline constexpr std::string_view kTagKey = "tag_key";

}  // namespace error_value

// Empty if the error has no variant. Valid as long as the error.
[[nodiscard]] inline std::string_view variant_of(const Error& error) noexcept {
  const std::string* const name = error.find(error_value::kVariant);
  return name == nullptr ? std::string_view() : std::string_view(*name);
}

}  // namespace strata
