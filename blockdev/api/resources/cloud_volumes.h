// CloudVolumes: creates, changes, attaches and deletes volumes for the cloud APIs.
//
// An account sees the volumes that it made; those without a metadata record belong to the account
// of the server's own keys. Error reasons are EC2's codes. Thread rule: from any thread that may
// block.
//
// Servers that share a store make their volumes in the cluster. They synchronize by locks
// (worker::Peers), taken in this order: a token, a name, a volume's use (attach, detach, delete),
// the work on it (making it, removing it later). Any server may finish work whose lock is free.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/api/resources/cloud_deps.h"
#include "blockdev/api/resources/cloud_hosts.h"
#include "blockdev/api/resources/cloud_metadata_store.h"
#include "blockdev/api/resources/cloud_snapshots.h"
#include "blockdev/api/resources/retry_queue.h"
#include "blockdev/api/resources/volume_types.h"
#include "blockdev/export/host/attachment.h"
#include "common/base/codec/json_fields.h"
#include "common/base/mutex.h"

namespace strata::cloud {

enum class AttachmentState : uint8_t { kAttaching, kAttached, kDetaching };
JSON_NAMES(AttachmentState, "attaching", "attached", "detaching")
enum class ModificationState : uint8_t { kModifying, kOptimizing, kCompleted };
JSON_NAMES(ModificationState, "modifying", "optimizing", "completed")

// A volume's attachment to any instance.
struct CloudAttachment {
  std::string instance;
  std::string device;  // the name that was asked for, else the device itself
  int64_t since_ms = 0;
  AttachmentState state = AttachmentState::kAttached;
  bool ends_with_instance = false;
  bool read_only = false;
};

struct CloudVolume {
  std::string id;  // "vol-..."
  volume::VolumeInfo info;
  CloudMetadata metadata;
  std::optional<host::Attachment> attached;  // to this host
  std::optional<CloudAttachment> attachment;
  bool creating = false;
  // The state of metadata.modification.
  ModificationState modification = ModificationState::kCompleted;
  unsigned modified_percent = 100;

  [[nodiscard]] bool is_in(std::string_view region) const { return metadata.is_in(region); }
  [[nodiscard]] bool in_use() const {
    return attachment || info.clients > 0 || !info.user_elsewhere.empty();
  }
  // The device name of its attachment.
  [[nodiscard]] std::string device() const { return attachment ? attachment->device : ""; }
};

struct CloudVolumeSpec {
  VolumeTypeSpec type;  // without a size: the snapshot's
  TypeRules rules = provision_of;
  std::string snapshot;  // an id; empty: zeroes
  EncryptionSpec encryption = {};
  CloudTags tags;
  std::string token;    // the same token gives the same volume; empty: none
  std::string request;  // digest of the request parameters
  std::string description = {};
  // As in CloudMetadata; also the name in `strata volume`, if it is free there. Empty: the id.
  std::string name = {};
  std::string scope = {};
  std::string source_name = {};          // the client's name for the source
  CreatePrecondition precondition = {};  // optional
  std::string region = {};               // as in CloudMetadata
  std::string zone = {};
};

// How a volume is attached.
struct AttachOptions {
  std::string device;         // the client's name for the device
  std::string link;           // what it is called in /dev/disk/by-id; empty: as EC2 calls it
  std::string instance = {};  // empty: this host, to which the fields above apply
  bool read_only = false;
  bool ends_with_instance = false;
  bool at_launch = false;  // allows attaching while the state is "creating"
};

// Accepts EC2's device names, such as "/dev/sdf".
[[nodiscard]] Status check_device_name(const std::string& name);

// Absent members stay unchanged.
struct VolumeChange {
  std::optional<std::string> type;
  std::optional<uint64_t> gib;
  std::optional<uint64_t> iops;
  std::optional<uint64_t> throughput;
};

class CloudVolumes {
 public:
  // The snapshots outlive this.
  CloudVolumes(const CloudDeps& deps, CloudSnapshots& snapshots);

  // Resumes the deletions and copies that the last stop interrupted. Does not wait.
  void start();
  // Call it before the services in CloudDeps stop.
  void stop();
  // Gives up those deletions and copies, until find_deferred_work() reads them from the records.
  void cancel_deferred_work() { retries_.clear(); }
  void find_deferred_work();

