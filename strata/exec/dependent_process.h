// Child processes that do not outlive this one.
//
// Thread rule: the process has one thread.
#pragma once

#include <sys/types.h>

#include "common/base/result.h"

namespace strata::app {

// Like fork(), but the child gets SIGKILL when this process ends, and can be waited for even if the
// program was started with SIGCHLD ignored.
[[nodiscard]] Result<pid_t> fork_dependent();

// In such a child, before exec: SIGCHLD is handled as at the start of the program.
void restore_child_signal();

}  // namespace strata::app
