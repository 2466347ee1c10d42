// FolderModel: the states in which a power cut can leave a folder. README.md has the rules.
//
// Thread rule: constant after construction.
#pragma once

#include <map>
#include <vector>

#include "blockdev/crash_test/model/durable_points.h"
#include "blockdev/crash_test/model/extent_map.h"
#include "blockdev/crash_test/model/folder_cut.h"

namespace strata::crash_test {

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
