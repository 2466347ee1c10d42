// FolderModel: the states in which a power cut can leave a folder. README.md has the rules.
//
// Thread rule: constant after construction.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/crash_test/model/call_log.h"
#include "blockdev/crash_test/model/extent_map.h"
#include "common/base/result.h"

namespace strata::crash_test {

// Which unsynced writes survive.
enum class KeptWrites : uint8_t {
  kNone,
  kLater,   // all but the first that can be lost
  kRandom,  // block by block
};

// A power cut. Its positions count the workload's events: floor <= names <= point.
struct FolderCut {
  uint64_t point = 0;  // the power fails after this many
  uint64_t floor = 0;  // nothing before this is lost
  uint64_t names = 0;  // unsynced changes of names and sizes are lost from here on
  KeptWrites kept = KeptWrites::kNone;
  uint64_t seed = 0;  // of kRandom

  [[nodiscard]] static FolderCut without_loss(uint64_t at) { return {at, at, at}; }
};

// "120:all", "120:none", or in full "120:random:7:100-110", which ends with `floor` and `names`.
[[nodiscard]] std::string cut_name(const FolderCut& cut);
// kInvalidArgument. The caller checks that the point lies within the workload.
[[nodiscard]] Result<FolderCut> parse_cut(std::string_view name);

struct FileContent {
  uint64_t size = 0;
  ExtentMap extents;
  bool operator==(const FileContent&) const = default;
};

// Names and contents. An inode that cannot be reached from the root does not exist; a damaged log
// can reach a folder twice.
struct FolderTree {
  std::map<Dentry, InodeId> names;          // kNoInode: removed
  std::map<InodeId, FileContent> contents;  // a file without one is empty
  std::map<InodeId, Inode> attributes;      // replace those of CallLog::inodes
};

struct LostEvent {
  uint64_t index = 0;       // in the workload
  uint64_t kept_bytes = 0;  // more than 0: a torn write
};

struct FolderState {
  FolderTree changes;   // its entries replace those of FolderModel::base()
  size_t marks = 0;     // before the cut
  size_t unsynced = 0;  // events that a cut at this point could lose
  std::vector<LostEvent> lost;
};

// For each event, the first point at which no cut can lose it; kNeverDurable if there is none.
inline constexpr uint64_t kNeverDurable = UINT64_MAX;
struct DurablePoints {
  std::vector<uint64_t> of_event;
  std::map<uint64_t, uint64_t> of_old_name;  // of renames whose source folder is synced first
  std::vector<uint64_t> kept_with_file;      // new names that only their file's fsync made durable
};

class FolderModel {
 public:
  // The log outlives it. Writes tear at multiples of block_bytes.
  FolderModel(const CallLog& log, uint64_t block_bytes);

  [[nodiscard]] const CallLog& log() const noexcept { return log_; }
  [[nodiscard]] uint64_t block_bytes() const noexcept { return block_bytes_; }
  [[nodiscard]] const DurablePoints& durable() const noexcept { return durable_; }
  // The folder as the workload found it.
  [[nodiscard]] const FolderTree& base() const noexcept { return base_; }
  // Its cost follows the events before the cut, not the size of base().
  [[nodiscard]] FolderState state_after(const FolderCut& cut) const;

 private:
  const CallLog& log_;
  const uint64_t block_bytes_;
  const DurablePoints durable_;
  FolderTree base_;
};

}  // namespace strata::crash_test
