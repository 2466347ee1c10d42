// Catalog: creates, changes, lists and leases the named volumes of one data folder.
//
// A volume is a folder with a sparse raw image and a small versioned metadata file. Alternatively
// its data is on a block device or image file of the host. Only clients write to those: create,
// resize and remove never do. A change interrupted by a crash is completed or undone at the next
// open.
//
// A volume with damaged or missing files keeps its name and refuses clients; the others are served.
// It is examined again whenever it is shown or requested, and recovers when its files do.
//
// A volume has one writer: the first host (all its connections count as one client) or attachment
// to lease it for writing. Meanwhile other hosts get it read-only, other writing attachments are
// refused, and anyone may read. export_name.h lists the options in an export name.
//
// Cluster volumes (cluster_volumes.h) appear in the catalogue of every server that uses the
// cluster, and follow the same rules. Both kinds share one namespace: a cluster volume that has the
// name of a local volume is not served here.
//
// Thread rule: any thread. Changes block on file I/O. Leases and changes of cluster volumes block
// on the cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/device/export_table.h"
#include "blockdev/device/layers/meter_layer.h"
#include "blockdev/device/layers/time_source.h"
#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/fsck.h"
#include "blockdev/volume/host_device.h"
#include "blockdev/volume/provision.h"
#include "blockdev/volume/range_set.h"
#include "blockdev/volume/volume_hooks.h"
#include "common/base/crypto/sealed_key.h"
#include "common/base/deadline.h"
#include "common/base/metrics/metrics.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/runtime/io/clock.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/io/space_ledger.h"

namespace strata::volume {

class ServedImage;
struct Metadata;

inline constexpr size_t kNameBytesMax = 64;
inline constexpr size_t kVolumesMax = 10'000;
inline constexpr uint64_t kVolumeBytesMin = 4096;
inline constexpr uint64_t kVolumeBytesMax = 64 * kTiB;  // and a multiple of 4096

inline constexpr std::chrono::seconds kClusterTimeout{30};
// For callers that can go on without the cluster, for example with local volumes.
inline constexpr std::chrono::seconds kClusterShortTimeout{2};

// Error reason: the volume is in use.
inline constexpr std::string_view kInUseReason = "volume_in_use";

// A file in the folder of a migrated volume. It names a store, kDrivesStore or "ceph:POOL"; only
// servers of that store serve the volume.
inline constexpr std::string_view kStoreFile = "store";
inline constexpr std::string_view kDrivesStore = "drives";
// Name prefix of the snapshots that a migration takes of cluster volumes.
inline constexpr std::string_view kMoveClusterSnapshot = "strata-move-";

struct Health {
  enum class State : uint8_t {
    kOk,
    kImpaired,  // a flush, an attempt to open it, or its attachment failed; clients may connect
    kFailed,    // its files, device or key cannot be used
    kMissing,   // its folder, image or device is gone
  };
  State state = State::kOk;
  std::string problem = {};  // what is wrong, and what to do

