// The internal state of Catalog, shared by its source files. Private to this library.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <set>

#include "blockdev/device/file/file_device.h"
#include "blockdev/device/layers/layer_stack.h"
#include "blockdev/device/layers/read_only_layer.h"
#include "blockdev/volume/catalog.h"
#include "blockdev/volume/coalescing_runner.h"
#include "blockdev/volume/image_file.h"
#include "blockdev/volume/known_volumes.h"
#include "blockdev/volume/served_image.h"
#include "blockdev/volume/volume_folder.h"
#include "blockdev/volume/write_tracker.h"
#include "common/base/mutex.h"

namespace strata::volume {

// The device stack of an open volume, bottom up: image, layers of the hooks, write tracker, cipher
// (if encrypted), limits and layers.
struct OpenDevice {
  device::FileDevice* image = nullptr;  // inside `disk`; null: in a cluster, or served
  std::shared_ptr<ServedImage> served;
  ClusterDisk* cluster = nullptr;         // `disk`, of a volume in a cluster
  device::BlockDevice* stored = nullptr;  // inside `disk`: what is under the cipher
  std::unique_ptr<device::BlockDevice> disk;
  std::unique_ptr<layers::LayerStack> stack;
  std::unique_ptr<layers::ReadOnlyDevice> read_only;
};

// The catalogue's mutex, declared ahead of the catalogue so that an Entry can name it.
struct Tables {
  mutable Mutex mutex;
};

// One volume. The catalogue and every lease hold it.
struct Entry {
  explicit Entry(Metadata from_disk) : metadata(std::move(from_disk)) {}
  explicit Entry(const ClusterVolume& from_cluster)
      : in_cluster(true), metadata(from_cluster.metadata), cluster(from_cluster) {}
  const bool in_cluster = false;
  Metadata metadata GUARDED_BY(&Tables::mutex);
  ClusterVolume cluster GUARDED_BY(&Tables::mutex);  // as the cluster last said, if it is there
  uint32_t clients GUARDED_BY(&Tables::mutex) = 0;
  uint32_t holds GUARDED_BY(&Tables::mutex) = 0;
  uint32_t writers GUARDED_BY(&Tables::mutex) = 0;  // leases that may write, all of `writer`
  // Meaningful only while writers > 0; it is not cleared after the last lease.
  std::string writer GUARDED_BY(&Tables::mutex);
  std::multiset<std::string> attachments GUARDED_BY(&Tables::mutex);  // one short token per lease
  // No new leases: it is being removed or renamed.
  bool changing GUARDED_BY(&Tables::mutex) = false;
  // Why it cannot be opened; kNotFound: it is missing.
  std::optional<Error> fault GUARDED_BY(&Tables::mutex);
  // Why the last attempt to open it failed; empty: it did not.
  std::string open_problem GUARDED_BY(&Tables::mutex);
  // A flush has failed since the start or the last repair.
  bool flush_failed GUARDED_BY(&Tables::mutex) = false;
  [[nodiscard]] Health health() const REQUIRES(&Tables::mutex);
  // Held while its files are examined, and while they are changed without `changing`.
  Mutex files_mutex ACQUIRED_AFTER(copying);
  std::unique_ptr<ImageLock> image_lock GUARDED_BY(files_mutex);   // of an image file of the user
  std::shared_ptr<ServedImage> served GUARDED_BY(&Tables::mutex);  // instead, if it has a format
  WriteTracker tracker;
  TimedMutex copying;  // held by hold_stored()
  // Opened by the first client and closed after the last one.
  Mutex device_mutex ACQUIRED_AFTER(files_mutex) ACQUIRED_BEFORE(&Tables::mutex);
  uint32_t device_users GUARDED_BY(device_mutex) = 0;
  uint32_t device_writers GUARDED_BY(device_mutex) = 0;  // counted in a cluster only
  std::unique_ptr<OpenDevice> device GUARDED_BY(device_mutex);
  // What its meter showed when it was last closed.
  std::vector<layers::Meter::Snapshot> last_meter GUARDED_BY(device_mutex);
  // For the holder of a lease. It needs no mutex: `device` does not change while it has users.
  [[nodiscard]] OpenDevice& leased_device() const noexcept NO_THREAD_SAFETY_ANALYSIS {
    return *device;
  }
  // Layer state that survives while the volume is closed. Set by sync_layers.
  std::shared_ptr<layers::VolatileCache> cache GUARDED_BY(device_mutex);
  std::vector<layers::LayerSpec> layers GUARDED_BY(device_mutex);
  std::optional<SteadyTime> layers_since GUARDED_BY(device_mutex);
  SteadyTime paused_until GUARDED_BY(device_mutex){};
  // Set by the first client that waits for a killed server's writes.
  std::optional<Deadline> earlier_writer_deadline GUARDED_BY(device_mutex);
};

// Two mutexes, so that a client's lease never waits for the disk that a create or remove is busy
// with: `change` is held during a change with all its file work, `mutex` only to read or write the
// tables.
struct Catalog::Impl : Tables {
  Impl(io::FileSystem& file_system, std::string root, const io::Clock& the_clock,
       RandomSource& the_random, CatalogOptions the_options)
      : files(file_system),
        folder(file_system, std::move(root)),
        known_volumes(file_system, folder.root()),
        clock(the_clock),
        random(the_random),
        options(the_options),
        time(options.timekeeper != nullptr ? *options.timekeeper : system_time),
        system_devices(file_system),
        devices(options.devices != nullptr ? *options.devices : system_devices) {}

