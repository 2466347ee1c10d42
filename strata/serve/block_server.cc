// Opens, starts and stops the block server's parts, and binds the NBD listeners.
#include "strata/serve/block_server.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <functional>

#include "blockdev/export/host/cut_off.h"
#include "blockdev/export/qemu/qemu_image.h"
#include "blockdev/export/registry/wipe.h"
#include "blockdev/volume/rbd/volumes.h"
#include "common/base/codec/text.h"
#include "common/base/log.h"
#include "common/base/user_input.h"
#include "common/runtime/async/socket.h"
#include "common/runtime/async/socket_activation.h"
#include "strata/attach/attach.h"
#include "strata/base/data_folder.h"

namespace strata::app {
namespace {

constexpr size_t kServerIdBytes = 8;

Status ensure_volume(volume::Catalog& catalog, const VolumeOption& spec) {
  const Result<volume::VolumeInfo> there = catalog.show(spec.name);
  if (there.ok()) {
    if (!there->health.usable() || there->size_bytes == spec.size_bytes) return {};
    return Error(Code::kConflict,
                 fmt::format("volume {} is there with {} bytes, not {}: name its size, or take it "
                             "off the list of volumes to make at start",
                             spec.name, there->size_bytes, spec.size_bytes));
  }
  if (there.error().code != Code::kNotFound) return there.error();
  const Result<volume::VolumeInfo> made = catalog.create(spec.name, spec.size_bytes);
  if (made.ok()) return {};
  return blame_option(made.error().with_context(fmt::format("cannot make volume {}", spec.name)));
}

// What is missing for volumes on Ceph: the option, and perhaps the library.
Error no_rbd_pool() {
  const auto library = rbd::rbd_functions();
  return Error(Code::kUnsupported,
               fmt::format("this server has no pool for volumes on Ceph: start it with --rbd-pool "
                           "POOL{}{}",
                           library.ok() ? "" : "; ", library.ok() ? "" : library.error().message));
}

// The volumes on Ceph; null where the server has no pool for them.
Result<std::unique_ptr<volume::ClusterVolumes>> open_cluster_volumes(const ServeOptions& options) {
  std::unique_ptr<volume::ClusterVolumes> cluster;
  if (options.rbd_pool.empty()) return cluster;
  auto opened = rbd::RbdVolumes::open(options.rbd_pool);
  if (opened.ok()) {
    cluster = std::move(*opened);
  } else if (options.rbd_pool_given) {
    return std::move(opened).error();
  } else {
    // Objects are still served; `--on ceph` reports what is missing.
    log::warning("volumes.ceph", {{"error", opened.error().to_string()}});
  }
  return cluster;
}

bool is_unix_socket(int fd) {
  int domain = 0;
  socklen_t bytes = sizeof domain;
  return getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &bytes) == 0 && domain == AF_UNIX;
}

// The server's persistent id, created at the first start. It names its claims on snapshot chunks.
Result<std::string> server_id_of(io::FileSystem& files, const std::string& data,
                                 RandomSource& random) {
  const std::string path = io::join_path(data, kServerIdFile);
  const auto there = io::read_file(files, path, kServerIdBytes * 2);
  if (there.ok() && codec::from_hex(as_text(*there))) return to_string(*there);
  if (!there.ok() && there.error().code != Code::kNotFound) return there.error();
  std::string id = codec::to_hex(random.bytes(kServerIdBytes));
  TRY(io::write_file_atomic(files, path, as_bytes(id)));
  return id;
}

std::unique_ptr<exports::PowerCuts> make_power_cuts(BlockServer& blocks, io::FileSystem& files,
                                                    const std::string& data) {
  const auto lasting = [&blocks](const std::string& volume) {
    return blocks.vhost_exports().has(volume) || !blocks.ublk_devices().path_of(volume).empty();
  };
  const auto cut_off = [&files, data](const exports::VolumeCut& cut) {
    (void)host::cut_off_attachment(files, data, cut.name, cut.attachments);
  };
  return std::make_unique<exports::PowerCuts>(exports::PowerCuts::Deps{
      blocks.catalog(), std::bind_front(&BlockServer::disconnect, &blocks), lasting, cut_off});
}

std::vector<exports::MemoryVolume> memory_volumes_of(const ServeOptions& options) {
  std::vector<exports::MemoryVolume> volumes;
  volumes.reserve(options.memory_volumes.size());
  for (const auto& [name, bytes] : options.memory_volumes) volumes.push_back({name, bytes});
  return volumes;
}

Result<std::unique_ptr<volume::Catalog>> open_volume_catalog(const ServeOptions& options,
                                                             const BlockServer::Deps& deps) {
  const auto open_image = std::bind_front(
      qemu::open_served_image,
      qemu::ServerSettings{options.data, volumes_path(options.data), options.volumes_direct});
  return volume::Catalog::open(
      deps.files, volumes_path(options.data), deps.clock, deps.random,
      {.registry = &deps.registry,
       .direct = options.volumes_direct,
       .ledger = &deps.ledger,
       .data_keys = &deps.data_keys,
       .why_no_cluster = no_rbd_pool,
       .attachment_problem = std::bind_front(broken_attachment, std::ref(deps.files), options.data),
       .memory = &deps.memory,
       .store = options.store_name(volume::kDrivesStore),
       .open_served_image = open_image});
}

}  // namespace