  [[nodiscard]] bool ok() const noexcept { return state == State::kOk; }
  [[nodiscard]] bool usable() const noexcept { return ok() || state == State::kImpaired; }
  // "ok", "impaired", "failed" or "missing".
  [[nodiscard]] std::string_view state_name() const noexcept;
};

struct VolumeHealth {
  std::string name;
  Health health;
};

// A volume's description. For an unusable volume these are the last known values; if there are
// none, the size is 0 and the id is a placeholder.
struct VolumeInfo {
  std::string name;
  std::string id;  // 128 random bits, hex
  uint64_t size_bytes = 0;
  uint64_t allocated_bytes = 0;
  int64_t created_ms = 0;                // wall time
  uint32_t clients = 0;                  // leases now
  std::string writer;                    // who may write now; empty: nobody
  std::vector<std::string> attachments;  // short_token() of each that holds a lease
  std::string folder;
  std::string image_path;  // or the device's path, or ClusterVolumes::address
  std::optional<DeviceReference> device;
  bool in_cluster = false;
  std::string user_elsewhere;                 // a peer that has it open; empty: none
  std::optional<crypto::SealedKey> data_key;  // of an encrypted one
  Provision provision;
  layers::StackSettings limits;  // derived from the provision and the size
  // Only while the volume is open: I/O statistics, remaining burst credits, and the number of
  // injected faults.
  bool open = false;
  std::vector<layers::Meter::Snapshot> meter;  // by kind; empty without a layer `meter`
  uint64_t iops_credit = 0;
  uint64_t bytes_credit = 0;
  uint64_t faults = 0;
  layers::IoState io = layers::IoState::kNormal;
  layers::VolatileCache::Content cache = {};
  Health health = {};
};

struct VolumeKey {
  std::string name;
  std::string id;
  bool in_cluster = false;
};

// Selects a volume by its name or, if that is empty, by the first digits of its id.
struct VolumeRef {
  std::string name = {};
  std::string id = {};
};

// A block device or image file to back a new volume.
struct DeviceSpec {
  std::string path;
  bool adopt = false;  // keep the device's data; otherwise it must be blank
  DiskKind kind = DiskKind::kDevice;
  std::string format = {};  // this and the next as in DeviceReference
  std::string named_files = {};
};

// Optional settings of a new volume.
struct CreateOptions {
  std::string id = {};               // 32 hexadecimal digits, unique; empty: random
  std::vector<SeedFile> seeds = {};  // must not use the catalogue's own file names
  Provision provision = {};
  std::optional<DeviceSpec> device = {};  // the size is then 0, and comes from the device
  // The name of a file in the catalogue's folder that becomes the image, flushed and not longer
  // than the volume; it begins with kIncomingImage. Empty: the volume is full of zeroes.
  std::string image = {};
  // Encrypts the volume, including the content of `image`; absent: unencrypted. Seeds and `fill`
  // supply data that is already encrypted.
  std::optional<crypto::SealedKey> data_key = {};
  // Create it in the cluster; excludes seeds and a device. `fill` finishes before the volume
  // becomes visible.
  bool in_cluster = false;
  ClusterVolumes::Fill fill = {};
};

// Dependencies and settings of a catalogue that have defaults.
struct CatalogOptions {
  metrics::Registry* registry = nullptr;     // for layers `meter`; outlives the catalogue
  layers::TimeSource* timekeeper = nullptr;  // null: real time
  HostDevices* devices = nullptr;            // null: those of this host
  bool direct = true;                        // images bypass the page cache
  // Free-space accounting shared with other writers to the same filesystems; null: images may use
  // all space. Only needed during open().
  io::SpaceLedger* ledger = nullptr;
  // Unseals the keys of encrypted volumes; outlives the catalogue. Null: encrypted volumes can be
  // neither created nor used.
  crypto::DataKeys* data_keys = nullptr;
  // Returns the error for a request that needs a cluster when none is configured.
  std::function<Error()> why_no_cluster = {};
  // Describes a problem with the attachment of a healthy volume, which is then shown as impaired;
  // empty: none. Any thread; may block.
  std::function<std::string(const VolumeInfo&)> attachment_problem = {};
  MemoryAccount* memory = nullptr;  // for volatile caches; outlives the catalogue
  std::string store{kDrivesStore};  // of the server's objects; see kStoreFile
  // Opens and locks the files of an image that has a format. Any thread; blocks.
  std::function<Result<std::shared_ptr<ServedImage>>(const DeviceReference&)> open_served_image =
      {};
};

// Holds a volume during a simulated power cut.
struct PowerCutLease {
  std::unique_ptr<device::ExportLease> lease;  // as Catalog::hold gives it
  std::shared_ptr<layers::VolatileCache> cache;
};

class Catalog final : public device::ExportTable {
 public:
  // root: a folder, made if missing. ROOT.known is made beside it (known_volumes.h).
  [[nodiscard]] static Result<std::unique_ptr<Catalog>> open(io::FileSystem& files,
                                                             std::string root,
                                                             const io::Clock& clock,
                                                             RandomSource& random,
                                                             CatalogOptions options = {});
  ~Catalog() override;

  // The keys of encrypted volumes, or null.
  [[nodiscard]] crypto::DataKeys* data_keys() const noexcept;

  // Before the first lease; the hooks outlive every lease and hold. Without hooks clients get the
  // image as it is.
  void set_hooks(VolumeHooks* hooks);

  // Call once, before the first lease. Loads the cluster's volumes. `cluster` outlives the
  // catalogue.
  [[nodiscard]] Status use_cluster(ClusterVolumes& cluster);
  // A volume as its cluster knows it. kUnsupported for one that is on this host.
  [[nodiscard]] Result<ClusterVolume> in_cluster(std::string_view name) const;
  [[nodiscard]] ClusterVolumes* cluster() const noexcept;
  // Loads every change that peers made before this call. Without it, their changes arrive with a
  // short delay. kTimeout if the cluster does not respond.
  [[nodiscard]] Status catch_up(Duration timeout = kClusterTimeout) const;
  // The same for one volume, which need not exist.
  [[nodiscard]] Status catch_up(const VolumeRef& volume, Duration timeout = kClusterTimeout) const;
  // See ClusterVolumes. No-ops for a local volume.
  [[nodiscard]] Status claim(std::string_view name);
  [[nodiscard]] Status evict(std::string_view name);
  // `disconnect` is called with the name of each volume that a server evicts, and must not block.
  // An empty function unsubscribes.
  void on_eviction(std::function<void(const std::string& name)> disconnect);
  // Reverts an unused cluster volume to one of the cluster's snapshots.
  [[nodiscard]] Status roll_back(std::string_view name, const std::string& snapshot);

