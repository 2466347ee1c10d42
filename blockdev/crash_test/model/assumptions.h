// Where a workload relies on more than POSIX promises, and the model lets it pass.
#pragma once

#include "blockdev/crash_test/model/folder_model.h"

namespace strata::crash_test {

// For a verdict: sentences on what counted as durable without its folder's fsync. Empty if nothing
// did.
[[nodiscard]] std::string describe_assumption(const FolderModel& model);

}  // namespace strata::crash_test
