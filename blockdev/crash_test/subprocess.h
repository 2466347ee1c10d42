// Work on the mounted filesystem, which the process that serves its disk must not do itself. It
// starts this program again, with the hidden command kSubprocessCommand.
//
// Thread rule: the main thread of the worker.
#pragma once

#include "blockdev/crash_test/file_list.h"
#include "blockdev/crash_test/served_disk.h"
#include "blockdev/crash_test/trace/unseen.h"
#include "common/runtime/harness/user_command.h"

namespace strata::crash_test {

// The command, with a job of the subprocess in place of its text. Arguments go into its
// environment.
[[nodiscard]] harness::UserCommand as_subprocess(harness::UserCommand command, std::string_view job,
                                                 const WorkFolder& folder);
// In the subprocess: reads and removes an argument, so that the workload has the same environment
// in every pass.
[[nodiscard]] std::string take_variable(const char* name);

// The files of the mounted volume, with checksums.
[[nodiscard]] Result<FileList> list_volume(const WorkFolder& folder);
// The same without reading files or changing the disk. Any later change of a file alters the list.
[[nodiscard]] Result<FileList> stat_volume(const WorkFolder& folder);
// The workload, run by stepper.h. Its steps go to the folder's pipe.
[[nodiscard]] harness::UserCommand in_steps(harness::UserCommand workload, const WorkFolder& folder,
                                            uint64_t states, bool allows_io_uring);
// What was not seen of that workload, once it has ended.
[[nodiscard]] UnseenList unseen_in_steps(const WorkFolder& folder);

}  // namespace strata::crash_test
