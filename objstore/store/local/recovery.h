// Recovery: begins a generation at startup and brings the drives into agreement, before the store
// serves. The decisions are those of protocol/.
//
// After a crash or a drive's absence, drives have different log positions, and one may have changes
// that no other has. On the drives that are not authoritative for a placement, the rows and blobs
// named by any drive's recent log entries are copied from the authoritative drive, or removed.
// Entries up to a drive's agreed point are skipped. A drive is instead filled while the store
// serves (resync.h) if some log does not reach back that far, if it was being filled when the store
// stopped, if it is an older copy, or if the end of its log is damaged. It is compared in full at
// startup only if too few other drives would remain to know the true state.
//
// When no drive is to be waited for and too few are complete, as after a salvage of most of them,
// each first gets what any of them has (drive_union.h).
//
// At the end every drive gets the markers of a new epoch. A drive that comes back without them
// stands behind all that have them.
//
// Thread rule: one thread, before any drive takes changes.
#pragma once

#include <cstdint>
#include <optional>

#include "objstore/store/local/membership.h"
#include "objstore/store/local/placement.h"
#include "objstore/store/local/protocol/receipts.h"

namespace strata::store::local {

// Keys remembered while logs are compared; with more, everything is compared.
inline constexpr size_t kReconcileKeysMax = 1'000'000;
// Up to this much is written as one batch, whole or not at all; beyond, the drive is marked as
// being filled meanwhile. Less on a small disk.
inline constexpr size_t kRecoveryBatchBytes = 32 * kMiB;

struct Recovered {
  uint64_t start = 0;  // above every sequence on the drives, but for the new epoch's last marker
  // Set if the drives are no majority, and so have no new epoch: their lowest agreed point.
  std::optional<uint64_t> read_only_agreed{};
  std::vector<bool> joining{};  // by member: must be filled from the others; marked so
  uint64_t damaged = 0;         // of those, because a record of their log is damaged
  Receipts receipts{};
};

// kIo with the reasons of the missing drives when too few are left to know what is true.
[[nodiscard]] Result<Recovered> recover(Members& members, const Placement& placement);

}  // namespace strata::store::local
