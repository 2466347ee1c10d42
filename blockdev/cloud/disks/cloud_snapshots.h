// CloudSnapshots: snapshots as the clouds' APIs see them: of volumes, copied, and written by
// clients.
//
// An account sees its own and those that were shared with it; snapshots without a note belong to
// the account of the server's own keys. Thread rule: from any thread that may block.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/chunks/manifest.h"
#include "blockdev/cloud/disks/cloud_encryption.h"
#include "blockdev/cloud/disks/cloud_ground.h"
#include "blockdev/cloud/disks/cloud_notes.h"
#include "blockdev/cloud/disks/errands.h"
#include "blockdev/cloud/disks/public_sharing.h"
#include "common/base/deadline.h"
#include "common/base/mutex.h"

namespace strata::cloud {

// Owns the snapshots that volumes are being made of, so that no client sees them, and may read all
// others. Their description is the volume's id.
inline constexpr const char* kCopyAccount = "copies";

// The volume of a snapshot that has none.
inline constexpr std::string_view kVolumeOfUploads = "vol-ffffffff";

enum class SnapshotState : uint8_t { kPending, kCompleted, kFailed };

struct CloudSnapshot {
  std::string id;    // "snap-..."
  std::string name;  // of `strata snapshot`
  SnapshotState state = SnapshotState::kCompleted;
  bool complete = false;   // also while it is shown as pending; see CloudGround::state_delay
  bool uploading = false;  // a client is writing it
  std::string problem;     // of one that failed
  unsigned percent = 100;  // done
  uint64_t size_bytes = 0;
  uint64_t data_bytes = 0;
  int64_t started_ms = 0;
  std::string volume;  // "vol-..."
  std::string key;     // the name of the master key that it is encrypted with; empty: in the clear
  CloudNote note;
};

// Asked under the lock under which new ones are made: whether there is room for one, such as for
// its name.
using MayBeMade = std::function<Status()>;

// What is asked of a new one.
struct SnapshotWish {
  std::string description;
  CloudTags tags;
  std::string token = {};    // the same token gives the same snapshot; empty: none
  std::string request = {};  // digest of what was asked with it
  // New, of one that is written by a client or is a copy; absent: as what it begins as.
  CloudEncryption::DataKey data_key = {};
  std::string name = {};  // of the note, with its place
  std::string place = {};
  std::string source_name = {};  // how the client calls the volume
  std::string kind = {};         // the type of snapshot that it names
  MayBeMade may_be_made = {};    // absent: yes
  // How long it waits for its turn while another one of the volume is made.
  std::chrono::seconds patience{0};
  std::string region = {};  // as the note has it
  // Of several made together: what each has besides `tags`, by the id of its volume.
  std::map<std::string, CloudTags> tags_by_volume = {};
};

// A snapshot that is read or written by blocks.
struct OpenSnapshot {
  CloudSnapshot snapshot;
  std::shared_ptr<const chunks::Manifest> manifest;  // null: it is still being written
};

class CloudSnapshots {
 public:
  explicit CloudSnapshots(const CloudGround& ground);
  // Cancels the snapshots that it is making, and waits for them.
  ~CloudSnapshots();
  CloudSnapshots(const CloudSnapshots&) = delete;
  CloudSnapshots& operator=(const CloudSnapshots&) = delete;

  // By id.
  [[nodiscard]] Result<std::vector<CloudSnapshot>> list(const std::string& account);
  [[nodiscard]] Result<CloudSnapshot> find(const std::string& account, const std::string& id);
  // The same, and kDenied for one that is only shared with the account.
  [[nodiscard]] Result<CloudSnapshot> find_own(const std::string& account, const std::string& id);

  // Waits a moment for those of them that are nearly complete: whoever is told "pending" asks again
  // after 15 seconds.
  void settle(const std::vector<std::string>& ids);

  // Goes on with those that a server has left unfinished. Whether one of the volume ("vol-...";
  // empty: of any) is pending then.
  [[nodiscard]] Result<bool> resume_all(const std::string& volume = {});

  // Of what the volume holds when this returns, or a little before; the copying goes on.
  [[nodiscard]] Result<CloudSnapshot> create(const std::string& account,
                                             const volume::VolumeInfo& volume,
                                             const SnapshotWish& wish);
  // Of several volumes at one moment.
  [[nodiscard]] Result<std::vector<CloudSnapshot>> create_together(
      const std::string& account, const std::vector<volume::VolumeInfo>& volumes,
      const SnapshotWish& wish);
  [[nodiscard]] Result<CloudSnapshot> copy(const std::string& account, const std::string& id,
                                           const SnapshotWish& wish);
  [[nodiscard]] Status remove(const std::string& account, const std::string& id);
  [[nodiscard]] Status edit(const std::string& account, const std::string& id,
                            const std::function<Status(CloudNote& note)>& change);

  // IncorrectState for one in the archive, whose data nobody gets until it is restored.
  [[nodiscard]] Status check_not_archived(const CloudSnapshot& snapshot) const;

  // Who may share snapshots with everybody.
  [[nodiscard]] PublicSharings& sharings() noexcept { return sharings_; }

