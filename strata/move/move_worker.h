// MoveWorker: copies the server's store to another place and keeps the copy in step, until somebody
// ends the move: then changes are refused, the last ones are copied, and the other place is
// complete.
//
// While a move is not finished the other place says so in a row of its own, and no server starts
// there. A move that was interrupted goes on when it is begun again.
//
// Thread rule: that of a Worker; start, finish, cancel and status from any thread, they may block.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "common/async/blocking_pool.h"
#include "common/async/loop_threads.h"
#include "common/base/memory_account.h"
#include "common/base/random.h"
#include "common/io/clock.h"
#include "common/io/file_system.h"
#include "common/worker/worker.h"
#include "objstore/encryption/key_ring.h"
#include "objstore/transfer/transfer.h"

namespace strata::roof {

// kConflict, saying what to do, if a move into this store has not been finished.
[[nodiscard]] async::Task<Status> check_no_move(replica::Store& store);

struct MoveStatus {
  enum class State { kNone, kCopying, kInStep, kFinishing, kFinished };
  State state = State::kNone;
  std::string to;
  std::string error;  // the last failure, until a pass has come to its end
  uint64_t rows = 0;  // copied since the move was begun here
  uint64_t removed = 0;
  uint64_t bytes = 0;
  uint64_t passes = 0;
  uint64_t failures = 0;  // of steps; only a cancel resets it
};
[[nodiscard]] std::string_view move_state_name(MoveStatus::State state) noexcept;

class MoveWorker final : public worker::Worker {
 public:
  // What a move needs of the server; outlives this.
  struct Ground {
    replica::Store& store;
    encryption::KeyRing& keys;
    async::LoopThreads& loops;
    async::BlockingPool& pool;
    io::FileSystem& files;
    const io::Clock& clock;
    RandomSource& random;
    MemoryAccount& memory;
    std::string data;  // the server's data folder
    std::string here;  // what the place of the store is called
    std::function<bool()> commits_under_way;
  };
  explicit MoveWorker(Ground ground);
  ~MoveWorker() override;

  // to: "ceph:POOL", or a folder that gets drives as a new data folder does.
  [[nodiscard]] Status start(const std::string& to);
  // The last changes; no others are taken from now on.
  [[nodiscard]] Status finish();
  // Leaves the copy as it is, and takes changes again.
  [[nodiscard]] Status cancel();
  [[nodiscard]] MoveStatus status() const;

  [[nodiscard]] std::string_view name() const noexcept override { return "move"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "copy everything to another place that `strata move` names, and keep it in step";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  class Target;
  [[nodiscard]] Status end_of_pass();
  [[nodiscard]] Status complete();

  const Ground ground_;
  mutable std::mutex mutex_;  // guards all below; held during a step
  std::unique_ptr<Target> target_;
  std::unique_ptr<transfer::Transfer> transfer_;
  bool last_pass_ = false;  // it began when nothing could change any more

  mutable std::mutex status_mutex_;
  MoveStatus status_;  // guarded by status_mutex_
};

}  // namespace strata::roof
