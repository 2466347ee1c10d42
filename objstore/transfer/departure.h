// Departure: keeps a server from taking changes while its store has the mark of a move that is
// ending, or has ended (move_marks.h). The mark is in the store, so it holds after a restart, and
// for every server of a pool.
//
// Thread rule: now() from any thread; the rest blocks, and is for threads outside event loops.
#pragma once

#include <atomic>
#include <functional>
#include <optional>

#include "common/async/blocking_pool.h"
#include "common/async/loop_threads.h"
#include "common/base/mutex.h"
#include "objstore/transfer/move_marks.h"

namespace strata::transfer {

class Departure {
 public:
  // What it refers to outlives this.
  struct Ground {
    replica::Store& store;
    async::LoopThreads& loops;
    async::BlockingPool& pool;
    // What else refuses changes when the store does. Does not block.
    std::function<void(bool refuse)> refuse;
    // Returns when the changes that were taken before have ended.
    std::function<Status()> settle;
  };
  explicit Departure(Ground ground) : ground_(std::move(ground)) {}
  ~Departure();
  Departure(const Departure&) = delete;
  Departure& operator=(const Departure&) = delete;

  // Before anybody is served.
  [[nodiscard]] Status open();
  [[nodiscard]] std::optional<Leaving> now() const;
  // Reads the mark again: always, or if the last attempt has failed.
  [[nodiscard]] Status refresh(bool always);
  // The mark that there is then. kConflict if it is not `before` any more.
  [[nodiscard]] Result<std::optional<Leaving>> change(const std::optional<Leaving>& before,
                                                      std::optional<Leaving> next);
  // Returns when every server goes by the mark and, if there is one, has ended its changes.
  [[nodiscard]] Status settle();

 private:
  [[nodiscard]] async::Task<Status> follow();
  [[nodiscard]] async::Task<void> hear(std::string text);
  void take_up(uint64_t reading, std::optional<Leaving> mark);

  const Ground ground_;
  Mutex changing_ ACQUIRED_BEFORE(mutex_);
  std::atomic<bool> stale_{false};
  std::atomic<uint64_t> readings_{0};
  mutable Mutex mutex_;
  uint64_t taken_up_ GUARDED_BY(mutex_) = 0;  // the last reading
  std::optional<Leaving> mark_ GUARDED_BY(mutex_);
};

}  // namespace strata::transfer
