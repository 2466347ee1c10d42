// Snapshotter: takes one snapshot of a local volume. The "instant" is the point in time that the
// snapshot captures. The steps:
//
//   claim      so that the collector leaves the chunks alone that no manifest names yet
//   check      chunks of the base that are missing or may be damaged count as changed
//   freeze     the instant (slow_path.h)
//   copy       what may have changed since the base, if the base is still there; else everything.
//              What the filesystem knows to be zeroes is not read; other chunks of zeroes, and
//              chunks that are there already, are not stored. It gives way to clients (Pacer)
//   flush      so that what is in the snapshot is on the volume's disk, too
//   manifest   last: before it there is no snapshot, after it there is a whole one
//   base       the volume's next snapshot needs only what changes from here on
//
// Whatever fails or is cancelled before the manifest leaves no snapshot, and a volume that tracks
// its changes as before; chunks that were stored are used by the next attempt, or collected.
//
// Thread rule: run by one thread, which blocks; progress and cancel from any other.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "blockdev/volume/snapshot/copier_throttle.h"
#include "blockdev/volume/snapshot/repository.h"
#include "blockdev/volume/snapshot/slow_path.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/jobs.h"
#include "common/runtime/worker/peers.h"
#include "common/runtime/worker/token_bucket.h"

namespace strata::snapshot {

using worker::JobProgress;

class Snapshotter {
 public:
  struct Request {
    std::string volume_name;
    std::string volume_id;
    std::string name;                               // of the snapshot
    std::string id;                                 // 32 hexadecimal digits, random
    uint64_t rate = 0;                              // bytes a second to copy; 0: no limit
    std::shared_ptr<ConsistencyGroup> common = {};  // with the snapshots of other volumes; or null
    DataKey data_key = {};                   // of the volume: its chunks are copied as they are
    bool full = false;                       // without a base: every chunk is checked
    const worker::PeerLock* lock = nullptr;  // no manifest is stored once it is lost
    bool resumed = false;                    // in a cluster: its instant was taken before
    bool urgent = false;  // the copying does not give way to the volume's clients
  };
  // All outlive this.
  Snapshotter(TrackedDevice& device, Repository& repository, const io::Clock& clock,
              JobProgress& progress)
      : device_(device), repository_(repository), clock_(clock), progress_(progress) {}

  // kAlreadyExists for a name that is taken; kConflict if it was cancelled.
  [[nodiscard]] Result<repository::Manifest> run(const Request& request);

 private:
  [[nodiscard]] Result<repository::Manifest> run_claimed(const Request& request,
                                                         const std::string& claim);
  [[nodiscard]] std::optional<repository::Manifest> find_base(const DataKey& data_key);
  [[nodiscard]] Status make_present(bool whole);
  [[nodiscard]] Pacer measure_clients(const ClientActivity& before);
  // throttle: null if the copying never pauses.
  [[nodiscard]] Status copy(const repository::Manifest* base, const Request& request,
                            const std::string& claim, CopierThrottle* throttle);
  [[nodiscard]] Status skip_zeroes();
  [[nodiscard]] Status flush_image();
  void keep_ahead();
  [[nodiscard]] Status copy_chunk(const repository::Manifest* base, BlockingIo& image,
                                  CopierThrottle::Copier* copier, MutableBytes buffer);
  [[nodiscard]] Status pause_for_rate();
  [[nodiscard]] repository::Manifest make_manifest(const Request& request,
                                                   const repository::Manifest* base,
                                                   int64_t created_ms);

  TrackedDevice& device_;
  Repository& repository_;
  const io::Clock& clock_;
  JobProgress& progress_;
  std::vector<uint32_t> suspects_;  // of the base, ascending; set before the copiers start
  Mutex mutex_;
  std::vector<repository::ManifestEntry> entries_ GUARDED_BY(mutex_);
  uint64_t new_bytes_ GUARDED_BY(mutex_) = 0;
  worker::TokenBucket bucket_ GUARDED_BY(mutex_){0};
};

}  // namespace strata::snapshot
