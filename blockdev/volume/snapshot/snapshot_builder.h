// SnapshotBuilder: the steps that snapshots of local and cluster volumes share: the claim, the rate
// limit, storing chunks, and merging them with the base into a manifest. It makes one snapshot.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/volume/provision.h"
#include "blockdev/volume/snapshot/consistency_group.h"
#include "blockdev/volume/snapshot/reencryptor.h"
#include "blockdev/volume/snapshot/repository.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/jobs.h"
#include "common/runtime/worker/peers.h"
#include "common/runtime/worker/token_bucket.h"

namespace strata::snapshot {

using worker::JobProgress;

class SnapshotBuilder {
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
    uint32_t sector_bytes = volume::kDefaultSectorBytes;
  };

  virtual ~SnapshotBuilder() = default;
  // kAlreadyExists for a name that is taken; kConflict if it was cancelled.
  [[nodiscard]] Result<repository::Manifest> run(const Request& request);

 protected:
  SnapshotBuilder(Repository& repository, const io::Clock& clock, JobProgress& progress)
      : repository_(repository), clock_(clock), progress_(progress) {}

  [[nodiscard]] virtual Result<repository::Manifest> run_claimed(const Request& request) = 0;
  [[nodiscard]] Status renew_claim(const Request& request);
  [[nodiscard]] Status check_name_free(const std::string& name);
  // Makes the snapshot incremental.
  [[nodiscard]] Status set_base(repository::Manifest base);
  // Call right after the instant: records its time and starts the rate limit.
  void begin_copying(uint64_t rate);
  // Charges the rate limit for the next chunk before it is read. Any thread.
  [[nodiscard]] Status pause_for_rate();
  // Stores a chunk that is not all zeroes, unless the base has it. Any thread.
  [[nodiscard]] Status add_chunk(uint32_t chunk, const repository::ChunkId& id, Bytes bytes);
  // The added chunks, and those of the base that have not changed.
  [[nodiscard]] Result<repository::Manifest> make_manifest(
      const Request& request, uint64_t size_bytes,
      const std::function<bool(uint32_t)>& has_changed);

  Repository& repository_;
  const io::Clock& clock_;
  JobProgress& progress_;
  std::vector<uint32_t> suspects_;  // chunks of the base that count as changed, ascending

 private:
  std::optional<repository::Manifest> base_;  // set before the copiers start
  Mutex mutex_;
  repository::Manifest made_ GUARDED_BY(mutex_);
  worker::TokenBucket bucket_ GUARDED_BY(mutex_){0};
};

}  // namespace strata::snapshot
