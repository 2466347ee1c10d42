// Reads the sizes, rates and filters that several commands take, and points out likely slips.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::app {

// As parse_size(). Prints a note for a number without a unit below 1 MiB: other tools count in MiB
// or GiB.
[[nodiscard]] Result<uint64_t> read_typed_size(std::string_view text);

// kInvalidArgument for "+10M", which would be taken as 10M where it means "10M more".
[[nodiscard]] Status check_not_relative(std::string_view what, std::string_view text);

// The options of `fault add` or `trace`, by their names without the dashes.
using GivenOptions = std::map<std::string, std::string>;

// Reduces a URL in --bucket to its bucket, and refuses a --key that is no key. Prints a note for a
// --key that is valid but likely not meant.
[[nodiscard]] Status read_bucket_and_key(GivenOptions& given);

}  // namespace strata::app
