// PendingCommit: tracks one commit from its submission until the last drive has completed it.
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "common/runtime/async/completion.h"
#include "objstore/store/local/core.h"

namespace strata::store::local {

class PendingCommit final : public drive::PendingChange {
 public:
  using Outcome = async::Completion<Result<uint64_t>>;
  // The outcome lives in the frame of the task that awaits it.
  PendingCommit(Core& core, drive::Change change, Outcome& outcome)
      : core_(core), change_(std::move(change)), outcome_(outcome) {}

  // Assigns the change its sequence and queues it on the view's drives; the outcome is set later.
  // Returns false if the view is outdated or a drive has left it, and kBusy, kNoSpace or kIo for a
  // full queue, a full disk or too few drives. In these cases the call has no effect.
  [[nodiscard]] static Result<bool> submit(const std::shared_ptr<PendingCommit>& commit,
                                           const View& view);

  [[nodiscard]] const drive::Change& change() const noexcept override { return change_; }
  void ended(size_t drive_tag, const Status& status) noexcept override;
  void flushed(size_t drive_tag) noexcept override;
  void overdue() noexcept override;

 private:
  // A drive that gets the change.
  struct Target {
    size_t instance;
    drive::Id128 drive;
    bool serving;                // counts for the quorum
    bool awaited;                // the outcome waits for it
    bool in_next = false;        // counts for the quorum of the members after a move
    io::SpaceHold space_hold{};  // until the change has ended there
  };
  void choose_targets(const View& view);
  // False: a drive that is being filled has no space, and has gone out of service.
  [[nodiscard]] Result<bool> hold_space();
  [[nodiscard]] bool can_do_without(size_t instance) const;
  [[nodiscard]] Target* target_of(size_t instance);
  void finish();
  // Call it when every drive has flushed the change or is out of service.
  [[nodiscard]] bool is_durable() const;
  void note_receipts();
  [[nodiscard]] bool has_kept(const Target& target) const;

  Core& core_;
  drive::Change change_;
  Outcome& outcome_;                      // the waiter's; valid until it is set
  std::atomic<bool> outcome_set_{false};  // or is being set now
  std::vector<Target> targets_;           // fixed before the first drive gets the change
  // While a move ends, either list of members may be the one that remains: both need a quorum.
  size_t next_quorum_ = 0;
  std::atomic<size_t> flushed_{0};
  std::atomic<size_t> flushed_in_next_{0};
  std::atomic<size_t> left_{0};
  std::atomic<size_t> left_to_flush_{0};  // Durability::kRelaxed
};

}  // namespace strata::store::local