  class Lease;
  enum class Use { kWrite, kRead, kHold };
  // What a lease is for, decided under `mutex`.
  struct LeaseRequest {
    std::string_view client;
    bool hold = false;
    bool writes = false;  // a hold that writes
  };

  [[nodiscard]] std::shared_ptr<Entry> find(std::string_view name) const REQUIRES(mutex);
  [[nodiscard]] std::shared_ptr<Entry> select(const VolumeRef& volume) const REQUIRES(mutex);
  // These two keep `volumes` and `ids` in step.
  void insert(const std::shared_ptr<Entry>& entry) REQUIRES(mutex);
  void erase(const Entry& entry) REQUIRES(mutex);
  // The volume, or kNotFound.
  [[nodiscard]] Result<std::shared_ptr<Entry>> get(std::string_view name) const REQUIRES(mutex);
  [[nodiscard]] Result<std::shared_ptr<Entry>> look_up(std::string_view name) const EXCLUDES(mutex);
  [[nodiscard]] Status check_capacity() const EXCLUDES(mutex);
  [[nodiscard]] VolumeInfo describe(Entry& entry);
  [[nodiscard]] std::vector<std::shared_ptr<Entry>> entries() const;
  [[nodiscard]] Metadata metadata_of(const Entry& entry) const EXCLUDES(mutex);
  [[nodiscard]] OpenVolume for_hooks(const Metadata& metadata) const;
  [[nodiscard]] Result<std::unique_ptr<device::ExportLease>> take(std::string_view name,
                                                                  const LeaseRequest& request);
  [[nodiscard]] Result<Use> decide(const Entry& entry, const LeaseRequest& request, bool read_only,
                                   std::string_view token) const REQUIRES(mutex);
  [[nodiscard]] Result<std::unique_ptr<OpenDevice>> open_device(Entry& entry)
      REQUIRES(entry.device_mutex);
  [[nodiscard]] Status open_disk(Entry& entry, const Metadata& metadata, OpenDevice& open);
  [[nodiscard]] Result<std::unique_ptr<device::FileDevice>> open_image(const Metadata& metadata);
  void release(Entry& entry, Use use, const std::string& attachment);
  // kAlreadyExists if the name is taken.
  [[nodiscard]] Status check_name_free(std::string_view name) const;
  // Creates and registers the volume. Generates an id if the options have none.
  [[nodiscard]] Result<VolumeInfo> add(Metadata metadata, const CreateOptions& options,
                                       std::unique_ptr<ImageLock> image_lock = nullptr,
                                       std::shared_ptr<ServedImage> served = nullptr)
      REQUIRES(change);
  [[nodiscard]] Result<VolumeInfo> add_on_image(Metadata metadata, const CreateOptions& options)
      REQUIRES(change);
  [[nodiscard]] Result<VolumeInfo> add_on_device(Metadata metadata, const CreateOptions& options)
      REQUIRES(change);
  // kConflict if a volume has the device or a part of it.
  [[nodiscard]] Status check_device_free(const std::string& identity) const;
  // Fails if the volume's device is smaller than the size.
  [[nodiscard]] Status check_device_capacity(const Metadata& metadata, uint64_t size_bytes);
  // Writes the metadata and, once it is durable, makes it the volume's.
  [[nodiscard]] Status store(Entry& entry, Metadata metadata) REQUIRES(change, entry.files_mutex);
  // Keeps new leases away; kConflict if the volume is used. Under `change`, or
  // `cluster_change` for a volume in a cluster.
  [[nodiscard]] Status begin_exclusive(Entry& entry, std::string_view name);
  void end_exclusive(Entry& entry);
  // Applies the limits in the metadata to an open volume. `restart`: resets the layers even if they
  // are unchanged.
  void apply_limits(Entry& entry, bool restart = false);
  // Updates the entry's layer state from its metadata, and returns that metadata.
  Metadata sync_layers(Entry& entry) REQUIRES(entry.device_mutex);

