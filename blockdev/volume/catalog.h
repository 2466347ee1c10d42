// Catalog: the named volumes of one data folder.
//
// A volume is a folder: the image in place (sparse), and a small versioned metadata file. Or its
// bytes are a block device or an image file of the host, which nothing but its clients changes:
// no creation, resize or removal ever writes to it. What a change leaves half-done after a crash is
// finished or undone at the next open.
//
// A volume whose files are damaged or gone keeps its name and refuses clients; the others are
// served. It is examined again whenever it is shown or asked for, and returns when its files do.
//
// One writer. Whoever leases a volume first, to write, is its writer: a host (all its connections
// are one client), or an attachment. While it is, another host gets the volume read-only, another
// attachment is refused, and anybody may read. export_name.h says what a name may ask for.
//
// Volumes in a cluster (cluster_volumes.h) are in the same catalogue, on every gateway that uses
// the cluster, and follow the same rules. Their names are unique among all: one that a volume on
// this host has, too, is not served here.
//
// Thread rule: every method from any thread; methods that change the catalogue block on files, and
// so do leases and changes of volumes in a cluster on that.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/device/export_table.h"
#include "blockdev/layers/meter_layer.h"
#include "blockdev/layers/timekeeper.h"
#include "blockdev/volume/cluster_volumes.h"
#include "blockdev/volume/fsck.h"
#include "blockdev/volume/host_device.h"
#include "blockdev/volume/provision.h"
#include "blockdev/volume/range_set.h"
#include "blockdev/volume/volume_hooks.h"
#include "common/base/deadline.h"
#include "common/base/random.h"
#include "common/base/result.h"
#include "common/crypto/sealed_key.h"
#include "common/io/clock.h"
#include "common/io/file_system.h"
#include "common/io/space_ledger.h"
#include "common/metrics/metrics.h"

namespace strata::volume {

inline constexpr size_t kNameBytesMax = 64;
inline constexpr size_t kVolumesMax = 1024;
inline constexpr uint64_t kVolumeBytesMin = 4096;
inline constexpr uint64_t kVolumeBytesMax = 64 * kTiB;  // and a multiple of 4096

inline constexpr std::chrono::seconds kClusterPatience{30};
// For who can do without the cluster, as with volumes of this host.
inline constexpr std::chrono::seconds kClusterGlance{2};

// Of errors: somebody uses the volume.
inline constexpr std::string_view kInUseReason = "volume_in_use";

// A file in the folder of a volume that has moved: it names the store, kDrivesStore or "ceph:POOL",
// whose servers alone have this folder's volume.
inline constexpr std::string_view kStoreFile = "store";
inline constexpr std::string_view kDrivesStore = "drives";
// What the snapshots are called that a move takes of volumes in a cluster begins so.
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

// Of a volume that is not usable: what was last known. If nothing is, the size is 0 and the id is a
// stand-in.
struct VolumeInfo {
  std::string name;
  std::string id;  // 128 random bits, hex
  uint64_t size_bytes = 0;
  uint64_t allocated_bytes = 0;
  int64_t created_ms = 0;                // wall time
  uint32_t clients = 0;                  // leases now
  std::string writer;                    // who may write now; empty: nobody
  std::vector<std::string> attachments;  // those that hold leases now, as short_token has them
  std::string folder;
  std::string image_path;  // the device's, of a volume on one; ClusterVolumes::address
  std::optional<DeviceReference> device;
  bool in_cluster = false;
  std::string user_elsewhere;                 // another gateway that has it open; empty: none
  std::optional<crypto::SealedKey> data_key;  // of an encrypted one
  Provision provision;
  layers::StackSettings limits;  // what the provision means for this size
  // While the volume is open: what its meter saw, burst credits left, and requests that fault
  // layers hit.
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

// A block device or raw image file that a new volume is to be on.
struct DeviceWish {
  std::string path;
  bool adopt = false;  // what is on a device becomes the volume's; else it must be blank
  DiskKind kind = DiskKind::kDevice;
};

// What a new volume may have besides its name and size.
struct CreateOptions {
  std::string id = {};               // 32 hexadecimal digits that nobody else has; empty: random
  std::vector<SeedFile> seeds = {};  // names that are none of the catalogue's own
  Provision provision = {};
  std::optional<DeviceWish> device = {};  // the size is then 0, and comes from the device
  // The name of a file in the catalogue's folder that becomes the image, flushed and not longer
  // than the volume; it begins with kIncomingImage. Empty: the volume is full of zeroes.
  std::string image = {};
  // The volume is encrypted with it, and so is what an image holds; absent: in the clear. Seeds and
  // `fill` bring encrypted bytes.
  std::optional<crypto::SealedKey> data_key = {};
  // In the cluster; then without seeds or a device. What `fill` writes is there before the volume.
  bool in_cluster = false;
  ClusterVolumes::Fill fill = {};
};

// What a catalogue uses that has a usual choice.
struct CatalogOptions {
  metrics::Registry* registry = nullptr;     // for layers `meter`; outlives the catalogue
  layers::Timekeeper* timekeeper = nullptr;  // null: real time
  HostDevices* devices = nullptr;            // null: those of this host
  bool direct = true;                        // images bypass the page cache
  // The free space of the filesystems, shared with others who write to them; null: images take all
  // that there is. It need not outlive the opening.
  io::SpaceLedger* ledger = nullptr;
  // Opens the keys of encrypted volumes; outlives the catalogue. Null: there are none, and those
  // that are there cannot be used.
  crypto::DataKeys* data_keys = nullptr;
  // Says what is missing where volumes in a cluster are asked for and there is none.
  std::function<Error()> why_no_cluster = {};
  // What is wrong with the way a sound volume is attached; empty: nothing. The volume is then shown
  // as impaired. Any thread; may block.
  std::function<std::string(const VolumeInfo&)> attachment_problem = {};
  MemoryAccount* memory = nullptr;  // for volatile caches; outlives the catalogue
  std::string store{kDrivesStore};  // of the server's objects; see kStoreFile
};

// A volume whose power is to be cut.
struct PowerHold {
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

