// Runs the rounds of a generation (protocol/generation.h) on open drives.
//
// Thread rule: one thread at a time, one that may block.
#pragma once

#include <vector>

#include "objstore/store/local/drive/drive.h"
#include "objstore/store/local/protocol/generation.h"

namespace strata::store::local {

using OpenDrives = std::vector<drive::Drive*>;

[[nodiscard]] std::vector<drive::Identity> identities_of(const OpenDrives& drives);
[[nodiscard]] std::vector<drive::Id128> ids_of(const OpenDrives& drives);

// A drive whose identity cannot be written goes out of service. `id` is random.
[[nodiscard]] Decision begin_generation_on(const OpenDrives& drives, Proposal& proposal,
                                           uint64_t last_sequence, uint64_t id);

// Sets the strays mark if the members have changed since the drive's identity was written: it may
// hold what is no longer its own. Call it before the drive gets the record.
[[nodiscard]] Status mark_strays_if_moved(drive::Drive& drive, const drive::Identity& record);

}  // namespace strata::store::local
