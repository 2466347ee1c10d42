// MoveWorker: copies the server's store and volumes to another place and keeps the copy in step,
// until somebody ends the move: then changes are refused, the last ones are copied, and the other
// place is complete. objstore/transfer/move_marks.h has the stages.
//
// A move that was interrupted goes on when it is begun, or ended, again.
//
// Thread rule: that of a Worker; the rest from any thread. Only status() and notice() never block.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "common/base/memory_account.h"
#include "common/base/random.h"
#include "common/io/clock.h"
#include "common/io/file_system.h"
#include "common/worker/worker.h"
#include "objstore/transfer/departure.h"
#include "strata/options/options.h"

namespace strata::object {
class StoreKeys;
}

namespace strata::volume {
class Catalog;
}

namespace strata::roof {

inline constexpr std::string_view kCephPlace = "ceph:";

struct MoveStatus {
  enum class State { kNone, kCopying, kInStep, kFinishing, kFinished };
  State state = State::kNone;
  std::string to;
  std::string error;  // the last failure, until a pass has come to its end
  uint64_t rows = 0;  // copied since the move was begun here
  uint64_t removed = 0;
  uint64_t bytes = 0;
  uint64_t passes = 0;
  uint64_t failures = 0;     // of steps; only a cancel resets it
  bool interrupted = false;  // finishing, but not by this process
};
[[nodiscard]] std::string_view move_state_name(MoveStatus::State state) noexcept;

class MoveWorker final : public worker::Worker {
 public:
  // What a move needs of the server; outlives this.
  struct Ground {
    const ServeOptions& options;
    replica::Store& store;
    object::StoreKeys& keys;
    volume::Catalog& catalog;
    async::LoopThreads& loops;
    async::BlockingPool& pool;
    io::FileSystem& files;
    const io::Clock& clock;
    RandomSource& random;
    MemoryAccount& memory;
    std::function<bool()> commits_under_way;
    // For what else the server keeps: it refuses changes, or takes them again (without blocking);
    // and it puts into the store what only the data folder has.
    std::function<void(bool refuse)> refuse_changes;
    std::function<Status()> pack;
  };
  explicit MoveWorker(Ground ground);
  ~MoveWorker() override;

  // Before anybody is served: a place that was left takes no changes.
  [[nodiscard]] Status open() { return departure_.open(); }
  // to: "ceph:POOL", or a folder that gets drives as a new data folder does.
  [[nodiscard]] Status start(const std::string& to);
  // The last changes; no others are taken from now on.
  [[nodiscard]] Status finish();
  // Leaves the copy unfinished, and takes changes again. Gives a warning, or nothing.
  [[nodiscard]] Result<std::string> cancel();
  [[nodiscard]] MoveStatus status() const;
  // Why no changes are taken, and what to do; empty if they are.
  [[nodiscard]] std::string notice() const;
  [[nodiscard]] const Ground& ground() const noexcept { return ground_; }

  [[nodiscard]] std::string_view name() const noexcept override { return "move"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "copy everything to another place that `strata move` names, and keep it in step";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  class Target;
  [[nodiscard]] Status settle() const;
  // Under mutex_.
  [[nodiscard]] Status copy(worker::Step& next);
  [[nodiscard]] Status end(const transfer::Leaving& leaving, worker::Step& next);
  [[nodiscard]] Result<bool> step_target(worker::Step& next);
  [[nodiscard]] std::string take_back(const std::string& to);
  void forget();

  const Ground ground_;
  transfer::Departure departure_;
  std::mutex commands_;                  // one at a time; before mutex_
  std::atomic<bool> ending_{false};      // this process was told to end the move
  std::atomic<bool> cancelling_{false};  // steps leave mutex_ alone
  std::mutex mutex_;                     // guards the next four; held during a step
  std::unique_ptr<Target> target_;
  std::optional<transfer::Leaving> settled_;  // nothing has changed since the pass began
  SteadyTime pass_began_;
  Duration last_pass_ = Duration::max();

  mutable std::mutex status_mutex_;
  MoveStatus status_;  // guarded by status_mutex_
};

}  // namespace strata::roof
