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
  // One of them was acknowledged, or may have been together with a drive that is lost. The drive is
  // then of another history. Otherwise they were under way, and are undone.
  bool acknowledged = false;
};
[[nodiscard]] Divergence divergence_of(const drive::Identity& drive, const ChangeLog& log,
                                       const drive::Identity& record);

// For a start without some members: the complete ones of which one must be an older copy, because
// too many lack a change that `log` knows as acknowledged. Empty also if every drive holds
// everything, since the log's own drive then makes up for them.
[[nodiscard]] std::vector<size_t> contradicted_by(const ChangeLog& log,
                                                  const drive::Identity& record, LogStates logs);

}  // namespace strata::store::local
