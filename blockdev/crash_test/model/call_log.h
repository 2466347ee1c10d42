// What a workload did to a folder: the effects of its system calls, in the order they took place.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace strata::crash_test {

// An index into CallLog::inodes. Unlike the kernel's numbers, it is never used for a second file.
using InodeId = uint32_t;
inline constexpr InodeId kRootInode = 0;
inline constexpr InodeId kNoInode = UINT32_MAX;

struct Inode {
  uint32_t mode = 0;  // type and permissions, as in stat(2)
  uint32_t uid = 0;
  uint32_t gid = 0;
  std::string link_target = {};  // of a symbolic link
  bool operator==(const Inode&) const = default;
};

// A directory entry. `name` is an index into CallLog::texts: one component, not "." or "..".
struct Dentry {
  InodeId folder = kNoInode;
  uint32_t name = 0;
  auto operator<=>(const Dentry&) const = default;
};

enum class Effect : uint8_t {
  kWrite = 1,   // `length` bytes at `offset`; they are at `position` in the recording
  kZero,        // like a write of zeroes: a punched hole
  kResize,      // to `length` bytes
  kLink,        // `inode` gets the name `to`: a new file, folder or symbolic link, or a hard link
  kUnlink,      // it loses the name `from`
  kRename,      // it moves from `from` to `to`; with RENAME_EXCHANGE, `exchanged` moves to `from`
  kAttributes,  // its mode is `offset`, its uid `length` and its gid `position`
  kSync,        // fsync or fdatasync of a file or folder
  kSyncRange,   // msync of `length` bytes at `offset`
  kSyncAll,     // sync or syncfs
  kMark,        // `text` is the mark
};

// In place of a call's name, for changes that were found by comparing. They took place earlier, and
// in an unknown order.
inline constexpr std::string_view kMappedWriteCall = "mmap";
inline constexpr std::string_view kUnseenCall = "unseen";

// One effect of a call that succeeded. A call can have several.
struct FileEvent {
  Effect effect = Effect::kMark;
  bool synchronous = false;  // a write with O_SYNC, O_DSYNC or their like
  InodeId inode = kNoInode;
  InodeId exchanged = kNoInode;
  uint32_t text = 0;  // in CallLog::texts: the call, such as "rename(dir/new, dir/conf)"
  Dentry from = {};
  Dentry to = {};
  uint64_t offset = 0;
  uint64_t length = 0;
  uint64_t position = 0;
};

// Whoever fills it has checked every index, range and type of file.
struct CallLog {
  std::vector<Inode> inodes;       // as each was created: empty and without a name
  std::vector<std::string> texts;  // each occurs once
  std::vector<FileEvent> setup;    // builds the folder that the workload found; all is durable
  std::vector<FileEvent> workload;
};

}  // namespace strata::crash_test
