// Generations: the valid lists and history of a running store, and each change of them.
//
// Thread rule: one thread at a time, one that may block (Resync::members_mutex).
#pragma once

#include <memory>

#include "objstore/store/local/core.h"
#include "objstore/store/local/drive_generation.h"
#include "objstore/store/local/protocol/history.h"

namespace strata::store::local {

class Generations {
 public:
  Generations(Core& core, drive::Identity record, bool has_epoch)
      : core_(core),
        record_(std::move(record)),
        has_epoch_(has_epoch),
        last_change_(core.order.last_change()) {}

  [[nodiscard]] const drive::Identity& record() const noexcept { return record_; }
  // False while the drives have been no majority since the start. No change may be numbered then.
  [[nodiscard]] bool has_epoch() const noexcept { return has_epoch_; }

  // kIo, with advice, unless the drives in service may decide the proposal. Changes nothing.
  [[nodiscard]] Status check(Proposal proposal) const;
  // Begins a generation on the drives in service of the present view and of `view`, which has the
  // proposal's lists, and puts that view into force.
  [[nodiscard]] Status change(Proposal proposal, std::unique_ptr<View> view);

  // kConflict after a move failed to end: only a start can tell which list is valid.
  [[nodiscard]] Status check_not_switching() const;
  [[nodiscard]] Kinship kinship_of(const drive::Identity& returning) const;
  // kConflict if admit() would refuse the drive. Changes nothing.
  [[nodiscard]] Status check_admits(const drive::Id128& returning) const;
  // Lets a drive that has been opened, and is in no view yet, take part from now on.
  [[nodiscard]] Status admit(drive::Drive& returning);
  // Begins a last generation if there were changes. A copy of a drive that was made while the store
  // served is then known to be older.
  void close();

 private:
  [[nodiscard]] Proposal completed(Proposal proposal, const OpenDrives& drives) const;
  [[nodiscard]] Error no_majority() const;
  [[nodiscard]] Status begin(Proposal proposal, const OpenDrives& drives);

  Core& core_;
  drive::Identity record_;
  bool has_epoch_;
  uint64_t last_change_;  // when the generation began
};

// The members as an identity lists them.
[[nodiscard]] std::vector<drive::MemberRecord> records_of(const std::vector<Assignment>& members);

// Sets the strays mark on the view's drives in service. Call it before rows can become misplaced.
[[nodiscard]] Status mark_strays(Core& core, const View& view);

}  // namespace strata::store::local
