// Repairs or rebuilds a drive's damaged index at startup. Single flipped bits are corrected first.
// If that is not enough, the drive gets an empty index and is filled from the other drives,
// provided that these are reliable without it.
//
// Thread rule: one thread, before any drive takes changes.
#pragma once

#include "objstore/store/local/membership.h"

namespace strata::store::local {

// Handles the drives marked by Drive::mark_index_damaged. If too few other drives are good or
// verify (table_check.h), a marked drive keeps its index, which may hold the only copies. A drive
// that cannot be rebuilt is left missing, with the reason as its state.
void rebuild_damaged(const ReplicaSetOptions& options, Members& members, drive::IndexCache& cache);

}  // namespace strata::store::local
