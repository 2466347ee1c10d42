// Internals of ReplicaBlobWriter: its file on each drive, and the parallel I/O steps on these
// files.
//
// Only replica_blob_writer.cc includes it.
#pragma once

#include <atomic>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/mutex.h"
#include "objstore/store/local/replica_blob_writer.h"

namespace strata::store::local {

// One drive's file. `writer` belongs to the streams (opening is awaited before any other step),
// `status` to the blob's writer.
struct ReplicaBlobWriter::File {
  size_t member = 0;
  std::optional<drive::BlobFileWriter> writer;
  Status status;
  uint64_t allocated_bytes = 0;  // touched on the drives' loop only
};

// The files on all drives. The destructor removes them, unless a commit has adopted the blob.
struct ReplicaBlobWriter::Files {
  Core& core;
  drive::Id128 id;
  std::optional<uint64_t> expected_bytes;
  std::atomic<bool> adopted{false};
  std::vector<File> all;
  std::vector<size_t> copied_to;  // instances that came later
  bool yields = false;            // it has set Core::upload_yields
  Files(Core& owner, const drive::Id128& blob) : core(owner), id(blob) {}
  Files(const Files&) = delete;
  Files& operator=(const Files&) = delete;
  ~Files() {
    if (!adopted) remove();
    if (yields) core.upload_yields = false;
  }
  void remove() {
    for (File& file : all) {
      file.writer.reset();
      core.drive(file.member).blobs().remove(id);
    }
    for (const size_t instance : copied_to) core.drive(instance).blobs().remove(id);
  }
};

// One operation on all drives in parallel, with a stream for each. In a write, the observer gets
// one more stream, the last.
struct ReplicaBlobWriter::Step {
  Step(StepKind what, size_t streams)
      : kind(what), left(streams), ended(streams), results(streams), unneeded(streams) {}
  StepKind kind;
  Run run;
  Bytes padded;                      // in its buffer
  std::vector<io::SpaceHold> holds;  // for kWrite: of each drive's stream, which releases it
  uint64_t first_block = 0;
  uint64_t size_bytes = 0;
  std::vector<uint64_t> checksums;  // for kFinish: all of them

  Mutex mutex;
  size_t left GUARDED_BY(mutex);
  bool announced GUARDED_BY(mutex) = false;  // done has been set
  bool given_up GUARDED_BY(mutex) = false;   // a drive may still write from the run
  std::vector<bool> ended GUARDED_BY(mutex);
  std::vector<Status> results GUARDED_BY(mutex);
  std::vector<bool> unneeded;  // set before the start: the drive has failed before
  async::Completion<bool> done;

  // Only after `done`: every stream has ended then, so no result changes any more.
  [[nodiscard]] const Status& result_of(size_t stream) const NO_THREAD_SAFETY_ANALYSIS {
    return results[stream];
  }

  void stream_ended(size_t stream, Status result) {
    const MutexLock lock(mutex);
    if (ended[stream]) return;
    ended[stream] = true;
    results[stream] = std::move(result);
    if (--left > 0) return;
    // Free the buffer now: the next step may be a long time away.
    if (!given_up) run = Run();
    announce();
  }

  // Stops waiting for the unfinished streams, and takes their drives out of service.
  void give_up(const Files& files) {
    const MutexLock lock(mutex);
    if (announced) return;
    given_up = true;
    for (size_t stream = 0; stream < files.all.size(); ++stream) {
      if (ended[stream]) continue;
      ended[stream] = true;
      --left;
      drive::Drive& drive = files.core.drive(files.all[stream].member);
      drive.health().take_out(drive::timeout_reason(files.core.drive_timeout));
      results[stream] = drive.health().check();
    }
    // The observer does no disk I/O, so it will finish soon.
    if (left == 0) announce();
  }

 private:
  void announce() REQUIRES(mutex) {
    announced = true;
    done.set(true);
  }
};

// Abandons a step after the drive timeout.
class ReplicaBlobWriter::StepTimer final : public async::Timer {
 public:
  StepTimer(Step& step, const Files& files) : step_(step), files_(files) {
    wait(files.core.drive_timeout - files.core.last_chance());
  }
  ~StepTimer() { async::EventLoop::current().clear_timer(*this); }
  StepTimer(const StepTimer&) = delete;
  StepTimer& operator=(const StepTimer&) = delete;
  void expired() noexcept override {
    if (std::exchange(late_, true)) {
      step_.give_up(files_);
    } else {
      wait(files_.core.last_chance());
    }
  }

 private:
  void wait(Duration time) { async::EventLoop::current().set_timer(*this, Deadline::after(time)); }

  Step& step_;
  const Files& files_;
  bool late_ = false;
};

}  // namespace strata::store::local