BlockServer::BlockServer(const Deps& deps, std::unique_ptr<volume::Catalog> catalog)
    : deps_(deps), catalog_(std::move(catalog)) {}

BlockServer::~BlockServer() {
  catalog_->on_eviction({});
}

Result<std::unique_ptr<BlockServer>> BlockServer::open(const ServeOptions& options,
                                                       const Deps& deps,
                                                       MakeSnapshotBackend make_backend) {
  io::FileSystem& files = deps.files;
  RandomSource& random = deps.random;
  metrics::Registry& registry = deps.registry;
  std::unique_ptr<volume::ClusterVolumes> cluster;  // before the catalogue, which it outlives
  TRY_ASSIGN(std::unique_ptr<volume::Catalog> catalog, open_volume_catalog(options, deps));
  TRY_ASSIGN(cluster, open_cluster_volumes(options));
  if (cluster) TRY(catalog->use_cluster(*cluster));
  for (const VolumeOption& spec : options.volumes) TRY(ensure_volume(*catalog, spec));
  volume::Catalog* volumes = catalog.get();
  std::unique_ptr<BlockServer> self(new BlockServer(deps, std::move(catalog)));
  self->cluster_ = std::move(cluster);
  TRY_ASSIGN(self->server_id_, server_id_of(files, options.data, random));
  self->snapshots_ = std::make_unique<snapshot::SnapshotService>(
      snapshot::SnapshotService::Deps{.files = files,
                                      .catalog = *volumes,
                                      .clock = deps.clock,
                                      .server_id = self->server_id_,
                                      .make_backend = std::move(make_backend),
                                      .memory = &deps.memory,
                                      .queue_path = io::join_path(options.data, "snapshot-gc"),
                                      .peers = &deps.peers});
  volumes->set_hooks(self->snapshots_.get());
  TRY(self->snapshots_->start());
  self->uploads_ = std::make_unique<snapshot::SnapshotUploads>(
      snapshot::SnapshotUploads::Deps{.files = files,
                                      .clock = deps.clock,
                                      .folder = io::join_path(options.data, "snapshot-uploads"),
                                      .snapshots = *self->snapshots_});
  TRY(self->uploads_->start());
  self->exports_ = std::make_unique<exports::SnapshotExports>(*volumes, *self->snapshots_);
  TRY_ASSIGN(self->vhost_, exports::VhostExports::open({.files = files,
                                                        .catalog = *volumes,
                                                        .exports = *self->exports_,
                                                        .registry = registry,
                                                        .random = random,
                                                        .memory = &deps.memory},
                                                       options.data));
  TRY_ASSIGN(auto* const own, self->snapshots_->repository(std::string(snapshot::kOwnLocation)));
  TRY_ASSIGN(self->instances_, exports::Instances::open(files, options.data, deps.clock, random,
                                                        {&own->store().backend(),
                                                         deps.peers.shared(), self->server_id_}));
  self->instances_->handovers().serve(*volumes,
                                      std::bind_front(&BlockServer::disconnect, self.get()));
  self->guarded_exports_ =
      std::make_unique<exports::InstanceExports>(*self->exports_, *volumes, *self->instances_);
  TRY_ASSIGN(self->all_exports_,
             exports::MemoryExports::create(*self->guarded_exports_, memory_volumes_of(options)));
  TRY_ASSIGN(
      self->ublk_,
      exports::UblkDevices::open(
          {.files = files, .exports = *self->all_exports_, .registry = registry, .random = random},
          options.data));
  self->power_ = make_power_cuts(*self, files, options.data);
  registry.gauge("strata_volumes", "Volumes in the catalogue.", {},
                 [volumes] { return static_cast<double>(volumes->size()); });
  return self;
}

