// The worker process, which runs a user's commands and cleans up however the program is ended.
//
// Thread rule: the main thread; to fork, no other may have been started.
#pragma once

#include <sys/types.h>

#include <functional>
#include <vector>

#include "common/base/result.h"

namespace strata::harness {

// Runs `work` in a child process and returns its exit status. SIGINT, SIGTERM, SIGHUP and SIGQUIT,
// and the death of this process, make check_interrupt() fail there.
[[nodiscard]] Result<int> run_in_worker(const std::function<int()>& work);
// Before run_in_worker(): if the worker is killed, end_descendants() in this process reaches what
// it has left. The children that this process has now are spared.
void adopt_orphans();
// In a worker: starts another, and does not wait for it.
[[nodiscard]] Result<pid_t> start_worker(const std::function<int()>& work);
// kClosed once the worker is asked to end.
[[nodiscard]] Status check_interrupt();
// In a worker: kills and reaps all that it has started, daemons too.
void end_descendants();
// Whether end_descendants() leaves this child alone, with all below it.
void set_spared(pid_t child, bool spared);
// The processes that end_descendants() would kill.
[[nodiscard]] std::vector<pid_t> unspared_descendants();

}  // namespace strata::harness