  // Sorted by id.
  [[nodiscard]] Result<std::vector<CloudVolume>> list(const std::string& account);
  [[nodiscard]] Result<CloudVolume> find(const std::string& account, const std::string& id);
  // Those with the name in any scope of that scope's project.
  [[nodiscard]] Result<std::vector<CloudVolume>> named(const std::string& account,
                                                       const std::string& scope,
                                                       const std::string& name);
  // By its name in `strata volume`.
  [[nodiscard]] Result<CloudVolume> find_local(const std::string& account, const std::string& name);
  // Those attached to the instance as that device, sorted by id. Empty: to any, as any.
  [[nodiscard]] Result<std::vector<CloudVolume>> attached_to(const std::string& account,
                                                             const std::string& instance,
                                                             const std::string& device = {});

  // On Ceph, a volume from a large snapshot is `creating` until all its data is copied.
  [[nodiscard]] Result<CloudVolume> create(const std::string& account, const CloudVolumeSpec& spec);
  // Clones the source's current content. The clone is `creating` until the data is stored, for
  // which this waits up to `timeout`. The size defaults to the source's.
  [[nodiscard]] Result<CloudVolume> copy(const std::string& account, const std::string& source_id,
                                         const CloudVolumeSpec& spec, std::chrono::seconds timeout);
  // A volume that a snapshot still reads disappears for clients at once, and is removed later.
  [[nodiscard]] Status remove(const std::string& account, const std::string& id);
  // Releases the volume's reservation, and removes it when its last client has left.
  [[nodiscard]] Status discard(const std::string& account, const std::string& id);
  // Takes the volume from a launched instance by force, and discards it if it ends with that
  // instance. Does nothing if it is no longer attached there.
  [[nodiscard]] Status take_from(const std::string& account, const std::string& id,
                                 const std::string& instance);
  [[nodiscard]] Result<CloudVolume> modify(const std::string& account, const std::string& id,
                                           const VolumeChange& change);
  // grow() can only enlarge a volume; provide() sets its performance limits.
  [[nodiscard]] Result<CloudVolume> grow(const std::string& account, const std::string& id,
                                         uint64_t gib);
  [[nodiscard]] Result<CloudVolume> provide(const std::string& account, const std::string& id,
                                            const volume::Provision& wanted);
  // Attaches the volume to a server's host by any available method, or reserves it for another
  // machine, which then connects by itself.
  [[nodiscard]] Result<CloudVolume> attach(const std::string& account, const std::string& id,
                                           const AttachOptions& spec);
  // device: as EC2 names them, "/dev/sdf".
  [[nodiscard]] Result<CloudVolume> attach(const std::string& account, const std::string& id,
                                           const std::string& device,
                                           const std::string& instance = {});
  // Returns the volume as it was before. IncorrectState while it is in use; `force` closes another
  // machine's NBD connections. instance: the only one to detach it from; empty: any.
  [[nodiscard]] Result<CloudVolume> detach(const std::string& account, const std::string& id,
                                           bool force = false, const std::string& instance = {});
  [[nodiscard]] Status edit(const std::string& account, const std::string& id,
                            const std::function<Status(CloudMetadata& metadata)>& change);
  // Detaches every volume attached to this host, by any means. Fails as detach() does.
  [[nodiscard]] Status detach_all_local() EXCLUDES(attaching_);

 private:
  using Lock = std::unique_ptr<worker::PeerLock>;
  // The locks on a request's token and name, or the volume that the request has already created.
  struct CreationLocks {
    Lock token;
    Lock name;
    std::optional<CloudVolume> made;
    std::optional<CloudMetadata> left;  // the record of an earlier attempt that made no volume
  };

  [[nodiscard]] Result<Lock> lock_use(const std::string& id) const;
  [[nodiscard]] static std::string work_lock(const std::string& id) { return "volume-work/" + id; }
  // Where new volumes are made; empty: in the data folder.
  [[nodiscard]] std::string pool() const;
  // Whether the volume is accessible to this server.
  [[nodiscard]] bool is_ours(const CloudMetadata& metadata) const;
  // Loads the peers' changes to the volume; empty: to all.
  [[nodiscard]] Status catch_up(const volume::VolumeRef& which) const;
  // find(), with the list of instances as last read.
  [[nodiscard]] Result<CloudVolume> load(const std::string& account, const std::string& id);
  [[nodiscard]] bool visible(const std::string& account, const CloudMetadata& metadata) const {
    return deps_.owner_of(metadata) == account && metadata.deleted_by.empty();
  }
  // metadata: null if it has none.
  [[nodiscard]] CloudVolume joined(volume::VolumeInfo info, const CloudMetadata* metadata,
                                   host::AttachmentStore& attachments) const;
  void add_attachment(CloudVolume& volume, host::AttachmentStore& attachments) const;
  void add_hydration(CloudVolume& volume) const;
  // Adds transitional states; see CloudDeps::state_delay.
  void add_states(CloudVolume& volume) const;