Status BlockServer::listen(const ServeOptions& options) {
  // First, because I/O may be blocked on these devices.
  ublk_->start();
  // The file mode controls access to a Unix socket, so TLS is optional there.
  const nbd::TlsMode unix_tls =
      options.nbd_tls == nbd::TlsMode::kOff ? nbd::TlsMode::kOff : nbd::TlsMode::kOptional;
  if (options.nbd) {
    Result<async::Listener> listener = async::Listener::tcp(*options.nbd);
    if (listener.ok()) {
      tcp_ = HostPort{options.nbd->host, listener->port()};
      listeners_.push_back({listener->take(), options.nbd_tls});
    } else if (options.nbd_optional) {
      log::info("nbd.off", {{"why", listener.error().message}, {"choose", "--nbd HOST:PORT"}});
    } else {
      return listen_error(listener.error(), "nbd");
    }
  }
  if (options.nbd_socket) {
    TRY_ASSIGN(async::Listener listener, async::Listener::unix_socket(*options.nbd_socket));
    // Absolute, so that the URI that is shown works from any folder.
    socket_ = std::filesystem::absolute(*options.nbd_socket).lexically_normal().string();
    listeners_.push_back({listener.take(), unix_tls});
  }
  TRY_ASSIGN(
      std::vector<UniqueFd> activated,
      async::take_activated_sockets(
          {environment_variable("LISTEN_PID"), environment_variable("LISTEN_FDS")}, getpid()));
  for (UniqueFd& one : activated) {
    const nbd::TlsMode tls = is_unix_socket(one.get()) ? unix_tls : options.nbd_tls;
    // Report the first inherited socket if the server has bound none itself.
    const async::SocketEndpoint address = async::endpoint_of_socket(one.get());
    if (!socket_) socket_ = address.path;
    if (!tcp_) tcp_ = address.tcp;
    listeners_.push_back({std::move(one), tls});
  }
  if (listeners_.empty() || options.nbd_tls == nbd::TlsMode::kOff) return {};
  TRY_ASSIGN(certificate_, CertificateMonitor::start(deps_.files, options.nbd_tls_files, {}));
  return {};
}

Status BlockServer::start(const ServeOptions& options) {
  vhost_->start();
  TRY_ASSIGN(monitor_, exports::VolumeMonitor::start(*catalog_, deps_.registry));
  if (listeners_.empty()) return {};
  nbd::ServerOptions server_options;
  if (certificate_) server_options.tls = &certificate_->current();
  server_options.threads = options.threads;
  server_options.connections_max = options.nbd_connections;
  server_options.export_connections_max = options.nbd_export_connections;
  server_options.memory_bytes_max = options.nbd_memory_bytes;
  server_options.export_bytes_max = options.nbd_export_memory_bytes;
  server_options.memory = &deps_.memory;
  TRY_ASSIGN(server_, nbd::Server::start(std::move(listeners_), *all_exports_, deps_.registry,
                                         server_options));
  catalog_->on_eviction(std::bind_front(&BlockServer::disconnect, this));
  return {};
}

void BlockServer::stop(Deadline deadline) {
  // Release throttled requests at once: the drain has a deadline.
  catalog_->release_layers();
  power_->cancel_all();
  if (cluster_) cluster_->stop();
  ublk_->stop();
  vhost_->stop(deadline);
  if (server_) server_->stop(deadline);
  snapshots_->stop();
}

Status BlockServer::wipe() {
  power_->cancel_all();
  return exports::wipe_volumes({*catalog_, *snapshots_, *uploads_, *instances_, *ublk_, *vhost_,
                                *all_exports_, [this] { disconnect(""); }});
}

Status BlockServer::make_volumes(const ServeOptions& options) {
  for (const VolumeOption& spec : options.volumes) TRY(ensure_volume(*catalog_, spec));
  return {};
}

exports::SavedVolumeDeps BlockServer::saved_volume_deps(const ServeOptions& options) {
  return {deps_.files,
          *catalog_,
          *snapshots_,
          *instances_,
          *ublk_,
          *vhost_,
          *all_exports_,
          *power_,
          volumes_path(options.data),
          io::join_path(options.data, "state-volumes")};
}

void BlockServer::disconnect(const std::string& volume) {
  if (server_) server_->disconnect(volume);
}

uint32_t BlockServer::connections() const noexcept {
  return server_ ? server_->connections() : 0;
}

}  // namespace strata::app