  // A name is a letter or digit, then letters, digits, '.', '_' or '-', at most kNameBytesMax. For
  // a device: kConflict if it is in use, belongs to another volume, or is not blank; kUnsupported
  // if it has no stable identity.
  [[nodiscard]] Result<VolumeInfo> create(std::string_view name, uint64_t size_bytes,
                                          const CreateOptions& options = {});
  // Brings back a volume with its own image, under its old id and date. image: as in CreateOptions,
  // but with the bytes as they are stored, so it is not encrypted again.
  [[nodiscard]] Status put_back(const Metadata& metadata, const std::string& image,
                                const std::vector<SeedFile>& seeds);
  [[nodiscard]] Result<VolumeInfo> show(std::string_view name) const;
  // By the first digits of its id.
  [[nodiscard]] std::optional<VolumeInfo> find(const std::string& id) const;
  [[nodiscard]] std::vector<VolumeInfo> list() const;
  // Sorted by name. Unlike show() and list(), it does not wait for a volume that is being opened.
  [[nodiscard]] std::vector<VolumeKey> keys() const;
  [[nodiscard]] std::optional<VolumeKey> key(const VolumeRef& volume) const;
  [[nodiscard]] size_t size() const;
  // kTooLarge if there are kVolumesMax volumes.
  [[nodiscard]] Status check_capacity() const;
  // VolumeInfo::attachments, without waiting for a volume that is being opened.
  [[nodiscard]] std::vector<std::string> attachments(std::string_view name) const;
  // Examines the files of the volumes that have clients, and of the next 256 in turn.
  void examine();
  // The volumes that were not ok when they were last examined, by name. Never blocks.
  [[nodiscard]] std::vector<VolumeHealth> unhealthy() const;
  // kConflict while a client is connected or uninterruptible work holds the volume. may_remove:
  // checked for a cluster volume; a claim() after that check prevents the removal.
  [[nodiscard]] Status remove(std::string_view name,
                              const std::function<Status()>& may_remove = {});
  // Makes the volume larger, also while clients use it: those that ask for its size again see the
  // new one, and the new part reads as zeroes, or as what the device holds there. kInvalidArgument
  // for a smaller size, or for more than the device has; kUnsupported for a ServedImage.
  [[nodiscard]] Result<VolumeInfo> resize(std::string_view name, uint64_t size_bytes);
  // kConflict while anybody uses the volume, kAlreadyExists if the new name is taken.
  [[nodiscard]] Result<VolumeInfo> rename(std::string_view name, std::string_view new_name);
  // Durable, and applies at once, also to connected clients.
  [[nodiscard]] Result<VolumeInfo> set(std::string_view name, const ProvisionChange& change);

  // Checks the volume's files. With `repair`: kConflict while the volume is in use.
  [[nodiscard]] Result<FsckReport> fsck(std::string_view name, FsckOptions options);

  [[nodiscard]] std::vector<device::ExportInfo> exports() const override;
  // kConflict, naming the current writer, if an attachment cannot get write access.
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease_for(
      std::string_view name, std::string_view client) override;
  [[nodiscard]] bool may_wait(std::string_view name) const override;
  // An internal lease for background work. It keeps the volume in existence, coexists with client
  // leases, does not count as a client, and bypasses the volume's limits.
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> hold(std::string_view name);
  // Like hold(), with write access; in a cluster no peer can write meanwhile. kInvalidArgument
  // without the layer `volatile-cache`.
  [[nodiscard]] Result<PowerCutLease> hold_for_power_cut(std::string_view name);

  // Holds back new requests of this server's clients to the volume for `time`; zero resumes them.
  void pause(std::string_view name, Duration time);
  // For shutdown: stops delaying requests for rate limits and added latency.
  void release_layers();

  // For migration. While set, changes fail with kBusy and writes fail, also for connected clients.
  // Operations already in flight continue.
  void refuse_changes(bool refuse) noexcept;
  [[nodiscard]] bool changes_in_flight() const;
  // The ranges written through this catalogue since the last call; nullopt if they were not
  // tracked.
  [[nodiscard]] Result<std::optional<RangeSet>> take_written(const VolumeKey& volume);
  // Like hold(), but below the encryption layer. Hold it only briefly: a removal waits for it.
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> hold_stored(const VolumeKey& volume);
  // Removes the volume's migration snapshots (kMoveClusterSnapshot), except `keep`.
  [[nodiscard]] Status end_move_snapshots(const ClusterVolume& volume, std::string_view keep);
  // Stops write tracking and removes the migration snapshots of all volumes.
  [[nodiscard]] Status end_move();
  // Writes the kStoreFile of every volume on this host, or removes it.
  [[nodiscard]] Status tie_to_store(bool tied);

 private:
  struct Impl;
  explicit Catalog(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

[[nodiscard]] Status check_volume_name(std::string_view name);

}  // namespace strata::volume
