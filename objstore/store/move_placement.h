// The placement of the rows that record a migration's state
// (objstore/services/migration/move_markers.h). Store::refuse_changes exempts them, because
// changing them is how the refusal ends.
#pragma once

#include <string_view>

namespace strata::store {

inline constexpr std::string_view kMovePlacement = "strata:moving";

}  // namespace strata::store
