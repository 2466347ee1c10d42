// The system calls that change or sync files, and seccomp filters that stop them.
#pragma once

#include <linux/filter.h>
#include <linux/seccomp.h>

#include <cstdint>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {

// Older headers lack the first, and <linux/fs.h> clashes with the C library's headers.
inline constexpr int kOpenat2 = 437;
inline constexpr uint32_t kCloneFile = 0x40049409;   // FICLONE
inline constexpr uint32_t kCloneRange = 0x4020940d;  // FICLONERANGE

enum class CallKind : uint8_t {
  kWrite,
  kSubmit,  // libaio
  kClone,
  kAllocate,
  kTruncate,
  kOpen,
  kName,  // makes or removes one
  kLink,
  kRename,
  kAttributes,  // mode, owner or times
  kSetXattr,
  kMap,
  kSetUpRing,
  // The following stop only for a tracer.
  kBind,
  kProtect,
  kSync,
  kSyncMapping,
  kSyncAll,
  kTrace,
  kUnreadable,  // any call of a 32-bit program, or of a process whose files in /proc are closed
};

inline constexpr int kNoArgument = -1;

// Which arguments name a file: a descriptor, a path, or a path below a descriptor.
struct FileArguments {
  int descriptor = kNoArgument;
  int path = kNoArgument;
  bool follows_link = false;  // unless the call's flags say otherwise
};

struct FileCall {
  int number = 0;
  std::string_view name;  // variants of a call share one
  CallKind kind = CallKind::kWrite;
  FileArguments file = {};
  FileArguments second = {};
  int flags = kNoArgument;
};

// False for a call of another architecture, whose numbers mean something else.
[[nodiscard]] bool is_native_call(const seccomp_data& call);
// Null if no filter stops it.
[[nodiscard]] const FileCall* find_file_call(int number);

// action: SECCOMP_RET_TRACE or SECCOMP_RET_USER_NOTIF. kUnsupported except on x86-64 and arm64.
[[nodiscard]] Result<std::vector<sock_filter>> filter_program(uint32_t action);
// Binds this thread and all that it starts. It returns as seccomp(2) does, and is safe after fork.
[[nodiscard]] int install_filter(std::vector<sock_filter>& filter, uint32_t flags);

// From now on these calls of this thread, and of all that it starts, wait for a reply on the
// returned descriptor; see seccomp_unotify(2). It needs Linux 5.5.
[[nodiscard]] Result<UniqueFd> intercept_file_changes();

}  // namespace strata::crash_test
