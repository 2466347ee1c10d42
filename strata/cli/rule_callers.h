// Compares --caller and --region of `strata fault add` with what the server knows.
#pragma once

#include <string>
#include <vector>

#include "strata/cli/typed_values.h"

namespace strata::app {

// Replaces an account's name in --caller with its number, which is what requests carry. Returns a
// note for each of the two options that matches nothing known. They are not refused: a user may be
// created later, and a client may sign for any region. Asks the server of `data`.
[[nodiscard]] std::vector<std::string> settle_caller_and_region(const std::string& data,
                                                                GivenOptions& given);

}  // namespace strata::app
