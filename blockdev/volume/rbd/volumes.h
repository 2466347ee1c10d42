// RbdVolumes: implements ClusterVolumes with the RBD images of one pool.
//
// A volume is an image plus a record (records.h). The record refers to the image by id. The image
// has the volume's name, so that Ceph's tools find it. The record is added last and removed first,
// so a crash can only leave an image without a record; its RBD metadata holds the volume id. Such
// an image is removed when its name is needed or, if its removal had begun, by any server.
//
// A maintenance thread exchanges change notifications (PeerNotifier), measures space usage, removes
// images, and reconnects after this server was fenced.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <thread>

#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/rbd/image.h"
#include "blockdev/volume/rbd/peer_notifier.h"
#include "blockdev/volume/rbd/records.h"
#include "blockdev/volume/rbd/writer_lock.h"
#include "common/base/mutex.h"
#include "common/base/thread_checker.h"

namespace strata::rbd {

class RbdVolumes final : public volume::ClusterVolumes {
 public:
  // cluster: a shared cluster handle, or null to open a private one.
  [[nodiscard]] static Result<std::unique_ptr<RbdVolumes>> open(
      const std::string& pool, std::shared_ptr<ceph::Cluster> cluster = nullptr);
  // All opened disks must have been destroyed.
  ~RbdVolumes() override;
  RbdVolumes(const RbdVolumes&) = delete;
  RbdVolumes& operator=(const RbdVolumes&) = delete;

  [[nodiscard]] std::string pool() const override { return pool_; }
  [[nodiscard]] std::string address(const volume::ClusterVolume& volume) const override;
  void on_change(std::function<void()> changed) override;
  void stop() noexcept override { stopping_.store(true); }

  [[nodiscard]] Result<std::vector<volume::ClusterVolume>> list() override;
  [[nodiscard]] Result<std::optional<volume::ClusterVolume>> find(const std::string& id) override;
  [[nodiscard]] Result<std::string> id_of(const std::string& name) override {
    return session().records->id_of(name);
  }
  [[nodiscard]] Status create(const volume::Metadata& metadata, const Fill& fill) override;
  [[nodiscard]] Status remove(const volume::ClusterVolume& volume) override;
  [[nodiscard]] Status rename(const volume::ClusterVolume& volume,
                              const std::string& name) override;
  [[nodiscard]] Status resize(const volume::ClusterVolume& volume, uint64_t size_bytes) override;
  [[nodiscard]] Status set(const volume::ClusterVolume& volume,
                           const volume::Provision& provision) override;
  [[nodiscard]] Result<std::unique_ptr<volume::ClusterDisk>> open(
      const volume::ClusterVolume& volume) override;
  [[nodiscard]] Status claim(const volume::ClusterVolume& volume) override;
  [[nodiscard]] Status evict(const volume::ClusterVolume& volume) override;

  [[nodiscard]] Result<std::vector<volume::ClusterSnapshot>> snapshots(
      const volume::ClusterVolume& volume) override;
  [[nodiscard]] Status take_snapshot(const volume::ClusterVolume& volume,
                                     const std::string& name) override;
  [[nodiscard]] Status remove_snapshot(const volume::ClusterVolume& volume,
                                       const std::string& name) override;
  [[nodiscard]] Status roll_back(const volume::ClusterVolume& volume,
                                 const std::string& name) override;
  [[nodiscard]] Result<std::unique_ptr<device::BlockDevice>> open_snapshot(
      const volume::ClusterVolume& volume, const std::string& name) override;
  [[nodiscard]] Result<std::vector<volume::ByteRange>> changes(const volume::ClusterVolume& volume,
                                                               const std::string& from,
                                                               const std::string& to) override;

 private:
  // A connection and the objects that depend on it. Replaced when the connection is lost.
  struct Session {
    std::shared_ptr<Connection> connection;
    std::shared_ptr<Records> records;
    std::shared_ptr<PeerNotifier> notifier;
  };

  explicit RbdVolumes(std::string pool) : pool_(std::move(pool)), disk_connections_(pool_) {}
  [[nodiscard]] Result<Session> connect(std::shared_ptr<ceph::Cluster> cluster);
  [[nodiscard]] Session session() const;
  // Adds who uses each volume, and its size as last measured.
  [[nodiscard]] std::vector<volume::ClusterVolume> with_use(const Session& at, Records::List found);
  void announce() noexcept;
  void on_news() noexcept;
  [[nodiscard]] Peers peers();
  // Probes all peers, and records the result for these clients.
  [[nodiscard]] Result<std::map<uint64_t, Liveness>> probe(const std::set<uint64_t>& clients);
  // See WriterLock::reach_owner.
  [[nodiscard]] Result<std::unique_ptr<Image>> open_to_change(const volume::ClusterVolume& volume,
                                                              bool may_fence);

  [[nodiscard]] Status make_image(const Session& at, const volume::Metadata& metadata);
  [[nodiscard]] Status reclaim_name(const Session& at, const volume::Metadata& wanted);
  [[nodiscard]] Status fill_image(const Session& at, volume::ClusterVolume& made, const Fill& fill);
  [[nodiscard]] Result<std::string> name_to_remove(const Session& at,
                                                   const volume::ClusterVolume& volume);

  // users.cc. Registers this server as a user until the image is closed.
  [[nodiscard]] Status enter_as_user(const Session& at, const std::string& volume_id, Image& image);

  // The maintenance thread.
  void run();
  void renew_session() REQUIRES(own_thread_);
  void detect_dead_peers(const Session& at, const Records::List& known) REQUIRES(own_thread_);
  void measure_some(const Session& at, std::vector<volume::ClusterVolume> volumes)
      REQUIRES(own_thread_);
  void remove_images(const Session& at, const Records::List& known) REQUIRES(own_thread_);

  const std::string pool_;
  DiskConnections disk_connections_;
  ceph::FailureDetector failure_detector_;
  std::atomic<bool> stopping_{false};  // aborts volume fills
  mutable Mutex mutex_;
  std::condition_variable wanted_;
  Session session_ GUARDED_BY(mutex_);
  bool ends_ GUARDED_BY(mutex_) = false;
  bool news_ GUARDED_BY(mutex_) = false;
  bool announce_ GUARDED_BY(mutex_) = false;
  bool removed_ GUARDED_BY(mutex_) = true;                        // there may be images to remove
  std::map<std::string, uint64_t> allocated_ GUARDED_BY(mutex_);  // by volume id
  std::set<std::string> missing_ GUARDED_BY(mutex_);              // ids of volumes without an image
  std::set<uint64_t> dead_ GUARDED_BY(mutex_);                    // clients that had volumes open
  ThreadChecker own_thread_;
  std::string last_measured_ GUARDED_BY(own_thread_);
  // Images have waited for removal since then.
  std::chrono::steady_clock::time_point removals_since_ GUARDED_BY(own_thread_);
  Mutex calling_ ACQUIRED_BEFORE(mutex_);  // held while changed_ is called
  std::function<void()> changed_ GUARDED_BY(calling_);
  std::thread thread_;
};

// Name prefix of images that are being removed. The volume id follows.
inline constexpr std::string_view kRemovedImage = ".strata-removed-";

}  // namespace strata::rbd
