// Resync: the worker that fills drives and moves data between them while the store serves.
//
// A returned or new drive is backfilled (join.h) and then *promoted*: after a barrier every commit
// waits for it, and it serves once it has reached the barrier. In a membership change, each drive
// that gains data is backfilled with its future share. When all are done and verified
// (move_check.h), two generations and then the view *switch* to the new members. Stray
// copies are swept afterwards. All state that a restart needs is in the identities and the drives'
// marks.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "common/base/mutex.h"
#include "common/runtime/worker/worker.h"
#include "objstore/store/local/core.h"
#include "objstore/store/local/members/generations.h"
#include "objstore/store/local/members/join.h"
#include "objstore/store/local/members/move_check.h"
#include "objstore/store/local/members/stray_sweep.h"

namespace strata::store::local {

// Unlimited by default, because redundancy is reduced until the drive is filled.
inline constexpr uint64_t kResyncRate = 0;

class Resync final : public worker::Worker {
 public:
  Resync(Core& core, Generations generations);

  [[nodiscard]] std::string_view name() const noexcept override { return "resync"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "fills drives that joined or came back, and moves data when drives come or go";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}  // its work comes from the drives
  [[nodiscard]] worker::Progress progress() const override;

  // How far the drive's joining is, in percent; nullopt: it has not begun. From any thread.
  [[nodiscard]] std::optional<uint32_t> percent(size_t instance) const;
  // The progress of the whole current move.
  [[nodiscard]] uint32_t move_percent() const;
  // The damage that the move in progress waits for, and what to do; empty: none. From any thread.
  [[nodiscard]] std::string blocked_reason() const;

  // Held while the members change: by a step, and by whoever changes them.
  [[nodiscard]] Mutex& members_mutex() noexcept RETURN_CAPABILITY(members_mutex_) {
    return members_mutex_;
  }
  [[nodiscard]] Generations& generations() noexcept REQUIRES(members_mutex_) {
    return generations_;
  }
  // Resets the sweep when a move begins, since swept drives may get new strays.
  void forget_sweep() REQUIRES(members_mutex_);
  // Discards the joins of a cancelled move.
  void forget_move() REQUIRES(members_mutex_);
  // Records that a returned drive matches the others up to the sequence `agreed`.
  void came_back(size_t instance, uint64_t agreed) REQUIRES(members_mutex_) {
    agreed_[instance] = agreed;
  }
  // MoveCheck::accept_loss.
  [[nodiscard]] bool accept_unreadable(size_t instance) REQUIRES(members_mutex_);
  // The drive is closed once nobody reads from it any more.
  void close_later(size_t instance) REQUIRES(members_mutex_);

 private:
  struct Joining {
    std::unique_ptr<Join> join;
    bool for_next = false;
    bool complete = false;
  };
  // joins_ changes only with both mutexes held, so either is enough to read it.
  [[nodiscard]] const std::map<size_t, Joining>& joins() const
      REQUIRES(members_mutex_) NO_THREAD_SAFETY_ANALYSIS {
    return joins_;
  }

  [[nodiscard]] Result<worker::Step> next_piece() REQUIRES(members_mutex_);
  [[nodiscard]] Result<worker::Step> join_members(bool& idle) REQUIRES(members_mutex_);
  [[nodiscard]] Result<worker::Step> join_next(bool& idle) REQUIRES(members_mutex_);
  [[nodiscard]] Result<worker::Step> sweep(bool& idle) REQUIRES(members_mutex_);
  // Waits until all changes from before the current membership have been written.
  [[nodiscard]] Status settle_members() REQUIRES(members_mutex_);
  // One step of the instance's join, which is begun if it is not in progress; true when it is
  // complete.
  [[nodiscard]] Result<bool> advance(size_t instance, bool for_next, uint64_t& bytes)
      REQUIRES(members_mutex_);
  [[nodiscard]] Status promote(size_t instance) REQUIRES(members_mutex_);
  [[nodiscard]] Status complete(size_t instance, bool was_filling) REQUIRES(members_mutex_);
  [[nodiscard]] std::vector<size_t> gaining() const;
  // One step of the check; true when it agrees that the joins are complete.
  [[nodiscard]] Result<bool> check_move(uint64_t& bytes) REQUIRES(members_mutex_);
  [[nodiscard]] Status count_next() REQUIRES(members_mutex_);
  [[nodiscard]] Status switch_members() REQUIRES(members_mutex_);
  void close_left() REQUIRES(members_mutex_);

  Core& core_;
  Mutex members_mutex_ ACQUIRED_BEFORE(mutex_);
  Generations generations_ GUARDED_BY(members_mutex_);
  struct Left {
    size_t instance;
    uint64_t mark;  // pins that came before it may still read there
  };
  std::vector<Left> left_ GUARDED_BY(members_mutex_);
  std::map<size_t, uint64_t> agreed_ GUARDED_BY(members_mutex_);  // by instance, see came_back
  std::unique_ptr<StraySweep> sweep_ GUARDED_BY(members_mutex_);
  std::unique_ptr<MoveCheck> check_ GUARDED_BY(members_mutex_);
  uint64_t switched_at_ GUARDED_BY(members_mutex_) = 0;     // mark of the last switch
  uint64_t settled_layout_ GUARDED_BY(members_mutex_) = 0;  // see settle_members

  mutable Mutex mutex_;
  std::map<size_t, Joining> joins_ GUARDED_BY(mutex_);  // changed with members_mutex_ held too
  worker::Progress progress_ GUARDED_BY(mutex_);
  std::string blocked_reason_ GUARDED_BY(mutex_);
};

}  // namespace strata::store::local
