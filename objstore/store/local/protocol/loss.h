// Losses: what `--accept-loss` does at a start, to the drives that it names.
//
// One that is not in service is given up. An older copy is no longer waited for, but it stays
// incomplete, like a salvaged drive: it can only add to what the others have.
#pragma once

#include <optional>

#include "objstore/store/local/protocol/authority.h"
#include "objstore/store/local/protocol/proposal.h"

namespace strata::store::local {

// The lists with which a start opens the drives. `found` are the drives whose folders it can use.
[[nodiscard]] Proposal start_proposal(const drive::Identity& record, DriveIds named,
                                      DriveIds found);

// Gives up the named members that are not in service. Returns one that was named by mistake, since
// it is in service and no older copy; the start is refused then.
[[nodiscard]] std::optional<drive::Id128> accept_losses(Proposal& proposal, DriveIds named,
                                                        DriveIds in_service, DriveIds older);

// Corrects the report of an older copy. Not for a store with one copy of everything, which leaves
// an unnamed one out and takes a named one as it is.
void distrust_older_copy(LogState& log, bool named);

// If only a union keeps everything: the drives that prevent it. The start
// is refused then.
[[nodiscard]] std::vector<size_t> drives_to_name(LogStates logs, size_t replicas);

}  // namespace strata::store::local
