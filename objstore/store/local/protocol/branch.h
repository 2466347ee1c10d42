// Branches: tells from a drive's log whether a start went on without a change that was
// acknowledged.
//
// A read quorum has every such change, unless one of its drives is an older copy, or a loss was
// accepted. No generation shows that a copy is older if none has begun since it was made. So each
// start notes where it found the logs, as PostgreSQL notes where a timeline branches off.
#pragma once

#include <functional>
#include <vector>

#include "objstore/store/local/drive/record_format.h"
#include "objstore/store/local/protocol/authority.h"
#include "objstore/store/local/protocol/quorum.h"

namespace strata::store::local {

// What a drive reports of its changes.
struct ChangeLog {
  using Each = std::function<void(const drive::LogRecord&)>;
  // The entries after this sequence, in order.
  std::function<void(uint64_t after, const Each& each)> read;
  // The indexes of the list's members to which a placement belongs.
  std::function<std::vector<size_t>(MemberSpan list, uint64_t placement)> holders;
};

// Notes in the record that this epoch continues the complete logs. Of too many branches, those are
// kept that an absent member must still be compared with.
void add_branch(drive::Identity& record, uint64_t epoch, LogStates logs);

// Whether the last branch counts on a drive that has failed since, and was ahead of another. It
// takes a new generation then, before the others move on.
[[nodiscard]] bool is_branch_outdated(const drive::Identity& record, LogStates logs);

// A drive's changes that the starts without it did not have.
struct Divergence {
  size_t changes = 0;
  bool acknowledged = false;  // the log says that one of them succeeded
};
[[nodiscard]] Divergence divergence_of(const drive::Identity& drive, const ChangeLog& log,
                                       const drive::Identity& record);

// Whether the drive is refused. Otherwise those changes were in flight, and are undone. A server
// that only reads also spares the ones that a lost drive may have shared: its next start takes
// them.
[[nodiscard]] bool is_of_other_history(const Divergence& divergence, const drive::Identity& record,
                                       bool read_only);

}  // namespace strata::store::local
