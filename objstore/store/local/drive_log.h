// Shows the log of an open drive to the protocol (protocol/branch.h).
//
// Thread rule: a thread that may block, while the drive takes no changes.
#pragma once

#include "objstore/store/local/drive/drive.h"
#include "objstore/store/local/protocol/branch.h"

namespace strata::store::local {

// Damaged entries are left out. If the log cannot be read for another reason, the drive goes out of
// service. The drive must outlive the result.
[[nodiscard]] ChangeLog change_log_of(drive::Drive& drive);

// Whether the drive's log shows that it is of another history than `record`. If not, the changes
// that it is about to lose are logged. The drive may go out of service, as above.
[[nodiscard]] bool has_diverged(drive::Drive& drive, const drive::Identity& record,
                                bool read_only = false);

}  // namespace strata::store::local