  // One that the client writes: see snapshot/uploads.h. parent: an id, or empty.
  [[nodiscard]] Result<CloudSnapshot> begin_upload(const std::string& account, uint64_t size_bytes,
                                                   const std::string& parent,
                                                   std::chrono::minutes patience,
                                                   const SnapshotWish& wish);
  // A complete one, or one that is being written. Kept open: whoever asks for one block asks for
  // others.
  [[nodiscard]] Result<std::shared_ptr<const OpenSnapshot>> open(const std::string& account,
                                                                 const std::string& id,
                                                                 bool to_write = false);
  // The plain bytes of a block that the snapshot has, a chunk's, verified; and their SHA-256.
  [[nodiscard]] Result<chunks::ChunkId> read_block(const OpenSnapshot& snapshot, uint32_t index,
                                                   MutableBytes to);
  [[nodiscard]] Status complete_upload(const CloudSnapshot& snapshot,
                                       const snapshot::UploadClaim& claim);
  // Whether both come from one volume, or one from the other.
  [[nodiscard]] Result<bool> related(const chunks::Manifest& a, const chunks::Manifest& b);
  [[nodiscard]] const CloudGround& ground() const noexcept { return ground_; }
  [[nodiscard]] CloudEncryption& encryption() noexcept { return encryption_; }
  // Somebody else has removed all snapshots: nothing of them stays in memory.
  void forget_all();

 private:
  struct Opened {
    std::shared_ptr<const OpenSnapshot> snapshot;
    SteadyTime looked{};
  };
  using Lock = std::unique_ptr<worker::PeerLock>;
  using SharedLock = std::shared_ptr<worker::PeerLock>;
  using Sharings = std::map<std::string, PublicSharing>;  // by owner, as read during one call

  void keep_open(const std::string& id, Opened opened);
  void close(const std::string& id);
  // Whether what was opened before is still there, and who may see it now.
  [[nodiscard]] Result<CloudNote> look_again(const OpenSnapshot& before);
  // As it is shown.
  [[nodiscard]] CloudSnapshot completed(const snapshot::SnapshotInfo& info,
                                        const CloudNote* note) const;
  // Of a volume, up to where its moment is awaited.
  [[nodiscard]] Result<CloudSnapshot> begin_named(const std::string& account,
                                                  const volume::VolumeInfo& volume,
                                                  const SnapshotWish& wish, bool& is_new);
  [[nodiscard]] bool visible(const std::string& account, const CloudNote& note,
                             Sharings* read = nullptr) const;
  [[nodiscard]] CloudNote new_note(const std::string& account, const SnapshotWish& wish) const;
  [[nodiscard]] Result<CloudSnapshot> begin_job(const volume::VolumeInfo& volume, CloudNote note,
                                                std::shared_ptr<snapshot::CommonInstant> common);
  // What was made with the wish's token before. `alone` is held until the new one has its note.
  [[nodiscard]] Result<std::optional<CloudSnapshot>> find_token(const std::string& account,
                                                                const SnapshotWish& wish,
                                                                Lock& alone);
  [[nodiscard]] Result<CloudSnapshot> copy_encrypted(const std::string& account,
                                                     const CloudSnapshot& from,
                                                     const SnapshotWish& wish);

  // Those without a manifest (cloud_pending.cc).
  using BeginJob = std::function<Result<uint64_t>(const snapshot::JobTies& ties)>;
  // Stores the note, and begins the job.
  [[nodiscard]] Result<CloudSnapshot> run_job(const CloudNote& note, const BeginJob& begin);
  [[nodiscard]] Status begin_locked(const std::string& name, const SharedLock& alone,
                                    const BeginJob& begin);
  void end_job(const std::string& name, const Status& outcome, bool left);
  // False if it cannot be resumed, now or later.
  [[nodiscard]] Result<bool> resume(const std::string& name, const CloudNote& note);
  // Of this server.
  [[nodiscard]] std::optional<snapshot::JobStatus> job_of(const std::string& name) const;
  // Tells the other servers how far a job is, and learns if one has deleted it. True at its end.
  [[nodiscard]] bool report(const std::string& name);
  [[nodiscard]] static CloudSnapshot pending(const std::string& name, const CloudNote& note);
  // Fills in how far it is.
  [[nodiscard]] Result<bool> goes_on(CloudSnapshot& snapshot);
  // Of one whose manifest the caller has not found. Nothing: it is gone.
  [[nodiscard]] Result<std::optional<CloudSnapshot>> unfinished(const std::string& name,
                                                                const CloudNote& note);
  // Its moment is past.
  [[nodiscard]] Status wait_for_instant(const CloudSnapshot& made);
  [[nodiscard]] Status take_back(const CloudSnapshot& made);
  // These two do what a dead server has left undone.
  void bury(const std::string& name, const CloudNote& note, const std::string& problem);
  void finish_deleting(const std::string& name, const CloudNote& note);
  // Removes all that there is of it; under the lock of its job.
  [[nodiscard]] Status purge(const std::string& name);

  const CloudGround ground_;
  CloudEncryption encryption_;
  CloudNotes notes_;
  PublicSharings sharings_;
  mutable Mutex mutex_;
  std::condition_variable job_ended_;
  size_t jobs_running_ GUARDED_BY(mutex_) = 0;
  std::map<std::string, uint64_t> jobs_ GUARDED_BY(mutex_);              // by name
  std::list<std::pair<std::string, Opened>> opened_ GUARDED_BY(mutex_);  // by id, last used first
  Errands reports_;
};

}  // namespace strata::cloud
