// ReplicaBlobWriter: the BlobWriter of a ReplicaSet, which writes a blob to every drive of its
// placement.
//
// A blob that ends within its first run of blocks stays in memory and travels with the commit. For
// a longer one files are written, each run to all drives at once, some runs in flight while the
// next one gathers. A drive that does not respond in time goes out of service, and the others go
// on.
//
// A run's memory is allocated when its first bytes arrive. If the client then pauses, the complete
// blocks are written out, and only the last partial block stays in memory.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/buffer_pool.h"
#include "objstore/store/local/core.h"
#include "objstore/store/store.h"

namespace strata::store::local {

// Limit on runs in flight. These and the run being filled are an upload's memory use.
inline constexpr size_t kRunsInFlightMax = 4;

class ReplicaBlobWriter final : public BlobWriter, private async::Timer {
 public:
  ReplicaBlobWriter(Core& core, uint64_t placement, std::optional<uint64_t> expected_bytes);
  ~ReplicaBlobWriter() override;
  void set_observer(std::shared_ptr<BlobObserver> observer) override {
    observer_ = std::move(observer);
  }
  [[nodiscard]] MutableBytes next_buffer() noexcept override;
  [[nodiscard]] async::Task<Status> append(Bytes bytes) override;
  [[nodiscard]] async::Task<Result<BlobRef>> finish() override;

  // Ensures that each of these instances that is in service has the blob's file, by copying it to
  // drives that joined after the upload began. A joining drive that cannot take it leaves service.
  [[nodiscard]] async::Task<Status> ensure_copies(std::vector<size_t> instances);
  // Hands the blob to a commit, with its bytes if it is stored in the index. The writer then no
  // longer removes it.
  [[nodiscard]] drive::Change::Adopt adopt();
  // Undoes adopt() after a commit was refused without any effect.
  void disown() noexcept;
  [[nodiscard]] bool finished() const noexcept { return finished_; }
  [[nodiscard]] uint64_t placement() const noexcept { return placement_; }

 private:
  struct File;
  struct Files;
  struct Step;
  class StepTimer;
  enum class StepKind { kOpen, kWrite, kFinish };
  struct Run {
    BufferPool::Buffer buffer;
    MemoryLease memory;
  };
  static async::detail::Detached run_stream(std::shared_ptr<Files> files,
                                            std::shared_ptr<Step> step, size_t stream);
  void start_opening();
  [[nodiscard]] async::Task<Status> open_files();
  // Whether the blob is short enough to be kept in small_.
  [[nodiscard]] bool stays_short() const noexcept;
  [[nodiscard]] async::Task<Status> finish_in_memory();
  // Appends to the current run, and starts writing the run when it is full.
  [[nodiscard]] async::Task<Status> gather(Bytes bytes);
  // Computes the checksums of those blocks of the run that have none yet. As soon as they are
  // whole, because they are in the processor's cache then.
  void sum_blocks(Bytes run);
  // Call before each start_run. kNoSpace unless `bytes` more fit, and so does the expected rest,
  // counted up to the size that the blob has by then.
  [[nodiscard]] Status claim_space(uint64_t bytes);
  // After a refusal: tries again with the space of an upload that was refused before.
  [[nodiscard]] async::Task<Status> claim_space_or_yield(uint64_t bytes);
  [[nodiscard]] async::Task<Status> take_run_memory(uint64_t wanted);
  [[nodiscard]] async::Task<Status> begin_run();
  // Starts to write what has gathered.
  [[nodiscard]] async::Task<Status> write_run();
  // The same for the first `bytes` of the run: whole blocks, or the end of the blob.
  void start_run(Run run, uint64_t bytes);
  // Checks whether the client has paused.
  void expired() noexcept override;
  void arm_pause_timer();
  // Starts the step on every drive.
  void start_step(std::shared_ptr<Step> step);
  // Waits until at most this many steps are in flight.
  [[nodiscard]] async::Task<Status> await_steps(size_t left);
  [[nodiscard]] Status check_files();
  [[nodiscard]] bool is_on(size_t instance) const;
  [[nodiscard]] Status copy_to(size_t instance);

  Core& core_;
  const uint64_t placement_;
  const std::optional<uint64_t> expected_bytes_;
  drive::Id128 id_;
  const LiveWriters::Entry live_;
  std::shared_ptr<BlobObserver> observer_;  // or null
  uint64_t size_bytes_ = 0;
  uint64_t blocks_started_ = 0;
  ByteVector small_;             // the blob while it is short
  Run run_;                      // what gathers after that; its memory is for small_ too
  size_t read_from_ = SIZE_MAX;  // of a short blob
  size_t run_bytes_ = 0;
  uint64_t run_capacity_ = 0;  // of its buffer
  MemoryLease rest_memory_;
  ByteVector rest_;                         // instead, during a pause: less than a block
  async::EventLoop* timer_loop_ = nullptr;  // the loop whose timer is set
  uint64_t polled_bytes_ = 0;               // size_bytes_ at the last poll
  bool gathering_ = false;                  // gather or finish is in progress
  std::vector<uint64_t> checksums_;     // of the blocks started, then of the run's that are whole
  std::shared_ptr<Files> files_;        // null while everything is in memory
  std::vector<io::SpaceClaim> claims_;  // one per file
  std::vector<io::SpaceHold> next_holds_;  // the same: for the run that starts next
  uint64_t held_until_ = 0;                // in a file: up to where runs have been given space
  std::deque<std::shared_ptr<Step>> steps_;
  bool opening_ = false;  // the first of them opens the files
  bool finished_ = false;
};

}  // namespace strata::store::local
