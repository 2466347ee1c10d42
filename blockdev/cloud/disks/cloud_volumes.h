// CloudVolumes: volumes as the clouds' APIs see them.
//
// An account sees the volumes that it made; those without a note belong to the account of the
// server's own keys. The reasons of errors are EC2's codes. Thread rule: from any thread that may
// block.
//
// Servers that share a store make their volumes in the cluster. They take turns by locks
// (worker::Peers), in this order: a token, a name, a volume's use (attach, detach, delete), the
// work on it (making it, removing it later). Work whose lock is free is any server's to finish.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "blockdev/cloud/disks/cloud_ground.h"
#include "blockdev/cloud/disks/cloud_hosts.h"
#include "blockdev/cloud/disks/cloud_notes.h"
#include "blockdev/cloud/disks/cloud_snapshots.h"
#include "blockdev/cloud/disks/errands.h"
#include "blockdev/cloud/disks/volume_types.h"
#include "blockdev/host/attachment.h"
#include "common/base/mutex.h"

namespace strata::cloud {

enum class AttachmentState : uint8_t { kAttaching, kAttached, kDetaching };
enum class ModificationState : uint8_t { kModifying, kOptimizing, kCompleted };

// To whichever instance.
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
  CloudNote note;
  std::optional<host::Attachment> attached;  // to this host
  std::optional<CloudAttachment> attachment;
  bool creating = false;
  // Of note.modification.
  ModificationState modification = ModificationState::kCompleted;
  unsigned modified_percent = 100;

  [[nodiscard]] bool in_use() const {
    return attachment || info.clients > 0 || !info.user_elsewhere.empty();
  }
  // What its attachment is called.
  [[nodiscard]] std::string device() const { return attachment ? attachment->device : ""; }
};

struct CloudVolumeWish {
  VolumeTypeWish type;  // without a size: the snapshot's
  TypeRules rules = provision_of;
  std::string snapshot;  // an id; empty: zeroes
  EncryptionWish encryption = {};
  CloudTags tags;
  std::string token;    // the same token gives the same volume; empty: none
  std::string request;  // digest of what was asked with it
  std::string description = {};
  // Of the note, with its place; and of `strata volume`, if nobody has it there. Empty: the id.
  std::string name = {};
  std::string place = {};
  std::string source_name = {};  // how the client calls what it begins as
  MayBeMade may_be_made = {};    // absent: yes
  std::string region = {};       // as the note has them
  std::string zone = {};
};

// How a volume is attached.
struct AttachWish {
  std::string device;         // how the client calls it
  std::string link;           // what it is called in /dev/disk/by-id; empty: as EC2 calls it
  std::string instance = {};  // empty: this host, which the others are about
  bool read_only = false;
  bool ends_with_instance = false;
  bool at_launch = false;  // then also while it is shown as being created
};

// As EC2 names devices: "/dev/sdf".
[[nodiscard]] Status check_device_name(const std::string& name);

// What is absent stays as it is.
struct VolumeChange {
  std::optional<std::string> type;
  std::optional<uint64_t> gib;
  std::optional<uint64_t> iops;
  std::optional<uint64_t> throughput;
};

class CloudVolumes {
 public:
  // The snapshots outlive this.
  CloudVolumes(const CloudGround& ground, CloudSnapshots& snapshots);

  // Takes up the deletions and copies that were under way when the server stopped. Does not wait.
  void start();
  // Before what the ground refers to stops.
  void stop();
  // Gives up those deletions and copies: all volumes are about to be removed.
  void end_errands() { errands_.clear(); }

  // By id.
  [[nodiscard]] Result<std::vector<CloudVolume>> list(const std::string& account);
  [[nodiscard]] Result<CloudVolume> find(const std::string& account, const std::string& id);

  // In a cluster, one of a large snapshot is `creating` until all its data is there.
  [[nodiscard]] Result<CloudVolume> create(const std::string& account, const CloudVolumeWish& wish);
  // A new volume with what the source holds now. It is `creating` until the data is stored, for
  // which this waits up to `patience`. Without a size: the source's.
  [[nodiscard]] Result<CloudVolume> copy(const std::string& account, const std::string& source_id,
                                         const CloudVolumeWish& wish,
                                         std::chrono::seconds patience);
  // One that a snapshot still reads is gone for clients at once, and removed afterwards.
  [[nodiscard]] Status remove(const std::string& account, const std::string& id);
  // Takes it from the machine that it is kept for, and removes it when its last client has left.
  [[nodiscard]] Status discard(const std::string& account, const std::string& id);
  [[nodiscard]] Result<CloudVolume> modify(const std::string& account, const std::string& id,
                                           const VolumeChange& change);
  // Only larger. And how fast it may be.
  [[nodiscard]] Result<CloudVolume> grow(const std::string& account, const std::string& id,
                                         uint64_t gib);
  [[nodiscard]] Result<CloudVolume> provide(const std::string& account, const std::string& id,
                                            const volume::Provision& wanted);
  // To a server's host, by whatever means it has; or keeps it for another machine, which then
  // connects by itself.
  [[nodiscard]] Result<CloudVolume> attach(const std::string& account, const std::string& id,
                                           const AttachWish& wish);
  // device: as EC2 names them, "/dev/sdf".
  [[nodiscard]] Result<CloudVolume> attach(const std::string& account, const std::string& id,
                                           const std::string& device,
                                           const std::string& instance = {});
  // What it was before. IncorrectState while it is used; `force` closes NBD connections of another
  // machine.
  [[nodiscard]] Result<CloudVolume> detach(const std::string& account, const std::string& id,
                                           bool force = false);
  [[nodiscard]] Status edit(const std::string& account, const std::string& id,
                            const std::function<Status(CloudNote& note)>& change);
  // Every volume that is a block device of this host, whoever attached it. Fails as detach() does.
  [[nodiscard]] Status detach_all_here() EXCLUDES(attaching_);

