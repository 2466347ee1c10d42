// Recovery by merging drives that are each incomplete, as after a salvage of most of them: every
// drive gets the newest copy of each row and blob that any drive of the placement has.
//
// Absence from an incomplete drive does not prove a deletion. So a copy is removed only if a
// complete drive has seen its change and lacks it, or if a drive lacks it whose log names a later
// change that the holder has missed.
//
// Thread rule: one thread, before any drive takes changes.
#pragma once

#include <vector>

#include "objstore/store/local/reconcile.h"

namespace strata::store::local {

// Afterwards every drive is complete, and its log has nothing but one new marker. No mark is taken
// off before all drives have everything, so a start that is cut short can do it again.
[[nodiscard]] Status unite_drives(Members& members, const Placement& placement,
                                  const std::vector<LogState>& log_state);

}  // namespace strata::store::local
