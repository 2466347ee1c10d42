// Opens a store's drives at startup: matches the given folders to the recorded members, and
// explains mismatches. Also declares the options of a ReplicaSet.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/memory_account.h"
#include "common/base/random.h"
#include "common/runtime/io/file_system.h"
#include "objstore/store/local/drive/drive.h"
#include "objstore/store/local/protocol/proposal.h"
#include "objstore/store/local/suspects.h"
#include "objstore/store/local/worker_options.h"

namespace strata::store::local {

struct DriveFolderOption {
  io::FileSystem* files = nullptr;  // outlives the store
  std::string path;
};

// For a server. It costs each drive at most one flush in this time.
inline constexpr Duration kReceiptPeriod = std::chrono::milliseconds(100);

struct ReplicaSetOptions {
  std::vector<DriveFolderOption> drives;  // 1 to drive::kDrivesMax
  // Copies of everything: 1 to the number of drives. Fixed when the cluster is made.
  uint32_t replicas = 3;
  // If true, drives with a different replica count are refused. Otherwise `replicas` applies only
  // to a new cluster.
  bool replicas_asked = true;
  // Ids or id prefixes of drives that are permanently gone; data that only they held is lost. The
  // decision is stored, so these drives are refused if they reappear. Ids of former members are
  // ignored. For an older copy of a drive, see protocol/loss.h.
  std::vector<std::string> accept_loss{};
  // The placement of the accounts, without which the server does not start; or empty. A start that
  // lacks it is refused before it records a loss.
  std::string accounts_placement{};
  // A drive that takes longer for a write or a flush goes out of service.
  Duration drive_timeout = drive::kDriveTimeout;
  // A read that takes longer is also sent to another drive.
  Duration read_wait_max = kReadWaitMax;
  // How often ReplicaSet::write_receipt is called; 0: only by the owner.
  Duration receipt_period{};
  size_t index_cache_bytes = 64 * kMiB;  // shared by all drives
  // Write buffer size of each drive's index; 0: sized for speed.
  size_t index_write_bytes = 0;
  MemoryAccount* memory = nullptr;  // for buffers of requests; outlives the store; null: no limit
  // Applies to all drives. It is not stored, so it may differ between starts.
  drive::Durability durability = drive::Durability::kStrict;
  // The free space of the filesystems, shared with others who write to them; null: one of its own.
  std::shared_ptr<io::SpaceLedger> ledger{};
  // Size limit of each drive's reserve file (reserve_file.h).
  uint64_t reserve_file_bytes_max = drive::kReserveFileBytes;
  // Longer blobs get files. From drive::kWholeBlobBytesMax to this default.
  uint64_t small_blob_bytes_max = drive::kSmallBlobBytesMax;
  // Called with the folder of each drive that has been drained or replaced, when it has left, and
  // once more by a start that is given it all the same. From a thread that may block; may be null.
  std::function<void(const std::string& path)> drive_left{};
  WorkerOptions workers;
};

// Why a member has no drive.
enum class Away : uint8_t {
  kMissing,  // no folder of it was found
  kWaiting,  // its folder exists, but gave a transient error (drive/usable.h)
  kFailed,
};

// One drive of the cluster, there or not.
struct Member {
  drive::MemberRecord record;
  std::string path;                     // empty when no folder of it was given
  std::string state;                    // why it is away, in words
  Away away = Away::kMissing;           // of one without a drive
  std::unique_ptr<drive::Drive> drive;  // null when it is away
  bool older_copy = false;              // of the drive; false once it counts as complete
  bool accepted_copy = false;           // an older copy that `--accept-loss` names
  [[nodiscard]] bool in_service() const noexcept { return drive && drive->in_service(); }
};

// A folder that was given and is not used.
struct LeftOut {
  std::string path;
  std::string why;
  bool has_left = false;  // it was a drive of the cluster
};

// A drive that a start declares lost, unless it is refused.
struct GivenUp {
  drive::Id128 id;
  std::string path;
};

struct Members {
  Proposal proposal;           // the lists of the generation that the start begins
  uint64_t generation_id = 0;  // for that generation
  bool is_new = false;         // this start has made the cluster
  uint32_t replicas = 0;
  std::vector<Member> all;       // in the order in which the identities list them
  std::vector<Member> incoming;  // drives of the move in progress that are not members yet
  std::vector<LeftOut> left_out;
  std::vector<GivenUp> given_up;
  uint64_t rebuilt = 0;           // drives whose damaged index was rebuilt just now
  uint64_t repaired_at_open = 0;  // as Drive::repaired_at_open has it

  // Drops the drives that the proposal has given up.
  void apply_losses();
};

// Opens the drives; makes a new cluster when every folder is empty. Refuses drives of different
// clusters or histories, two folders with the same drive, and numbers that do not fit the cluster.
// A drive that has left the cluster is left out, with advice. No list of members is changed yet.
[[nodiscard]] Result<Members> open_members(const ReplicaSetOptions& options,
                                           drive::IndexCache& cache, RandomSource& random);

// Records in the member why its drive cannot be used, and whether the error is transient.
void record_open_error(Member& member, io::FileSystem& files, const Error& error);
// The status text of a member that was declared lost.
[[nodiscard]] std::string lost_state(const drive::MemberRecord& record);
// The same for one whose folder is an older copy.
[[nodiscard]] std::string older_copy_state(const drive::MemberRecord& record);
// The reason of an error that refuses a drive of another history.
inline constexpr std::string_view kReasonOtherHistory = "other_history";
// The shortest id prefix that may name a drive.
inline constexpr size_t kIdPrefixMin = 4;

// The weight of a drive in this folder.
[[nodiscard]] Result<uint64_t> weight_of_folder(const DriveFolderOption& folder);

}  // namespace strata::store::local
