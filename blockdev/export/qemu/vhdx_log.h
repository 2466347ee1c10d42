// Mends a VHDX whose writer was killed after it had named a new log in the headers, and before it
// had written an entry. QEMU finds nothing to replay in such a file, keeps the name, and from then
// on fails every write that needs a new block. `qemu-img check -r all` does not change that.
#pragma once

#include "common/base/result.h"
#include "common/base/unique_fd.h"

namespace strata::qemu {

// Marks the log as empty. QEMU must have opened the file for writing, which replays the log's
// entries, and closed it again.
[[nodiscard]] Status close_vhdx_log(const UniqueFd& file);

}  // namespace strata::qemu
