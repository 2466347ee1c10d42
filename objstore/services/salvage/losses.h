// Builds the human-readable reports of the data that a salvage could not recover.
#pragma once

#include "objstore/services/salvage/salvage.h"
#include "objstore/services/salvage/survey.h"

namespace strata::salvage {

// value: of the row on the new drive; empty if it is not there.
[[nodiscard]] Loss loss_of_row(std::string_view key, std::string_view value, Flaw flaw);
[[nodiscard]] Loss loss_of_hole(const Hole& hole);
[[nodiscard]] Loss loss_of_changes(std::string_view cause);
[[nodiscard]] Loss loss_of_bodies(uint64_t count, uint64_t bytes);

}  // namespace strata::salvage