  // Of encrypted volumes; null: there are none.
  [[nodiscard]] crypto::DataKeys* data_keys() const noexcept;

  // Before the first lease; the hooks outlive every lease and hold. Without hooks clients get the
  // image as it is.
  void set_hooks(VolumeHooks* hooks);

  // Once, before the first lease; outlives the catalogue. Its volumes are there when this returns.
  [[nodiscard]] Status use_cluster(ClusterVolumes& cluster);
  // A volume as its cluster knows it. kUnsupported for one that is on this host.
  [[nodiscard]] Result<ClusterVolume> in_cluster(std::string_view name) const;
  [[nodiscard]] ClusterVolumes* cluster() const noexcept;
  // Learns of all that other gateways have changed before this call. Otherwise their news comes a
  // moment later. kTimeout if the cluster does not answer.
  [[nodiscard]] Status catch_up(Duration patience = kClusterPatience) const;
  // As ClusterVolumes has them; nothing for a volume on this host.
  [[nodiscard]] Status claim(std::string_view name);
  [[nodiscard]] Status evict(std::string_view name);
  // Gets the names of volumes that a gateway has evicted, and must not wait. Empty: nobody does.
  void on_eviction(std::function<void(const std::string& name)> disconnect);
  // Of a volume that nobody uses.
  [[nodiscard]] Status roll_back(std::string_view name, const std::string& snapshot);

  // On a device also: kConflict if it is in use, belongs to another volume, or is not blank;
  // kUnsupported if it could not be known again.
  // Names: a letter or digit, then letters, digits, '.', '_' or '-', at most kNameBytesMax.
  [[nodiscard]] Result<VolumeInfo> create(std::string_view name, uint64_t size_bytes,
                                          const CreateOptions& options = {});
  [[nodiscard]] Result<VolumeInfo> show(std::string_view name) const;
  [[nodiscard]] std::vector<VolumeInfo> list() const;
  // By name. Unlike show() and list() it waits for nobody who opens a volume.
  [[nodiscard]] std::vector<VolumeKey> keys() const;
  // As VolumeInfo has them; it waits as little as keys().
  [[nodiscard]] std::vector<std::string> attachments(std::string_view name) const;
  // Examines the files of every volume, as list() does.
  void examine();
  // The volumes that were not ok when they were last examined, by name. Never blocks.
  [[nodiscard]] std::vector<VolumeHealth> unhealthy() const;
  // kConflict while a client is connected or work that cannot be given up holds the volume.
  // may_go: asked of a volume in a cluster, which stays if it is claimed after that.
  [[nodiscard]] Status remove(std::string_view name, const std::function<Status()>& may_go = {});
  // Makes the volume larger, also while clients use it: those that ask for its size again see the
  // new one, and the new part reads as zeroes, or as what the device holds there. kInvalidArgument
  // for a smaller size, or for more than the device has.
  [[nodiscard]] Result<VolumeInfo> resize(std::string_view name, uint64_t size_bytes);
  // kConflict while anybody uses the volume, kAlreadyExists if the new name is taken.
  [[nodiscard]] Result<VolumeInfo> rename(std::string_view name, std::string_view new_name);
  // Holds at once, also for clients that are connected, and after a restart.
  [[nodiscard]] Result<VolumeInfo> set(std::string_view name, const ProvisionChange& change);

  // With `repair` like a removal: kConflict while anybody uses the volume.
  [[nodiscard]] Result<FsckReport> fsck(std::string_view name, FsckOptions options);

  [[nodiscard]] std::vector<device::ExportInfo> exports() const override;
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease(std::string_view name) override;
  // kConflict, saying who holds it, for an attachment that wants to write and cannot.
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> lease_for(
      std::string_view name, std::string_view client) override;
  [[nodiscard]] bool may_wait(std::string_view name) const override;
  // A lease of the program's own, for work on the volume: it keeps the volume, is given while
  // clients have leases too, does not count as a client, and has none of the volume's limits.
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> hold(std::string_view name);
  // The same with the right to write, which in a cluster no other gateway has meanwhile.
  // kInvalidArgument without the layer `volatile-cache`.
  [[nodiscard]] Result<PowerHold> hold_for_cut(std::string_view name);

  // New requests of this server's clients to the volume wait for so long; zero ends that.
  void pause(std::string_view name, Duration time);
  // No request waits for a limit or a delay any more: the server is about to stop.
  void release_layers();

  // For a move. From now on changes are kBusy and writes fail, also those of clients that are
  // connected; or no longer. What was begun before goes on.
  void refuse_changes(bool refuse) noexcept;
  [[nodiscard]] bool changes_under_way() const;
  // Where was written through this catalogue since the last call; nothing if that is not known.
  [[nodiscard]] Result<std::optional<RangeSet>> take_written(const VolumeKey& volume);
  // As hold(), with the bytes as they are stored: encrypted. For moments only: a removal waits.
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> hold_stored(const VolumeKey& volume);
  // Removes the volume's kMoveClusterSnapshots but one.
  [[nodiscard]] Status end_move_snapshots(const ClusterVolume& volume, std::string_view keep);
  // Writes are not noted any more, and no volume has such snapshots.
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
