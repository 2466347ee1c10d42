// Detects filesystems with unusual durability behaviour, which are common in containers: overlayfs,
// tmpfs, virtiofs and other FUSE mounts, NFS, 9p.
//
// Any thread.
#pragma once

#include <string>
#include <vector>

namespace strata::io {

// Whether a write with RWF_DSYNC is on stable media when it returns. Some filesystems accept the
// flag but may skip the flush, so writes there need an explicit one.
[[nodiscard]] bool flushes_flagged_writes(int fd) noexcept;

// Whether the folder is on a memory-backed filesystem.
[[nodiscard]] bool is_in_memory(const std::string& folder) noexcept;

// One warning, with advice, for each durability guarantee that the folder's filesystem cannot give;
// usually empty. The folder must exist.
[[nodiscard]] std::vector<std::string> durability_warnings(const std::string& folder);

}  // namespace strata::io
