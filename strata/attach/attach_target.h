// The argument of attach and detach, a volume's name or an image file, and the volume behind it.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "blockdev/export/host/attachment.h"
#include "common/base/result.h"
#include "strata/attach/folder_lock.h"

namespace strata::app {

struct AttachTarget {
  std::string volume;
  std::string image = {};  // the real path, if the argument is a file
  bool is_new = false;     // no volume is made of that file yet; `volume` is a free name for it
};

// "/x/My Disk.img" gives My-Disk, or My-Disk-2 if that is taken.
[[nodiscard]] std::string free_name_for(const std::string& path,
                                        const std::set<std::string>& taken);

// A volume wins over a file of the same name. Needs no server for attached volumes.
// kInvalidArgument if the argument is neither a file nor a valid name. to_detach: a file also
// stands for an attachment whose volume has been deleted.
[[nodiscard]] Result<AttachTarget> find_attach_target(const std::string& data,
                                                      const std::string& name_or_file,
                                                      bool to_detach);

// The same, but other attaches and detaches of that volume wait, also while it is made or deleted.
struct LockedTarget : AttachTarget {
  FolderLock lock;
};
[[nodiscard]] Result<LockedTarget> lock_attach_target(const std::string& data,
                                                      const std::string& name_or_file,
                                                      bool to_detach);

// Nullopt also if it cannot be read.
[[nodiscard]] std::optional<host::Attachment> attachment_record(const std::string& data,
                                                                const std::string& volume);

// Whether the data folder has a local volume of that name. Needs no server.
[[nodiscard]] bool has_volume_folder(const std::string& data, const std::string& name);

// Deletes the volume that attach made for the record's image, if it is still there. That releases
// the file. kConflict while it has clients, and with this reason if the user has made it writable.
inline constexpr std::string_view kMayHoldWritesReason = "may_hold_writes";
[[nodiscard]] Status delete_image_volume(const std::string& data, const host::Attachment& record);

}  // namespace strata::app
