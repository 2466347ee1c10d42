// Recovery: brings the drives into agreement at startup, before the store serves.
//
// After a crash or a drive's absence, drives have different log positions, and one may have changes
// that no other has. For each placement, the drive with the highest position is authoritative. It
// has every successful change, because success needs a majority and every drive in service, and
// because each drive applies a prefix of the changes meant for it.
//
// On the placement's other drives, the rows and blobs named by any drive's recent log entries are
// copied from the authoritative drive, or removed. Entries up to a drive's agreed point are
// skipped. A drive is instead filled while the store serves (resync.h) if some log does not reach
// back that far, if it was being filled when the store stopped, or if the end of its log is
// damaged. It is compared in full at startup only if too few other drives would remain to know the
// true state.
//
// Recovery does not wait for drives that were declared lost (drive::MemberRecord::is_lost): the
// most advanced of the others is authoritative. With one replica each drive is authoritative for
// its own data, and a missing drive makes only that data unavailable.
//
// When no drive is to be waited for and too few are complete, as after a salvage of most of them,
// each first gets what any of them has (drive_union.h).
//
// At the end every drive gets the marker of a new epoch. A drive that comes back without it stands
// behind all that have it.
//
// Thread rule: one thread, before any drive takes changes.
#pragma once

#include <cstdint>

#include "objstore/store/local/membership.h"
#include "objstore/store/local/placement.h"

namespace strata::store::local {

// Keys remembered while logs are compared; with more, everything is compared.
inline constexpr size_t kReconcileKeysMax = 1'000'000;
// Up to this much is written as one batch, whole or not at all; beyond, the drive is marked as
// being filled meanwhile. Less on a small disk.
inline constexpr size_t kRecoveryBatchBytes = 32 * kMiB;

struct Recovered {
  uint64_t start = 0;         // the sequence of the new epoch's marker
  std::vector<bool> joining;  // by member: must be filled from the others; marked so
  uint64_t damaged = 0;       // of those, because a record of their log is damaged
};

// kIo with the reasons of the missing drives when too few are left to know what is true.
[[nodiscard]] Result<Recovered> recover(Members& members, const Placement& placement);

}  // namespace strata::store::local
