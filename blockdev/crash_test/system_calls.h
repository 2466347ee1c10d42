// The system calls that change files: a seccomp filter that stops them, and their description.
#pragma once

#include <linux/seccomp.h>
#include <sys/types.h>

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::crash_test {

// From now on these calls of this thread, and of all that it starts, wait for a reply on the
// returned descriptor; see seccomp_unotify(2). It needs root and Linux 5.5.
[[nodiscard]] Result<UniqueFd> intercept_file_changes();

struct WatchedFolder {
  std::string path;  // absolute, without symbolic links
  dev_t device = 0;
};

// The waiting call as "rename(new, counter)", with names relative to the folder, escaped and
// shortened. Nullopt if it concerns no file on the folder's filesystem.
[[nodiscard]] std::optional<std::string> describe_call(const seccomp_notif& call,
                                                       const WatchedFolder& folder);

}  // namespace strata::crash_test
