// Unmounts that take only the caller's own mounts. umount goes by path, so it takes whatever is
// mounted on top, and a lazy unmount also takes everything below.
//
// Thread rule: from any thread.
#pragma once

#include <functional>
#include <string>

#include "blockdev/device/guard/mount_table.h"
#include "common/base/result.h"

namespace strata::host {

using MountTest = std::function<bool(const guard::Mount&)>;

// Whether it is the file of a volume that Strata, or in earlier versions nbdfuse, serves.
[[nodiscard]] bool is_served_file(const guard::Mount& mount);

// Whether the path is a mount point, and leads to such a mount.
[[nodiscard]] bool leads_to(const std::string& point, const MountTest& is_own);

// kConflict if another filesystem is mounted over one of these mounts, or inside it. Inside, those
// of `may_go` do not count.
[[nodiscard]] Status check_no_foreign_mount(const MountTest& is_own, const MountTest& may_go = {});

// Unmounts lazily. kConflict, with nothing done, unless the path leads to an own mount and all
// mounts inside it are own or `may_go`. Succeeds if no own mount is there.
[[nodiscard]] Status unmount_lazily(const std::string& point, const MountTest& is_own,
                                    const MountTest& may_go = {});

}  // namespace strata::host
