// SnapshotService: creates, lists, deletes, compares, restores, exports and garbage-collects
// snapshots of a catalogue's volumes. It implements VolumeHooks, so every volume is opened through
// it.
//
// A `location` names a repository: "own" or a URL. Long operations run as jobs (jobs.h), which the
// caller polls.
//
// Thread rule: any thread that may block. The catalogue outlives this, and stops leasing first.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "blockdev/device/export_table.h"
#include "blockdev/volume/catalog.h"
#include "blockdev/volume/snapshot/collect_worker.h"
#include "blockdev/volume/snapshot/hydrator.h"
#include "blockdev/volume/snapshot/open_volumes.h"
#include "blockdev/volume/snapshot/repository.h"
#include "blockdev/volume/snapshot/snapshot_device.h"
#include "blockdev/volume/snapshot/snapshotter.h"
#include "blockdev/volume/snapshot/tracked_device.h"
#include "common/base/mutex.h"
#include "common/runtime/worker/jobs.h"
#include "common/runtime/worker/peers.h"

namespace strata::snapshot {

inline constexpr size_t kRepositoriesMax = 16;

struct SnapshotInfo {
  std::string name;
  std::string id;
  std::string volume_name;
  std::string volume_id;
  std::string parent_id;
  uint64_t size_bytes = 0;
  int64_t created_ms = 0;
  uint64_t data_bytes = 0;  // of its chunks that are not zero
  uint64_t new_bytes = 0;   // of chunks first stored for it
  DataKey data_key = {};    // of an encrypted one
};

// The caller's lock and completion callback for a job.
struct JobHooks {
  // Held until the job ends. If it is lost the job fails, because peers consider it dead.
  std::shared_ptr<worker::PeerLock> lock = {};
  // The job's last step, on its thread; absent: none.
  std::function<void(const Status& outcome)> ended = {};

  template <typename T>
  void end(const Result<T>& outcome) {
    if (ended) ended(outcome.ok() ? Status() : outcome.error());
    lock.reset();
  }
};

// Optional settings of a new snapshot.
struct SnapshotOptions {
  std::string id = {};                            // 32 hexadecimal digits; empty: random
  std::shared_ptr<ConsistencyGroup> common = {};  // with the snapshots of other volumes; or null
  bool full = false;                              // as Snapshotter::Request::full
  bool urgent = false;                            // as Snapshotter::Request::urgent
  bool resumed = false;                           // see SnapshotService::can_resume()
  JobHooks hooks = {};
};

// Optional settings of a restored volume.
struct RestoreOptions {
  uint64_t size_bytes = 0;  // 0: that of the snapshot; never less
  volume::Provision provision = {};
  bool in_cluster = false;                    // then all data is copied before the volume appears
  std::string id = {};                        // as CreateOptions::id
  DataKey data_key = {};                      // a new key; absent: encrypted like the snapshot
  std::optional<uint32_t> sector_bytes = {};  // absent: the snapshot's

  // `provision`, with the sector size that the restored volume gets.
  [[nodiscard]] volume::Provision provision_for(const repository::Manifest& manifest) const {
    volume::Provision out = provision;
    out.sector_bytes = sector_bytes.value_or(manifest.sector_bytes);
    return out;
  }
};

class SnapshotService final : public volume::VolumeHooks {
 public:
  // Creates the backend for a location, without accessing it.
  using MakeBackend = std::function<Result<std::unique_ptr<repository::RepositoryBackend>>(
      const std::string& location)>;
  struct Deps {
    io::FileSystem& files;
    volume::Catalog& catalog;
    const io::Clock& clock;
    std::string server_id;  // hexadecimal digits, the same at every start
    MakeBackend make_backend;
    MemoryAccount* memory = nullptr;  // for what snapshots in progress keep; null: no limit
    std::string queue_path = {};      // the file of the CollectQueue; empty: none
    worker::Peers* peers = nullptr;   // servers sharing the own repository; null: none
  };
  explicit SnapshotService(Deps deps);
  ~SnapshotService() override;
  SnapshotService(const SnapshotService&) = delete;
  SnapshotService& operator=(const SnapshotService&) = delete;

  // Finds lazily restored volumes, and releases the claims left by a crash of this server if its
  // own repository is readable. Call once, before anything else.
  [[nodiscard]] Status start();
  // The first step of a shutdown: stops waiting for unresponsive backends.
  void stop_retries();
  // Cancels the jobs and releases every volume; no work starts afterwards.
  void stop();

