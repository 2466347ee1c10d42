// Runs a checker and tells what it changed in a folder, at a cost that follows its calls.
//
// Thread rule: the main thread of a worker (harness/worker.h) that has no other child.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "common/runtime/harness/user_command.h"

namespace strata::crash_test {

// Files are given by st_ino, which a rename does not change. New files appear too, and may have the
// number of a removed one.
struct FolderChanges {
  // From the start of each to its end, which can lie far beyond the file's. They may overlap.
  using Ranges = std::map<uint64_t, uint64_t>;

  bool unknown = false;                          // anything may have changed
  std::map<ino_t, Ranges> written;               // these bytes, and the file's size
  std::set<ino_t> mapped;                        // any byte, but most likely only a few
  std::set<ino_t> attributes;                    // the mode or the owner
  std::map<ino_t, std::set<std::string>> names;  // by folder: made, removed or replaced
};

struct WatchedRun {
  harness::CommandResult end;
  FolderChanges changes;
};

// Syncs in the folder are skipped. kUnsupported if the command cannot be traced here, or uses
// ptrace itself; it may have run in part.
[[nodiscard]] Result<WatchedRun> run_and_watch(const harness::UserCommand& command,
                                               const std::string& folder);

}  // namespace strata::crash_test
