// FileOperation: what a stopped system call is about to do, and to which files.
#pragma once

#include <string>
#include <vector>

#include "blockdev/crash_test/trace/stopped_thread.h"
#include "blockdev/crash_test/trace/system_calls.h"

namespace strata::crash_test {

struct FileOperation {
  CallKind kind = CallKind::kUnreadable;
  std::string_view name = {};
  NamedFile first = {};   // of kProtect and kSyncMapping, only the path and st_ino
  NamedFile second = {};  // the new name of kLink and kRename
  uint64_t flags = 0;     // of mmap, the protection
  uint64_t offset = 0;
  uint64_t length = 0;  // of kWrite, only the result tells it; kTracedFileBytesMax: to the end
  bool synchronous = false;
  bool appends = false;
  bool may_block = false;  // until another process acts
  // Of kSubmit:
  bool is_sync = false;
  int64_t request = 0;  // it is accepted if the call's result is greater
  std::string data = {};

  [[nodiscard]] bool makes_unnamed_file() const;  // O_TMPFILE
  // It will fail, but only if no other call changes its path first. So it must take its turn.
  [[nodiscard]] bool is_unresolved() const noexcept {
    return first.unresolved || second.unresolved;
  }
  // Such as "rename(new, counter)"; safe to print.
  [[nodiscard]] std::string text(const WatchedFolder& folder) const;
};

// Most calls have one operation. There is none if the call cannot change or sync a file.
[[nodiscard]] std::vector<FileOperation> operations_of(pid_t thread, const seccomp_data& call);

}  // namespace strata::crash_test