  // health.cc.
  enum class Depth {
    kFiles,   // metadata, and image or device
    kAll,     // also the key and the files of the hooks, if the volume is closed
    kReload,  // the same, after taking the metadata from disk
  };
  // Loads the volumes that are on disk or in KnownVolumes, whatever their health.
  [[nodiscard]] Status load();
  // Sets or clears the volume's fault. A volume that had a fault is reloaded.
  void examine(Entry& entry, Depth depth);
  [[nodiscard]] Status find_fault(Entry& entry, Depth depth) REQUIRES(entry.files_mutex);
  // Also locks an image file of the user. open: the volume has clients.
  [[nodiscard]] Status check_disk(Entry& entry, const Metadata& metadata, bool open)
      REQUIRES(entry.files_mutex);
  // Records failures of an open image.
  [[nodiscard]] Status check_open_image(Entry& entry) REQUIRES(entry.device_mutex);
  // The volume's fault as the error for its users, which is never kNotFound.
  [[nodiscard]] Status check_usable(const Entry& entry) const;
  // The volume, if it is usable now.
  [[nodiscard]] Result<std::shared_ptr<Entry>> get_usable(std::string_view name);
  // Records why a volume could not be opened, and returns the error for the client.
  [[nodiscard]] Error record_open_failure(Entry& entry, const Error& error);
  [[nodiscard]] Result<FsckReport> fsck(Entry& entry, FsckOptions wanted);

  // earlier_writer.cc. Whether the volume is closed and writes of a killed server can still reach
  // its image.
  [[nodiscard]] bool has_earlier_writer(Entry& entry) const
      EXCLUDES(mutex, entry.files_mutex, entry.device_mutex);
  // kBusy if they do not end in time.
  [[nodiscard]] Status wait_for_earlier_writer(Entry& entry) const
      EXCLUDES(mutex, entry.files_mutex, entry.device_mutex);

  // served_images.cc. Null unless the files of such an image are open.
  [[nodiscard]] std::shared_ptr<ServedImage> served_of(const Entry& entry) const EXCLUDES(mutex);
  void set_served(Entry& entry, std::shared_ptr<ServedImage> image) EXCLUDES(mutex);
  [[nodiscard]] Result<std::shared_ptr<ServedImage>> open_served(const DeviceReference& disk) const;
  [[nodiscard]] Result<VolumeInfo> add_on_served(Metadata metadata, const CreateOptions& wanted)
      REQUIRES(change);
  // At the start: the program of a killed server may still be closing the image.
  static void wait_for_earlier_program(const Metadata& metadata);
  void record_loss(Entry& entry, const ServedImage& image) EXCLUDES(mutex);
  // As check_disk().
  [[nodiscard]] Status check_served(Entry& entry, const DeviceReference& disk, bool open)
      REQUIRES(entry.files_mutex);
  [[nodiscard]] Result<std::unique_ptr<device::BlockDevice>> open_served_disk(
      Entry& entry, const Metadata& metadata, OpenDevice& open);
  void fsck_served(Entry& entry, FsckReport& report) REQUIRES(entry.device_mutex);

  // encrypted.cc. The error names the volume.
  [[nodiscard]] Result<crypto::Secret> open_data_key(const Metadata& metadata) const;
  // Before creation: checks that the key can be unsealed, and encrypts the initial image.
  [[nodiscard]] Status prepare_encrypted(const Metadata& metadata, const CreateOptions& options);
  // Adds the cipher layer to the disk of an encrypted volume.
  [[nodiscard]] Status unlock(const Metadata& metadata, OpenDevice& open) const;

