// Repairs a stored queue that has lost rows, as can happen in a salvage. Body rows are
// authoritative and never deleted; the other rows and the totals are rebuilt from what is left.
//
// Thread rule: one task, which holds the queue's lock. References outlive the task.
#pragma once

#include <string>

#include "objstore/services/queues/queue_transaction.h"

namespace strata::queues {

// Fails with rows_disagree() unless there are as many heads and due rows as the totals say. It
// reads all of those, and changes nothing.
[[nodiscard]] async::Task<Status> check_counts(QueueTransaction& change);

// The progress of a repair.
struct QueueRepair {
  size_t stage = 0;
  std::string from{};  // the row key suffix to resume from
  // Counts of the last step, valid once it is committed.
  size_t lost = 0;      // messages without a body, which are dropped
  size_t restored = 0;  // rows

  [[nodiscard]] bool is_done() const;
};

// Puts the next step into the change, and moves the repair past it.
[[nodiscard]] async::Task<Status> repair_some(QueueTransaction& change, QueueRepair& repair);

}  // namespace strata::queues
