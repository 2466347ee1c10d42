// Finds and ends the processes that an earlier attach has started. No process id is stored: that
// attach may have been killed before it could note one, and ids are reused.
//
// Thread rule: any thread; calls block.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "common/base/result.h"

namespace strata::app {

// The processes whose standard error is this file. One of host::start_daemon() holds its parent's
// locks until that is so. Whoever has such a lock therefore finds it, even before its exec, unless
// the parent has changed its user: /proc then hides the descriptors until the exec.
[[nodiscard]] std::vector<pid_t> processes_logging_to(const std::string& log);

// Sends them the signal, and SIGKILL if that does not end them. Returns when their files are
// closed; kTimeout if one stays.
[[nodiscard]] Status end_processes_logging_to(const std::string& log, int signal);

// The process that serves a volume as exactly this file, or 0.
[[nodiscard]] pid_t file_server_of(const std::string& disk);

// Waits some seconds for losetup, mount and the like to finish with the file, the device or its
// partitions. Those of a killed attach die with it, but only after their system call.
void wait_for_device_tools(const std::string& disk, const std::string& device);

// Whether a signal or a debugger has stopped it.
[[nodiscard]] bool is_process_stopped(pid_t process);

[[nodiscard]] bool has_process_exited(pid_t process);

}  // namespace strata::app