  // Returns the job id. name: empty for VOLUME-TIME. kConflict while another snapshot of the volume
  // is in progress.
  [[nodiscard]] Result<uint64_t> create(const std::string& volume, const std::string& name,
                                        const std::string& location, uint64_t rate,
                                        const SnapshotOptions& options = {});
  // True if this server is stopping or has lost the job's lock. Unfinished work is then left to a
  // peer or to the next start.
  [[nodiscard]] bool is_handed_over(const worker::PeerLock& job);
  // Whether the volume is in a cluster that still has the instant of that unfinished snapshot.
  [[nodiscard]] Result<bool> can_resume(const std::string& volume, const std::string& name,
                                        const std::string& id) const;
  // The snapshots, by name, of which a cluster has the volume's instant: all that can be resumed,
  // and some that are complete.
  [[nodiscard]] Result<std::vector<std::string>> with_instant(const std::string& volume) const;
  // Whether any server is taking a snapshot of the volume.
  [[nodiscard]] bool is_snapshotting(const std::string& volume_id);
  [[nodiscard]] Result<uint64_t> verify(const std::string& name, const std::string& location);
  // A copy in the same repository that is encrypted with another key: every chunk is read and
  // stored.
  struct CopyOptions {
    std::string name;
    std::string id;  // 32 hexadecimal digits
    crypto::SealedKey data_key;
    JobHooks hooks = {};
  };
  [[nodiscard]] Result<uint64_t> copy_encrypted(const std::string& name,
                                                const std::string& location,
                                                const CopyOptions& options);
  // forget_missing: also releases the claims of restored volumes that are not in the catalogue.
  [[nodiscard]] Result<uint64_t> collect(const std::string& location, bool forget_missing = false);
  // Removes the claim of a snapshot job that is known to be dead, so its chunks become garbage.
  [[nodiscard]] Status drop_claim(const std::string& server_id, const std::string& id);
  [[nodiscard]] worker::Jobs& jobs() noexcept { return jobs_; }

  // Those whose names begin with the prefix.
  [[nodiscard]] Result<std::vector<SnapshotInfo>> list(const std::string& location,
                                                       const std::string& prefix = {});
  // The name in the own repository of the snapshot whose id begins with these digits; empty if
  // there is none. The snapshot may have been deleted or replaced since.
  [[nodiscard]] Result<std::string> name_of(const std::string& id);
  [[nodiscard]] Result<SnapshotInfo> show(const std::string& name, const std::string& location);
  // kConflict while it is exported, by any server.
  [[nodiscard]] Status remove(const std::string& name, const std::string& location);
  // For a caller that itself removes all snapshots in this server's buckets: drops the state about
  // them. kConflict while one is exported.
  [[nodiscard]] Status forget_own();
  [[nodiscard]] Result<std::vector<repository::ChangedRange>> diff(const std::string& from,
                                                                   const std::string& to,
                                                                   const std::string& location);
  // Creates a volume from the snapshot; it can be used at once.
  [[nodiscard]] Result<volume::VolumeInfo> restore(const std::string& name,
                                                   const std::string& location,
                                                   const std::string& volume,
                                                   const RestoreOptions& options = {});
  [[nodiscard]] std::vector<HydrationInfo> hydrating() const { return hydrator_.list(); }
  [[nodiscard]] std::optional<HydrationInfo> hydration(const std::string& volume_id) const {
    return hydrator_.find(volume_id);
  }
  // The background workers. They live as long as this.
  [[nodiscard]] std::vector<worker::Job> workers();

  // Opens a snapshot in the server's own repository as a disk. The lease prevents its deletion.
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease(const std::string& name);

  [[nodiscard]] Result<Repository*> repository(const std::string& location);
  [[nodiscard]] worker::Peers& peers() noexcept { return deps_.peers ? *deps_.peers : alone_; }
  // The catalogue's keys.
  [[nodiscard]] crypto::DataKeys* data_keys() const noexcept { return deps_.catalog.data_keys(); }