 private:
  using Lock = std::unique_ptr<worker::PeerLock>;
  // The right to make what a wish names, or the volume that was made for it.
  struct Turn {
    Lock token;
    Lock name;
    std::optional<CloudVolume> made;
    std::optional<CloudNote> left;  // by an attempt with the same token that made none
  };

  [[nodiscard]] Result<Lock> lock_use(const std::string& id) const;
  [[nodiscard]] static std::string work_lock(const std::string& id) { return "volume-work/" + id; }
  // Where new volumes are made; empty: in the data folder.
  [[nodiscard]] std::string pool() const;
  // Whether this server can have the note's volume.
  [[nodiscard]] bool is_ours(const CloudNote& note) const;
  // Learns what other servers have changed.
  [[nodiscard]] Status catch_up() const;
  [[nodiscard]] CloudVolume joined(volume::VolumeInfo info, const CloudNotes::All& notes,
                                   const std::vector<host::Attachment>& attachments) const;
  void add_attachment(CloudVolume& volume, const std::vector<host::Attachment>& attachments) const;
  void add_hydration(CloudVolume& volume) const;
  // What passes by itself; see CloudGround::state_delay.
  void add_states(CloudVolume& volume) const;

  // cloud_creation.cc
  [[nodiscard]] Result<Turn> take_turn(const std::string& account, const CloudVolumeWish& wish);
  // An error if the volume lies in the data folder of another server, which lives.
  [[nodiscard]] Status check_not_elsewhere(const CloudNote& note) const;
  [[nodiscard]] CloudNote new_note(const std::string& account, const CloudVolumeWish& wish,
                                   const std::optional<CloudNote>& same) const;
  // The snapshot that the wish names, if a volume can be made of it; and the size that follows.
  [[nodiscard]] Result<CloudSnapshot> find_source(const std::string& account, const std::string& id,
                                                  VolumeTypeWish& type);
  // Notes of volumes that `strata volume delete` has deleted.
  void forget_gone(const CloudNotes::All& notes);
  [[nodiscard]] Result<volume::VolumeInfo> make(const CloudNote& note, uint64_t gib,
                                                const volume::Provision& provision,
                                                const std::optional<CloudSnapshot>& from,
                                                const CloudEncryption::DataKey& data_key);
  [[nodiscard]] Status create_in_pool(CloudNote note, const std::optional<CloudSnapshot>& from);

  // cloud_attach.cc
  [[nodiscard]] Status attach_now(const std::string& account, const std::string& id,
                                  const AttachWish& wish) EXCLUDES(attaching_);
  [[nodiscard]] Status attach_here(const CloudVolume& volume, const AttachWish& wish);
  [[nodiscard]] Status detach_now(const CloudVolume& volume, bool force) EXCLUDES(attaching_);
  [[nodiscard]] Status reserve(const CloudVolume& volume, const AttachWish& wish);
  [[nodiscard]] Status keep_for(const CloudVolume& volume, const AttachWish& wish);
  [[nodiscard]] Status release(const CloudVolume& volume, bool force);
  // VolumeInUse if it still has some then, on whichever server. closing: it closes this server's.
  [[nodiscard]] Status wait_for_clients(const CloudVolume& volume, bool closing = false) const;
  // Closes the connections at all servers, and waits for them.
  [[nodiscard]] Status end_clients(const CloudVolume& volume) const;
  [[nodiscard]] Status carry_out(const exports::HostOrder& order);
  // Makes the shared list say what is attached to this host, by whatever command.
  [[nodiscard]] Status list_attachments() EXCLUDES(attaching_);

  // What is finished later, in cloud_errands.cc.
  static void plan(CloudNote& note, uint64_t gib, const volume::Provision& provision,
                   const CloudEncryption::DataKey& new_key, const std::string& old_key);
  [[nodiscard]] static volume::VolumeInfo planned_volume(const CloudNote& note);
  [[nodiscard]] Result<CloudNote> plan_copy(const std::string& account, const CloudVolume& source,
                                            const CloudVolumeWish& wish);
  // The planned volume is made of that snapshot, which is its own.
  [[nodiscard]] Status hand_over(const CloudNote& note, const Result<CloudSnapshot>& snapshot);
  [[nodiscard]] Status mark_deleted(const CloudVolume& volume);
  // All five: whether it is done.
  [[nodiscard]] Result<bool> attempt(const std::string& errand);
  [[nodiscard]] Result<bool> survey();
  [[nodiscard]] Result<bool> finish_removal(const CloudNote& note);
  [[nodiscard]] Result<bool> finish_copy(const CloudNote& note, const worker::PeerLock& work);
  [[nodiscard]] Result<bool> make_planned(const CloudNote& note);
  [[nodiscard]] Status end_plan(const CloudNote& note, const Status& made);
  [[nodiscard]] Status drop_snapshot_for(const CloudNote& note);
  // What `strata volume` calls the volume of the note; empty: there is none.
  [[nodiscard]] std::string name_here(const CloudNote& note) const;

  const CloudGround ground_;
  CloudSnapshots& snapshots_;
  CloudNotes notes_;
  Mutex attaching_;         // to this host; after the volume's use
  SteadyTime next_survey_;  // of whoever runs survey()
  CloudHosts hosts_;        // the last two, for their threads use the others
  Errands errands_;         // by volume id
};

}  // namespace strata::cloud