  // cloud_creation.cc
  [[nodiscard]] Result<CreationLocks> lock_for_creation(const std::string& account,
                                                        const CloudVolumeSpec& spec);
  // An error if the volume is in the data folder of a live peer.
  [[nodiscard]] Status check_not_elsewhere(const CloudMetadata& metadata) const;
  [[nodiscard]] CloudMetadata new_metadata(const std::string& account, const CloudVolumeSpec& spec,
                                           const std::optional<CloudMetadata>& same) const;
  // Finds a usable source snapshot, and derives the volume's size from it.
  [[nodiscard]] Result<CloudSnapshot> find_source(const std::string& account, const std::string& id,
                                                  VolumeTypeSpec& type);
  // Removes the records of volumes that `strata volume delete` has deleted, once an hour.
  [[nodiscard]] Status forget_gone();
  [[nodiscard]] Result<volume::VolumeInfo> make(const CloudMetadata& metadata, uint64_t gib,
                                                const volume::Provision& provision,
                                                const std::optional<CloudSnapshot>& from,
                                                const CloudEncryption::DataKey& data_key);
  [[nodiscard]] Status create_in_pool(CloudMetadata metadata,
                                      const std::optional<CloudSnapshot>& from);

  // cloud_attach.cc
  [[nodiscard]] Status attach_now(const std::string& account, const std::string& id,
                                  const AttachOptions& spec) EXCLUDES(attaching_);
  [[nodiscard]] Status attach_local(const CloudVolume& volume, const AttachOptions& spec);
  [[nodiscard]] Status detach_now(const CloudVolume& volume, bool force) EXCLUDES(attaching_);
  [[nodiscard]] Status reserve(const CloudVolume& volume, const AttachOptions& spec);
  [[nodiscard]] Status keep_for(const CloudVolume& volume, const AttachOptions& spec);
  [[nodiscard]] Status release(const CloudVolume& volume, bool force);
  // VolumeInUse if clients remain on any server. closing: close this server's connections.
  [[nodiscard]] Status wait_for_clients(const CloudVolume& volume, bool closing = false) const;
  // Closes the connections at all servers, and waits for them.
  [[nodiscard]] Status end_clients(const CloudVolume& volume) const;
  [[nodiscard]] Status execute_order(const exports::HostOrder& order);
  // Publishes this host's attachments, however they were made, in the shared list.
  [[nodiscard]] Status list_attachments() EXCLUDES(attaching_);

  // Deferred work: cloud_deferred_work.cc
  static void plan(CloudMetadata& metadata, uint64_t gib, const volume::Provision& provision,
                   const CloudEncryption::DataKey& new_key, const std::string& old_key);
  [[nodiscard]] static volume::VolumeInfo planned_volume(const CloudMetadata& metadata);
  [[nodiscard]] Result<CloudMetadata> plan_copy(const std::string& account,
                                                const CloudVolume& source,
                                                const CloudVolumeSpec& spec);
  // Gives the planned volume its private source snapshot.
  [[nodiscard]] Status hand_over(const CloudMetadata& metadata,
                                 const Result<CloudSnapshot>& snapshot);
  [[nodiscard]] Status mark_deleted(const CloudVolume& volume);
  // Removes the volume when its last client has left, unless it has been attached again.
  [[nodiscard]] Status remove_released(const std::string& account, const std::string& id);
  // These five return whether the work is done.
  [[nodiscard]] Result<bool> attempt(const std::string& item);
  [[nodiscard]] Result<bool> scan_for_work();
  [[nodiscard]] Result<bool> finish_removal(const CloudMetadata& metadata);
  [[nodiscard]] Result<bool> finish_copy(const CloudMetadata& metadata,
                                         const worker::PeerLock& work);
  [[nodiscard]] Result<bool> make_planned(const CloudMetadata& metadata);
  [[nodiscard]] Status end_plan(const CloudMetadata& metadata, const Status& made);
  [[nodiscard]] Status drop_snapshot_for(const CloudMetadata& metadata);
  // The volume's name in `strata volume`; empty if it does not exist.
  [[nodiscard]] std::string local_name(const CloudMetadata& metadata) const;

  const CloudDeps deps_;
  CloudSnapshots& snapshots_;
  CloudMetadataStore metadata_;
  std::atomic<int64_t> forgot_gone_ms_{0};
  Mutex attaching_;       // for this host; taken after the volume's use lock
  SteadyTime next_scan_;  // used only by the thread in scan_for_work()
  CloudHosts hosts_;      // these two last: their threads use the other members
  RetryQueue retries_;    // by volume id
};

}  // namespace strata::cloud
