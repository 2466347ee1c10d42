// The file DATA/drives.used: the drives of the last start. With it a start tells the empty mount
// points of those drives from new drives, and makes no new store there that a mount would hide.
//
// Each line is "INODE PATH". INODE is that of the folder that holds the drive's folder, or 0 if the
// drive's folder is a mount point. An empty file says that no drive was used.
#pragma once

#include "strata/serve/runtime.h"

namespace strata::app {

// kIo if no folder is a drive, and one that was may only lack its disk. Call it before the drives
// are opened.
[[nodiscard]] Status check_drives_are_mounted(Runtime& runtime);

// Call it when the drives are open. A failure is only logged, so that a full disk stops no start.
void note_used_drives(Runtime& runtime);

}  // namespace strata::app
