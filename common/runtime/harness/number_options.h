// Checks of options that hold a count, a size or a time.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/result.h"

namespace strata::harness {

// Errors name the option. range: the bounds in words, as in "at least 1ms".
[[nodiscard]] Result<uint64_t> option_in_range(std::string_view option,
                                               const Result<uint64_t>& value, uint64_t least,
                                               uint64_t most, std::string_view range);
[[nodiscard]] Result<uint64_t> whole_number(std::string_view text);

}  // namespace strata::harness
