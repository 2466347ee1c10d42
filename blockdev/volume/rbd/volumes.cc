// RbdVolumes: creates, removes, resizes, opens and snapshots volumes.
#include "blockdev/volume/rbd/volumes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>

#include "blockdev/volume/catalog.h"
#include "blockdev/volume/rbd/disk.h"
#include "common/base/log.h"
#include "common/base/thread.h"

namespace strata::rbd {
namespace {

constexpr uint64_t kVolumeFeatures = RBD_FEATURE_LAYERING | RBD_FEATURE_EXCLUSIVE_LOCK |
                                     RBD_FEATURE_OBJECT_MAP | RBD_FEATURE_FAST_DIFF |
                                     RBD_FEATURE_DEEP_FLATTEN;
using volume::ClusterVolume;
using volume::Metadata;

// The RBD metadata key that holds an image's volume id.
constexpr const char* kVolumeIdKey = "strata.volume";
// An id prefix of this length does not occur in a name by chance.
constexpr size_t kTellingDigits = 16;

class ImageWriter final : public volume::ClusterWriter {
 public:
  ImageWriter(Image& image, const std::atomic<bool>& stopping)
      : image_(image), stopping_(stopping) {}
  [[nodiscard]] Status write(uint64_t offset, Bytes bytes) override {
    if (stopping_.load()) return Error(Code::kClosed, "the server stops");
    const ssize_t result = image_.api().write(image_.handle(), offset, bytes.size(),
                                              reinterpret_cast<const char*>(bytes.data()));
    if (result >= 0) return {};
    return image_.connection().error(result, "writing to the image of a new volume");
  }

