// The placement of the rows that say where a move stands (objstore/transfer/move_marks.h). A store
// that refuses changes still takes those of these rows: they are how the refusal ends.
#pragma once

#include <string_view>

namespace strata::replica {

inline constexpr std::string_view kMovePlacement = "strata:moving";

}  // namespace strata::replica
