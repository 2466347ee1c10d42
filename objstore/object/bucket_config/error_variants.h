// The variants of invalid configurations that AWS has its own sentences for.
// common/base/error_values.h explains variants.
#pragma once

#include <string_view>

namespace strata::bucket_config::variant {

inline constexpr std::string_view kDateNotMidnight = "date_not_midnight";
inline constexpr std::string_view kBadIndexSuffix = "bad_index_suffix";

}  // namespace strata::bucket_config::variant