 private:
  Image& image_;
  const std::atomic<bool>& stopping_;
};

Error lost_data_pool(const Metadata& volume) {
  return {Code::kIo,
          fmt::format("the Ceph pool with the data of the volume '{}' is gone", volume.name)};
}

// It is no use to ask whether the data pool still exists: another connection may know better.
Connection::Threads threads_for(std::shared_ptr<Connection> connection, const std::string& image) {
  const auto seen = Image::open_to_read(std::move(connection), image);
  return seen.ok() && !(*seen)->has_data_pool() ? Connection::Threads::kOne
                                                : Connection::Threads::kSeveral;
}

Error used_elsewhere(const ClusterVolume& volume) {
  return Error(Code::kConflict, volume::kInUseReason,
               fmt::format("the volume '{}' is open on another gateway, or was until half a minute "
                           "ago; disconnect its clients there",
                           volume.metadata.name));
}

}  // namespace

Result<RbdVolumes::Session> RbdVolumes::connect(std::shared_ptr<ceph::Cluster> cluster) {
  Session made;
  TRY_ASSIGN(made.connection,
             Connection::open(pool_, std::move(cluster), Connection::Threads::kSeveral));
  made.records = std::make_shared<Records>(made.connection);
  TRY(made.records->open());
  (void)made.connection->check_space();
  TRY_ASSIGN(made.notifier, PeerNotifier::open(made.connection, [this] { on_news(); }));
  return made;
}

void RbdVolumes::on_news() noexcept {
  const MutexLock lock(mutex_);
  news_ = true;
  wanted_.notify_one();
}

Result<std::unique_ptr<RbdVolumes>> RbdVolumes::open(const std::string& pool,
                                                     std::shared_ptr<ceph::Cluster> cluster) {
  std::unique_ptr<RbdVolumes> self(new RbdVolumes(pool));
  TRY_ASSIGN(Session made, self->connect(std::move(cluster)));
  {
    const MutexLock lock(self->mutex_);
    self->session_ = std::move(made);
  }
  TRY_ASSIGN(self->thread_,
             start_thread("volumes on Ceph", [volumes = self.get()] { volumes->run(); }));
  return self;
}

RbdVolumes::~RbdVolumes() {
  {
    const MutexLock lock(mutex_);
    ends_ = true;
  }
  wanted_.notify_one();
  if (thread_.joinable()) thread_.join();
}

RbdVolumes::Session RbdVolumes::session() const {
  const MutexLock lock(mutex_);
  return session_;
}

void RbdVolumes::announce() noexcept {
  const MutexLock lock(mutex_);
  announce_ = true;
  wanted_.notify_one();
}

std::string RbdVolumes::address(const ClusterVolume& volume) const {
  return fmt::format("rbd:{}/{}", pool_, volume.metadata.name);
}

void RbdVolumes::on_change(std::function<void()> changed) {
  const MutexLock lock(calling_);
  changed_ = std::move(changed);
}

Result<std::vector<ClusterVolume>> RbdVolumes::list() {
  const Session at = session();
  TRY_ASSIGN(Records::List found, at.records->list());
  return with_use(at, std::move(found));
}

Result<std::optional<ClusterVolume>> RbdVolumes::find(const std::string& id) {
  const Session at = session();
  TRY_ASSIGN(Records::List found, at.records->find(id));
  if (found.volumes.empty()) return std::optional<ClusterVolume>();
  return std::optional(with_use(at, std::move(found)).front());
}

std::vector<ClusterVolume> RbdVolumes::with_use(const Session& at, Records::List found) {
  const uint64_t own = at.connection->pool().cluster().number();
  const MutexLock lock(mutex_);
  for (ClusterVolume& volume : found.volumes) {
    const auto size = allocated_.find(volume.metadata.id);
    if (size != allocated_.end()) volume.allocated_bytes = size->second;
    volume.image_missing = missing_.contains(volume.metadata.id);
    const Users& users = found.users[volume.metadata.id];
    volume.evictions = users.evictions;
    for (const Users::Server& one : users.servers) {
      if (one.client == own || dead_.contains(one.client)) continue;
      volume.user = fmt::format("the gateway on {}", one.host);
    }
    const auto writer = found.writers.find(volume.metadata.id);
    if (writer == found.writers.end() || writer->second.client == own) continue;
    if (dead_.contains(writer->second.client)) continue;
    volume.writer = fmt::format("the gateway on {}", writer->second.host);
  }
  return std::move(found.volumes);
}

// Handles a name clash of a new volume's image. The name may belong to a volume, to a foreign
// image, or to the leftover of a creation that crashed.
Status RbdVolumes::reclaim_name(const Session& at, const Metadata& wanted) {
  const std::string& name = wanted.name;
  std::string volume_id;
  size_t users = 0;
  {
    TRY_ASSIGN(const auto image, Image::open_by_name(at.connection, name));
    TRY_ASSIGN(volume_id, image->get_metadata(kVolumeIdKey));
    // Count users before reading the record: a creator adds the record, then closes the image.
    TRY_ASSIGN(users, image->users());
  }
  // Nobody else names an image after the volume's random id: an earlier attempt left it.
  if (volume_id.empty() && name.find(wanted.id.substr(0, kTellingDigits)) != std::string::npos) {
    volume_id = wanted.id;
  }
  if (volume_id.empty()) {
    return Error(Code::kAlreadyExists,
                 fmt::format("the pool {0} has an RBD image '{1}' that is no volume of Strata's; "
                             "take another name, or rename it: rbd rename {0}/{1} {0}/NEW",
                             pool_, name));
  }
  TRY_ASSIGN(const bool exists, at.records->has(volume_id));
  if (exists) {
    return Error(Code::kAlreadyExists, fmt::format("the volume '{}' exists already", name));
  }
  const int result =
      users > 1 ? -EBUSY : at.connection->api().remove(at.connection->handle(), name.c_str());
  if (result >= 0 || result == -ENOENT) return {};
  if (result != -EBUSY) return at.connection->error(result, "removing what was left of a volume");
  return Error(Code::kConflict,
               fmt::format("a volume '{}' is being made on another gateway, or was until half a "
                           "minute ago",
                           name));
}

Status RbdVolumes::make_image(const Session& at, const Metadata& metadata) {
  const RbdFunctions& api = at.connection->api();
  TRY_ASSIGN(const std::string data_pool, at.connection->pool_for_data());
  rbd_image_options_t options = nullptr;
  api.image_options_create(&options);
  int result = api.image_options_set_uint64(options, RBD_IMAGE_OPTION_FEATURES, kVolumeFeatures);
  if (result >= 0 && !data_pool.empty()) {
    result = api.image_options_set_string(options, RBD_IMAGE_OPTION_DATA_POOL, data_pool.c_str());
  }
  const auto make = [&] {
    return api.create4(at.connection->handle(), metadata.name.c_str(), metadata.size_bytes,
                       options);
  };
  if (result >= 0) result = make();
  Status reclaimed;
  if (result == -EEXIST) {
    reclaimed = reclaim_name(at, metadata);
    if (reclaimed.ok()) result = make();
  }
  api.image_options_destroy(options);
  TRY(reclaimed);
  if (result >= 0) return {};
  return at.connection->error(result, fmt::format("making the RBD image {}", metadata.name));
}

Status RbdVolumes::fill_image(const Session& at, ClusterVolume& made, const Fill& fill) {
  const Metadata& metadata = made.metadata;
  // Stays open until the record exists, so that no peer mistakes it for a crash leftover.
  TRY_ASSIGN(auto image, Image::open_by_name(at.connection, metadata.name));
  TRY(image->set_metadata(kVolumeIdKey, metadata.id));
  TRY_ASSIGN(made.image, image->id());
  if (fill) {
    TRY_ASSIGN(image, Image::open(at.connection, made.image));
    ImageWriter writer(*image, stopping_);
    TRY(fill(writer));
    if (image->has_lost_data_pool()) return lost_data_pool(metadata);
  }
  // If this server stalled for long, a peer may have removed the image.
  TRY(Image::open_to_read(at.connection, made.image));
  return at.records->add(made);
}

Status RbdVolumes::create(const Metadata& metadata, const Fill& fill) {
  const Session at = session();
  TRY(make_image(at, metadata));
  ClusterVolume made{.metadata = metadata};
  Status filled = fill_image(at, made, fill);
  if (!filled.ok()) {
    // If our image is gone, its name may belong to another image by now.
    if (!made.image.empty() && !Image::open_to_read(at.connection, made.image).ok()) return filled;
    const int result = at.connection->api().remove(at.connection->handle(), metadata.name.c_str());
    if (result < 0) {
      log::warning("volume.image_left",
                   {{"volume", metadata.name},
                    {"error", at.connection->error(result, "removing its image").message}});
    }
    return filled;
  }
  announce();
  return {};
}

// The name of the volume's image; empty if somebody has removed that by other means.
Result<std::string> RbdVolumes::name_to_remove(const Session& at, const ClusterVolume& volume) {
  const auto image = Image::open_to_read(at.connection, volume.image);
  if (!image.ok() && image.error().code == Code::kNotFound) return std::string();
  if (!image.ok()) return image.error();
  TRY_ASSIGN(const size_t users, (*image)->users());
  if (users > 0) return used_elsewhere(volume);
  TRY_ASSIGN(const auto kept, (*image)->snapshots());
  for (const volume::ClusterSnapshot& one : kept) {
    if (one.name.starts_with(volume::kOwnClusterSnapshot)) continue;
    return Error(Code::kConflict,
                 fmt::format("the volume '{0}' has the RBD snapshot '{1}'; delete it first: "
                             "strata volume rbd-snapshot delete {0} {1}",
                             volume.metadata.name, one.name));
  }
  return (*image)->name();
}

Status RbdVolumes::remove(const ClusterVolume& volume) {
  const Session at = session();
  TRY_ASSIGN(const std::string name, name_to_remove(at, volume));
  TRY(at.records->remove(volume));
  if (!name.empty()) {
    // Frees the name at once. A full pool refuses that; the image is removed all the same.
    const std::string removed = std::string(kRemovedImage) + volume.metadata.id;
    at.connection->record_result(
        at.connection->api().rename(at.connection->handle(), name.c_str(), removed.c_str()));
    const MutexLock lock(mutex_);
    removed_ = true;
  }
  announce();
  return {};
}

Status RbdVolumes::rename(const ClusterVolume& volume, const std::string& name) {
  const Session at = session();
  std::string old;
  {
    TRY_ASSIGN(const auto image, Image::open_to_read(at.connection, volume.image));
    TRY_ASSIGN(const size_t users, image->users());
    if (users > 0) return used_elsewhere(volume);
    TRY_ASSIGN(old, image->name());
  }
  const RbdFunctions& api = at.connection->api();
  const int result = api.rename(at.connection->handle(), old.c_str(), name.c_str());
  if (result == -EEXIST) {
    return Error(Code::kAlreadyExists,
                 fmt::format("the pool {} has an RBD image '{}' already", pool_, name));
  }
  if (result < 0) return at.connection->error(result, "renaming the volume's image");
  Metadata renamed = volume.metadata;
  renamed.name = name;
  Status changed = at.records->change(volume, renamed);
  if (!changed.ok()) {
    at.connection->record_result(api.rename(at.connection->handle(), name.c_str(), old.c_str()));
    return changed;
  }
  announce();
  return {};
}

Status RbdVolumes::resize(const ClusterVolume& volume, uint64_t size_bytes) {
  const Session at = session();
  TRY_ASSIGN(const auto image, open_to_change(volume, true));
  TRY_ASSIGN(const uint64_t size, image->size());
  // In a full pool the image would grow, but lose its object map permanently.
  if (size < size_bytes) TRY(at.connection->check_space());
  if (size < size_bytes) TRY(image->grow(size_bytes));
  Metadata grown = volume.metadata;
  grown.size_bytes = size_bytes;
  TRY(at.records->change(volume, grown));
  announce();
  return {};
}

Status RbdVolumes::set(const ClusterVolume& volume, const volume::Provision& provision) {
  Metadata changed = volume.metadata;
  changed.provision = provision;
  TRY(session().records->change(volume, changed));
  announce();
  return {};
}

Result<std::unique_ptr<volume::ClusterDisk>> RbdVolumes::open(const ClusterVolume& volume) {
  const Connection::Threads threads = threads_for(session().connection, volume.image);
  TRY_ASSIGN(std::shared_ptr<Connection> connection, disk_connections_.take(threads));
  Result<std::unique_ptr<Image>> opened = Image::open(connection, volume.image);
  // A connection may have been fenced while it was idle.
  for (size_t tries = 0; connection->lost() && tries < DiskConnections::kConnectionsMax; ++tries) {
    TRY_ASSIGN(connection, disk_connections_.take(threads));
    opened = Image::open(connection, volume.image);
  }
  TRY_ASSIGN(std::unique_ptr<Image> image, std::move(opened));
  if (image->has_lost_data_pool()) return lost_data_pool(volume.metadata);
  connection->set_drives_full(session().connection->drives_full());
  TRY(enter_as_user(session(), volume.metadata.id, *image));
  // Over the same connection: once fenced, it cannot overwrite the next writer's row.
  return RbdDisk::open(std::move(image), std::make_shared<Records>(connection), volume.metadata,
                       peers());
}

Result<std::unique_ptr<Image>> RbdVolumes::open_to_change(const ClusterVolume& volume,
                                                          bool may_fence) {
  const Session at = session();
  TRY_ASSIGN(auto image, Image::open(at.connection, volume.image));
  TRY(WriterLock(*image, at.records, volume.metadata, peers()).reach_owner(may_fence));
  return image;
}

Result<std::vector<volume::ClusterSnapshot>> RbdVolumes::snapshots(const ClusterVolume& volume) {
  TRY_ASSIGN(const auto image, Image::open_to_read(session().connection, volume.image));
  return image->snapshots();
}

Status RbdVolumes::take_snapshot(const ClusterVolume& volume, const std::string& name) {
  TRY_ASSIGN(const auto image, open_to_change(volume, false));
  return image->take_snapshot(name);
}

Status RbdVolumes::remove_snapshot(const ClusterVolume& volume, const std::string& name) {
  TRY_ASSIGN(const auto image, open_to_change(volume, false));
  return image->remove_snapshot(name);
}

Status RbdVolumes::roll_back(const ClusterVolume& volume, const std::string& name) {
  TRY_ASSIGN(const auto image, open_to_change(volume, true));
  TRY_ASSIGN(const size_t users, image->users());
  if (users > 1) return used_elsewhere(volume);
  TRY_ASSIGN(const auto kept, image->snapshots());
  if (std::ranges::find(kept, name, &volume::ClusterSnapshot::name) == kept.end()) {
    return Error(Code::kNotFound, fmt::format("the image has no snapshot '{}'", name));
  }
  // RBD's change map is rolled back too, and would hide the rollback from the next incremental
  // snapshot. Remove the base, so that the next snapshot reads everything.
  for (const volume::ClusterSnapshot& one : kept) {
    if (one.name != name && one.name.starts_with(volume::kOwnClusterSnapshot))
      TRY(image->remove_snapshot(one.name));
  }
  TRY_ASSIGN(const uint64_t before, image->size());
  TRY(image->roll_back(name));
  // The image has the snapshot's size now, but a volume never shrinks.
  const uint64_t wanted = std::max(before, volume.metadata.size_bytes);
  TRY_ASSIGN(const uint64_t size, image->size());
  return size < wanted ? image->grow(wanted) : Status();
}

Result<std::unique_ptr<device::BlockDevice>> RbdVolumes::open_snapshot(const ClusterVolume& volume,
                                                                       const std::string& name) {
  TRY_ASSIGN(auto image, Image::open_to_read(session().connection, volume.image, name));
  return RbdDisk::open_snapshot(std::move(image));
}

Result<std::vector<volume::ByteRange>> RbdVolumes::changes(const ClusterVolume& volume,
                                                           const std::string& from,
                                                           const std::string& to) {
  TRY_ASSIGN(const auto image, Image::open_to_read(session().connection, volume.image, to));
  TRY_ASSIGN(const uint64_t size, image->size());
  // The object map quickly gives the changed objects; only those are queried for exact ranges.
  TRY_ASSIGN(const auto objects, image->changes(from, 0, size, false));
  std::vector<volume::ByteRange> out;
  for (const volume::ByteRange& range : objects) {
    TRY_ASSIGN(const auto exact, image->changes(from, range.offset, range.length, true));
    out.insert(out.end(), exact.begin(), exact.end());
  }
  return out;
}

}  // namespace strata::rbd
