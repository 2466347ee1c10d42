// The pass posix: checks the states that POSIX allows in an ordinary folder, without privileges.
#pragma once

#include <memory>

#include "blockdev/crash_test/pass_checker.h"

namespace strata::crash_test {

// Opens the recording of system calls at report.recording, and describes it in the report. Both
// arguments outlive the result, which owns $CRASH_DIR.
[[nodiscard]] Result<std::unique_ptr<PassChecker>> open_posix_checker(const RunContext& run,
                                                                      PassReport& report);

}  // namespace strata::crash_test