  // cluster.cc.
  [[nodiscard]] bool is_in_cluster(std::string_view name) const;
  [[nodiscard]] Result<VolumeInfo> add_to_cluster(Metadata metadata, const CreateOptions& wanted);
  [[nodiscard]] Status remove_from_cluster(std::string_view name,
                                           const std::function<Status()>& may_remove);
  [[nodiscard]] Result<VolumeInfo> rename_in_cluster(std::string_view name,
                                                     std::string_view new_name);
  // `change` applies the change in the cluster.
  [[nodiscard]] Result<VolumeInfo> change_in_cluster(
      std::string_view name, const std::function<Status(const ClusterVolume& volume)>& change);
  // Does the work while nobody can lease the volume; kConflict if somebody has.
  [[nodiscard]] Status with_unused(std::string_view name,
                                   const std::function<Status(const ClusterVolume& volume)>& work);
  // Runs `attempt` on the current cluster state, and retries if a peer changed it concurrently.
  [[nodiscard]] Status retry_on_conflict(std::string_view name,
                                         const std::function<Status()>& attempt);
  // Reloads one volume from the cluster, or all if `volume` is empty. Cluster volumes enter and
  // leave the tables only here.
  [[nodiscard]] Status refresh(const VolumeRef& volume) EXCLUDES(refreshing);
  [[nodiscard]] Status refresh_awaited();
  [[nodiscard]] Status refresh_id(const std::string& id) REQUIRES(refreshing);
  [[nodiscard]] Status refresh_all() REQUIRES(refreshing);
  // What a reload has changed for connected clients.
  struct ClusterChanges {
    std::vector<std::shared_ptr<Entry>> changed;  // in size or limits
    std::vector<std::string> evicted;
  };
  // entry: the volume's, taken out of the tables; null for a new volume.
  void merge(const ClusterVolume& volume, std::shared_ptr<Entry> entry, ClusterChanges& found)
      REQUIRES(mutex);
  void apply(const ClusterChanges& found) EXCLUDES(mutex);

  // Migration. A ChangeGuard counts one change as in flight while it lives.
  using ChangeGuard = std::unique_ptr<std::atomic<uint32_t>, void (*)(std::atomic<uint32_t>*)>;
  [[nodiscard]] Result<ChangeGuard> begin_change();
  [[nodiscard]] Result<std::shared_ptr<Entry>> get_same(const VolumeKey& volume) const;
  [[nodiscard]] bool is_of_other_store(std::string_view name) const;
  [[nodiscard]] Status end_move_snapshots(const ClusterVolume& volume, std::string_view keep) const;

  std::atomic<bool> refuses{false};  // changes and writes
  std::atomic<uint32_t> changes{0};  // in flight; incremented before `refuses` is read
  io::FileSystem& files;
  const VolumeFolder folder;
  const KnownVolumes known_volumes;
  const io::Clock& clock;
  RandomSource& random GUARDED_BY(change);
  const CatalogOptions options;
  layers::SystemTimeSource system_time;
  layers::TimeSource& time;
  SystemDevices system_devices;
  HostDevices& devices;
  std::unique_ptr<io::SpaceShare> space;  // of the images' filesystem; or null
  VolumeHooks* hooks = nullptr;
  ClusterVolumes* cluster = nullptr;
  Mutex cluster_change;  // one change of a volume there
  Mutex refreshing ACQUIRED_AFTER(cluster_change) ACQUIRED_BEFORE(evicting, &Entry::device_mutex);
  // Cluster volumes that are hidden by a local volume of the same name.
  std::set<std::string> names_hidden GUARDED_BY(refreshing);
  Mutex evicting;
  std::function<void(const std::string&)> disconnect GUARDED_BY(evicting);
  std::unique_ptr<CoalescingRunner> catching_up;   // null without a cluster
  std::list<VolumeRef> awaited GUARDED_BY(mutex);  // by the callers of catch_up()
  Mutex change ACQUIRED_BEFORE(&Entry::files_mutex);
  std::map<std::string, std::shared_ptr<Entry>, std::less<>> volumes GUARDED_BY(mutex);
  std::set<std::pair<std::string, std::string>> ids GUARDED_BY(mutex);  // each with its name
  size_t next_examined GUARDED_BY(mutex) = 0;                           // a position in `volumes`
};

}  // namespace strata::volume
