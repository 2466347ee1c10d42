// Repairs or rebuilds a drive's damaged index at startup. Single flipped bits are corrected first.
// If that is not enough, the drive gets an empty index and is filled from the other drives,
// provided that these are reliable without it.
//
// Thread rule: one thread, before any drive takes changes.
#pragma once

#include "objstore/store/local/membership.h"

namespace strata::store::local {

// For drives that bear the mark of Drive::mark_index_damaged. With too few good ones beside it, or
// too few that are sound (table_check.h), a marked drive keeps its index: what can still be read of
// it may be all there is. A drive that cannot be rebuilt is left missing, with the reason as its
// state.
void rebuild_damaged(const ReplicaSetOptions& options, Members& members, drive::IndexCache& cache);

}  // namespace strata::store::local
