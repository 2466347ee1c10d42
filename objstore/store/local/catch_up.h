// CatchUp: during recovery, finds the rows and blobs in which one drive may differ from the
// authoritative drives (recovery.h), and has them reconciled.
//
// Thread rule: one thread, before any drive takes changes.
#pragma once

#include <vector>

#include "objstore/store/local/reconcile.h"

namespace strata::store::local {

// A record is damaged, not a file of the index: what the drive holds can be compared with others.
[[nodiscard]] bool is_damaged_record(const Error& error);

class CatchUp : RecoveryPart {
 public:
  CatchUp(Members& members, const Placement& placement, const std::vector<LogState>& log_state)
      : RecoveryPart(members), placement_(placement), log_state_(log_state) {}

  // Whether all logs reach back to the target's agreed point.
  [[nodiscard]] bool logs_reach(size_t target) const;
  // Only the keys that the logs name. False if too much has changed, a log is damaged, or another
  // drive fails meanwhile.
  [[nodiscard]] Result<bool> by_log(size_t target, OnNoSpace on_no_space);
  // Every key. Resets the target's log.
  [[nodiscard]] Status by_comparison(size_t target);

 private:
  [[nodiscard]] Status compare_table(size_t target, size_t source, drive::Table table,
                                     Reconciler& reconciler);

  const Placement& placement_;
  const std::vector<LogState>& log_state_;
};

}  // namespace strata::store::local