  [[nodiscard]] Result<std::unique_ptr<device::BlockDevice>> wrap(
      const volume::OpenVolume& volume, std::unique_ptr<device::BlockDevice> image) override;
  [[nodiscard]] Status check_files(const volume::OpenVolume& volume) override;
  [[nodiscard]] Result<bool> repair_files(const volume::OpenVolume& volume) override;
  [[nodiscard]] Status check_data(const volume::VolumeInfo& volume,
                                  volume::FsckReport& report) override;
  void release_holds(const std::string& volume_id) override;
  void removed(const std::string& volume_id) override;

 private:
  class Lease;
  using SharedLock = std::shared_ptr<worker::PeerLock>;

  // Tells the other servers that this one exports the snapshot; null where that is not needed, or
  // not possible.
  [[nodiscard]] SharedLock lock_to_read(const std::string& name);
  // Enters the own snapshot into deleting_. kConflict while any server exports it.
  [[nodiscard]] Status begin_deleting(const std::string& name);

  [[nodiscard]] Result<std::string> make_snapshot(const Snapshotter::Request& request,
                                                  Repository& repository, JobProgress& progress);
  [[nodiscard]] Result<repository::Manifest> snapshot_here(const Snapshotter::Request& request,
                                                           Repository& repository,
                                                           JobProgress& progress);
  [[nodiscard]] Result<std::string> copy_now(const std::string& name, Repository& repository,
                                             const CopyOptions& options, JobProgress& progress);
  [[nodiscard]] Result<std::string> verify_now(const std::string& name, Repository& repository,
                                               JobProgress& progress);
  [[nodiscard]] Result<volume::VolumeInfo> restore_claimed(const std::string& name,
                                                           Repository& repository,
                                                           const std::string& claim,
                                                           const std::string& volume,
                                                           const RestoreOptions& options);
  [[nodiscard]] Result<repository::Manifest> snapshot_in_cluster(
      const Snapshotter::Request& request, const volume::ClusterVolume& volume,
      Repository& repository, JobProgress& progress);
  [[nodiscard]] Result<volume::VolumeInfo> restore_in_cluster(const repository::Manifest& manifest,
                                                              Repository& repository,
                                                              const std::string& claim,
                                                              const std::string& volume,
                                                              const RestoreOptions& wanted);
  // Whether this server pauses volumes when the others ask for that.
  void handle_peer_requests(bool on);
  void forget_summaries() REQUIRES(mutex_);
  void resume_hydration(const std::string& volume_id, const std::string& volume,
                        const SnapshotReference& origin);
  void hydrated(const HydrationInfo& volume);
  // Call when the snapshot or volume of that id has released its claim. garbage: it may have left
  // unreferenced chunks.
  void end_use(Repository& repository, const std::string& id, bool garbage);
  [[nodiscard]] std::vector<Repository*> open_repositories();
  [[nodiscard]] Result<Repository*> prepare_pass(const CollectQueue::Pass& pass);
  [[nodiscard]] Status clean_claims(Repository& repository, bool forget_missing);
  // At most that many chunks have become garbage.
  void add_garbage(Repository& repository, uint64_t chunks);
  // False only if the volume's files say that all its data is in its image.
  [[nodiscard]] bool may_need_origin(const volume::VolumeInfo& volume) const;
  [[nodiscard]] static std::string random_id();

  const Deps deps_;
  worker::Peers alone_;
  OpenVolumes open_;
  const std::shared_ptr<repository::ClaimSet> held_claims_ =
      std::make_shared<repository::ClaimSet>();
  const io::WallTime started_ = deps_.clock.wall_now();
  CollectQueue queue_;
  Mutex mutex_;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::map<std::string, std::unique_ptr<Repository>> repositories_ GUARDED_BY(mutex_);
  std::map<std::string, uint32_t> exported_ GUARDED_BY(mutex_);  // leases by snapshot
  std::multiset<std::string> deleting_ GUARDED_BY(mutex_);       // these get no lease
  // The read locks of the exported snapshots.
  std::map<std::string, std::weak_ptr<worker::PeerLock>> read_locks_ GUARDED_BY(mutex_);
  std::map<std::string, SnapshotInfo> known_ GUARDED_BY(mutex_);  // by location and name
  // The names of the own snapshots that show() has read, by id.
  std::map<std::string, std::string> names_ GUARDED_BY(mutex_);
  bool listed_ GUARDED_BY(mutex_) = false;  // names_ has those from before the start
  Hydrator hydrator_;
  CollectWorker collector_;
  worker::Jobs jobs_{"snapshot.job_failed"};
};

}  // namespace strata::snapshot
