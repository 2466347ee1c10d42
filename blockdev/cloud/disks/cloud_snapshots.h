// CloudSnapshots: snapshots as the clouds' APIs see them: of volumes, copied, and written by
// clients.
//
// An account sees its own and those that were shared with it; snapshots without a note belong to
// the account of the server's own keys. Thread rule: from any thread that may block.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/chunks/manifest.h"
#include "blockdev/cloud/disks/cloud_encryption.h"
#include "blockdev/cloud/disks/cloud_ground.h"
#include "blockdev/cloud/disks/cloud_notes.h"
#include "blockdev/cloud/disks/public_sharing.h"
#include "common/base/deadline.h"

namespace strata::cloud {

// Owns the snapshots that volumes are being made of, so that no client sees them, and may read all
// others. Their description is the volume's id.
inline constexpr const char* kCopyAccount = "copies";

enum class SnapshotState : uint8_t { kPending, kCompleted, kFailed };

struct CloudSnapshot {
  std::string id;    // "snap-..."
  std::string name;  // of `strata snapshot`
  SnapshotState state = SnapshotState::kCompleted;
  bool complete = false;   // also while it is shown as pending; see CloudGround::state_delay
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

  // By id.
  [[nodiscard]] Result<std::vector<CloudSnapshot>> list(const std::string& account);
  [[nodiscard]] Result<CloudSnapshot> find(const std::string& account, const std::string& id);
  // The same, and kDenied for one that is only shared with the account.
  [[nodiscard]] Result<CloudSnapshot> find_own(const std::string& account, const std::string& id);

  // Waits a moment for those of them that are nearly complete: whoever is told "pending" asks again
  // after 15 seconds.
  void settle(const std::vector<std::string>& ids) const;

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
  // A complete one, or one that is being written. Kept open for some seconds: whoever asks for one
  // block asks for others.
  [[nodiscard]] Result<std::shared_ptr<const OpenSnapshot>> open(const std::string& account,
                                                                 const std::string& id,
                                                                 bool to_write = false);
  // The plain bytes of a block that the snapshot has, a chunk's, verified; and their SHA-256.
  [[nodiscard]] Result<chunks::ChunkId> read_block(const OpenSnapshot& snapshot, uint32_t index,
                                                   MutableBytes to);
  // What the client of an upload says of itself.
  void note_progress(const std::string& name, unsigned percent);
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
  void keep_open(const std::string& id, Opened opened);
  // Whether what was opened before is still there, and who may see it now.
  [[nodiscard]] Result<CloudNote> look_again(const OpenSnapshot& before);
  // What is complete, as it is shown.
  [[nodiscard]] CloudSnapshot shown(CloudSnapshot complete) const;
  // Of a volume, up to where its moment is awaited.
  [[nodiscard]] Result<CloudSnapshot> begin_named(const std::string& account,
                                                  const volume::VolumeInfo& volume,
                                                  const SnapshotWish& wish, bool& is_new);
  [[nodiscard]] bool visible(const std::string& account, const CloudNote& note) const;
  [[nodiscard]] CloudNote new_note(const std::string& account, const SnapshotWish& wish) const;
  // Of one that has no manifest.
  [[nodiscard]] CloudSnapshot unfinished(const std::string& name, const CloudNote& note);
  [[nodiscard]] Result<CloudSnapshot> begin_job(const volume::VolumeInfo& volume, CloudNote note,
                                                std::shared_ptr<snapshot::CommonInstant> common);
  // Its moment is past.
  [[nodiscard]] Status wait_for_instant(const CloudSnapshot& made);
  void take_back(const CloudSnapshot& made);
  [[nodiscard]] std::optional<uint64_t> job_of(const std::string& name) const;
  [[nodiscard]] Result<std::optional<CloudSnapshot>> find_token(const std::string& account,
                                                                const SnapshotWish& wish);

  [[nodiscard]] Result<CloudSnapshot> copy_encrypted(const std::string& account,
                                                     const CloudSnapshot& from,
                                                     const SnapshotWish& wish);
  void note_job(const std::string& name, uint64_t job);

  const CloudGround ground_;
  CloudEncryption encryption_;
  CloudNotes notes_;
  PublicSharings sharings_;
  std::mutex creating_;  // one that has a token at a time
  mutable std::mutex mutex_;
  std::map<std::string, uint64_t> jobs_;              // by name; under mutex_
  std::map<std::string, unsigned> progress_;          // of uploads, by name; under mutex_
  std::list<std::pair<std::string, Opened>> opened_;  // by id, last used first; under mutex_
};

}  // namespace strata::cloud
