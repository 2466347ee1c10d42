// MoveWorker: live migration of a server's store and volumes. It keeps the target in sync until the
// cutover is requested, then rejects writes and copies the last changes. move_markers.h has the
// stages.
//
// An interrupted move resumes when start() or finish() is called again.
//
// Thread rule: that of a Worker; the rest from any thread. Only status() and notice() never block.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "common/base/codec/json_codec.h"
#include "common/base/mutex.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/worker/worker.h"
#include "objstore/services/migration/cutover_fence.h"

namespace strata::migration {

struct MoveStatus {
  enum class State { kNone, kCopying, kInSync, kFinishing, kFinished };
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
JSON_NAMES(MoveStatus::State, "none", "copying", "in step", "finishing", "finished")

// The destination of a move, opened exclusively. Thread rule: by one thread at a time.
class MoveTarget {
 public:
  virtual ~MoveTarget() = default;
  // Call before the first step. kConflict if the target holds other data. data_pool: the pool for
  // its large blobs from now on; empty keeps the recorded one.
  [[nodiscard]] virtual Status claim(const std::string& data_pool) = 0;
  // Does one step of a full pass. True when the pass is complete.
  [[nodiscard]] virtual Result<bool> step() = 0;
  virtual void begin_again() = 0;
  // The last pass has found nothing to do.
  [[nodiscard]] virtual bool in_sync() const = 0;
  // Fills in the counters of `status` and returns the number of bytes read.
  [[nodiscard]] virtual uint64_t count(MoveStatus& status) const = 0;
  // After the data is copied: writes the items that go last, such as the master keys.
  [[nodiscard]] virtual Status finalize() = 0;
  [[nodiscard]] virtual Status open_to_servers() = 0;
  // Stops servers from starting on the target. False if one already has.
  [[nodiscard]] virtual Result<bool> close_to_servers() = 0;
};

class MoveWorker final : public worker::Worker {
 public:
  using Opened = Result<std::unique_ptr<MoveTarget>>;
  // The server's facilities that a migration uses. The referenced objects outlive this.
  struct Deps {
    store::Store& store;
    async::LoopThreads& loops;
    async::BlockingPool& pool;
    const io::Clock& clock;
    std::function<bool()> commits_in_flight;
    // These two change nothing in the target. The second never creates one, and gives null if a
    // server runs there.
    std::function<Opened(const std::string& to)> open;
    std::function<Opened(const std::string& to)> reopen;
    // The remaining callbacks handle state that the server keeps outside its store.
    std::function<Status(const std::string& to)> check_can_move;
    std::function<void(bool refuse)> refuse_changes;  // does not block
    std::function<Status(Deadline)> settle;           // drains the writes accepted earlier
    std::function<Status()> clean_up;                 // removes the leftovers of copying
    // Saves into the store the outside state that migrates with it. That state is frozen until
    // `unpack`.
    std::function<Status()> pack;
    std::function<void()> unpack;
  };
  explicit MoveWorker(Deps deps);
  ~MoveWorker() override;

  // Call before serving, so that a source that has been cut over rejects writes.
  [[nodiscard]] Status open() { return fence_.open(); }
  // to: "ceph:POOL", or a folder, in which drives are created as in a new data folder.
  [[nodiscard]] Status start(const std::string& to, const std::string& data_pool);
  // Starts the cutover: rejects new writes and copies the remaining changes.
  [[nodiscard]] Status finish();
  // Leaves the copy unfinished and accepts writes again. Returns a warning, or an empty string.
  [[nodiscard]] Result<std::string> cancel();
  [[nodiscard]] MoveStatus status() const;
  // Explains why writes are rejected and what to do; empty if they are accepted.
  [[nodiscard]] std::string notice() const;

  [[nodiscard]] std::string_view name() const noexcept override { return "move"; }
  [[nodiscard]] std::string_view purpose() const noexcept override {
    return "copy everything to another place that `strata move` names, and keep it in step";
  }
  [[nodiscard]] Result<worker::Step> step() override;
  void begin() override {}
  [[nodiscard]] worker::Progress progress() const override;

 private:
  [[nodiscard]] Status settle() const;
  [[nodiscard]] Status copy(worker::Step& next) REQUIRES(mutex_);
  [[nodiscard]] Status end(const CutoverMarker& cutover, worker::Step& next) REQUIRES(mutex_);
  [[nodiscard]] Result<bool> step_target(worker::Step& next) REQUIRES(mutex_);
  [[nodiscard]] std::string close_to_servers(const std::string& to) REQUIRES(mutex_);
  void forget() REQUIRES(mutex_);

  const Deps deps_;
  CutoverFence fence_;
  Mutex commands_ ACQUIRED_BEFORE(mutex_);      // one at a time
  std::atomic<bool> ending_{false};             // this process runs the cutover
  std::atomic<bool> cancelling_{false};         // steps leave mutex_ alone
  Mutex mutex_ ACQUIRED_BEFORE(status_mutex_);  // held during a step
  std::unique_ptr<MoveTarget> target_ GUARDED_BY(mutex_);
  std::optional<CutoverMarker> settled_
      GUARDED_BY(mutex_);  // nothing has changed since the pass began
  SteadyTime pass_began_ GUARDED_BY(mutex_);
  Duration last_pass_ GUARDED_BY(mutex_) = Duration::max();

  mutable Mutex status_mutex_;
  MoveStatus status_ GUARDED_BY(status_mutex_);
};

}  // namespace strata::migration
