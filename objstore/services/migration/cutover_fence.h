// CutoverFence: makes a server reject writes while its store has a migration's cutover marker
// (move_markers.h). The marker is in the store, so it survives restarts and binds every server of a
// pool.
//
// Thread rule: now() from any thread; the rest blocks, and is for threads outside event loops.
#pragma once

#include <atomic>
#include <functional>
#include <optional>

#include "common/base/mutex.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/loop_threads.h"
#include "objstore/services/migration/move_markers.h"

namespace strata::migration {

class CutoverFence {
 public:
  // What it refers to outlives this.
  struct Deps {
    store::Store& store;
    async::LoopThreads& loops;
    async::BlockingPool& pool;
    // Makes state outside the store reject writes, or accept them again. Must not block.
    std::function<void(bool refuse)> refuse;
    // Waits for the writes that were accepted earlier.
    std::function<Status()> settle;
  };
  explicit CutoverFence(Deps deps) : deps_(std::move(deps)) {}
  ~CutoverFence();
  CutoverFence(const CutoverFence&) = delete;
  CutoverFence& operator=(const CutoverFence&) = delete;

  // Call before serving.
  [[nodiscard]] Status open();
  [[nodiscard]] std::optional<CutoverMarker> now() const;
  // Rereads the marker if `always` is set or the last read failed.
  [[nodiscard]] Status refresh(bool always);
  // Compare-and-swap of the marker; returns the new one. kConflict if it is no longer `before`.
  [[nodiscard]] Result<std::optional<CutoverMarker>> change(
      const std::optional<CutoverMarker>& before, std::optional<CutoverMarker> next);
  // Waits until every server has seen the marker and, if one is set, has drained its writes.
  [[nodiscard]] Status settle();

 private:
  [[nodiscard]] async::Task<Status> follow();
  [[nodiscard]] async::Task<void> on_broadcast(std::string text);
  void apply_marker(uint64_t reading, std::optional<CutoverMarker> mark);

  const Deps deps_;
  Mutex changing_ ACQUIRED_BEFORE(mutex_);
  std::atomic<bool> stale_{false};
  std::atomic<uint64_t> readings_{0};
  mutable Mutex mutex_;
  uint64_t last_applied_ GUARDED_BY(mutex_) = 0;  // the latest of readings_ applied
  std::optional<CutoverMarker> mark_ GUARDED_BY(mutex_);
};

}  // namespace strata::migration
