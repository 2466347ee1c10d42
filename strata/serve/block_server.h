// BlockServer: owns the volume catalogue, snapshots, the NBD and vhost-user servers, and the ublk
// devices.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/export/nbd/server.h"
#include "blockdev/export/registry/instance_exports.h"
#include "blockdev/export/registry/instances.h"
#include "blockdev/export/registry/memory_exports.h"
#include "blockdev/export/registry/power_cuts.h"
#include "blockdev/export/registry/saved_volumes.h"
#include "blockdev/export/registry/snapshot_exports.h"
#include "blockdev/export/registry/ublk_devices.h"
#include "blockdev/export/registry/vhost_exports.h"
#include "blockdev/export/registry/volume_monitor.h"
#include "blockdev/export/registry/volume_service.h"
#include "blockdev/volume/catalog.h"
#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/snapshot/service.h"
#include "blockdev/volume/snapshot/uploads.h"
#include "common/base/crypto/sealed_key.h"
#include "common/base/memory_account.h"
#include "common/base/metrics/metrics.h"
#include "common/base/random.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/io/space_ledger.h"
#include "strata/options/options.h"
#include "strata/serve/certificate_monitor.h"

namespace strata::app {

// In the data folder, from the first start on.
inline constexpr std::string_view kServerIdFile = "server.id";

// Thread rule: made, started and stopped by one thread.
class BlockServer {
 public:
  // Opens a snapshot repository's backend by name; see snapshot/service.h.
  using MakeSnapshotBackend = snapshot::SnapshotService::MakeBackend;

  // The referenced services outlive this.
  struct Deps {
    io::FileSystem& files;
    const io::Clock& clock;
    RandomSource& random;
    metrics::Registry& registry;
    MemoryAccount& memory;
    io::SpaceLedger& ledger;
    crypto::DataKeys& data_keys;  // of encrypted volumes and snapshots
    worker::Peers& peers;
  };
  // Opens the catalogue and makes the volumes of the options that it does not know. A usable volume
  // of the same name and another size is kConflict.
  [[nodiscard]] static Result<std::unique_ptr<BlockServer>> open(const ServeOptions& options,
                                                                 const Deps& deps,
                                                                 MakeSnapshotBackend make_backend);
  ~BlockServer();
  BlockServer(const BlockServer&) = delete;
  BlockServer& operator=(const BlockServer&) = delete;

  // Takes up the ublk devices of the last run, binds the sockets that the options name, and takes
  // those that a service manager handed over. Clients wait until start().
  [[nodiscard]] Status listen(const ServeOptions& options);
  // After listen(): serves volumes on all of them, and to virtual machines.
  [[nodiscard]] Status start(const ServeOptions& options);
  void stop(Deadline deadline);
  // For a reset: wipe() removes all volumes, and make_volumes() recreates the configured ones.
  [[nodiscard]] Status wipe();
  [[nodiscard]] Status make_volumes(const ServeOptions& options);
  [[nodiscard]] exports::SavedVolumeDeps saved_volume_deps(const ServeOptions& options);

  [[nodiscard]] volume::Catalog& catalog() noexcept { return *catalog_; }
  [[nodiscard]] exports::VolumeService volumes() noexcept {
    return exports::VolumeService(*catalog_,
                                  {instances_.get(), ublk_.get(), vhost_.get(), power_.get()});
  }
  [[nodiscard]] snapshot::SnapshotService& snapshots() noexcept { return *snapshots_; }
  // Snapshots that clients write by blocks.
  [[nodiscard]] snapshot::SnapshotUploads& uploads() noexcept { return *uploads_; }
  // The same at every start: 16 hexadecimal digits.
  [[nodiscard]] const std::string& server_id() const noexcept { return server_id_; }
  [[nodiscard]] exports::Instances& instances() noexcept { return *instances_; }
  // Closes the NBD connections to the volume, or those that asked for exactly this export, without
  // waiting for that.
  void disconnect(const std::string& volume);
  [[nodiscard]] exports::VhostExports& vhost_exports() noexcept { return *vhost_; }
  [[nodiscard]] exports::UblkDevices& ublk_devices() noexcept { return *ublk_; }
  // Where the server really listens; absent when switched off.
  [[nodiscard]] std::optional<HostPort> tcp() const { return tcp_; }
  [[nodiscard]] std::optional<std::string> socket() const { return socket_; }
  [[nodiscard]] uint32_t connections() const noexcept;

 private:
  BlockServer(const Deps& deps, std::unique_ptr<volume::Catalog> catalog);

  const Deps deps_;
  std::unique_ptr<volume::ClusterVolumes> cluster_;  // null: none
  std::unique_ptr<volume::Catalog> catalog_;
  std::unique_ptr<snapshot::SnapshotService> snapshots_;
  std::unique_ptr<snapshot::SnapshotUploads> uploads_;
  std::string server_id_;
  std::unique_ptr<exports::SnapshotExports> exports_;
  std::unique_ptr<exports::Instances> instances_;
  std::unique_ptr<exports::InstanceExports> guarded_exports_;
  std::unique_ptr<exports::MemoryExports> all_exports_;
  std::unique_ptr<CertificateMonitor> certificate_;  // of the NBD listeners
  std::unique_ptr<exports::VhostExports> vhost_;
  std::unique_ptr<exports::UblkDevices> ublk_;
  std::vector<nbd::Listener> listeners_;  // from listen() to start()
  std::unique_ptr<nbd::Server> server_;
  std::unique_ptr<exports::PowerCuts> power_;
  std::optional<HostPort> tcp_;
  std::optional<std::string> socket_;
  std::unique_ptr<exports::VolumeMonitor> monitor_;
};

}  // namespace strata::app
