// fsck: checks a volume's files, and makes the repairs that cannot lose data.
#pragma once

#include <string>
#include <vector>

#include "blockdev/volume/host_device.h"
#include "blockdev/volume/metadata.h"
#include "common/base/codec/json_fields.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::volume {

struct FsckOptions {
  bool repair = false;  // needs a volume that nobody uses
  // Reads all allocated data to find unreadable ranges.
  bool read_image = false;
};

struct FsckFinding {
  std::string what;  // what is wrong, and what to do
  bool repaired = false;
  JSON_FIELDS(FsckFinding, what, repaired)
};

struct FsckReport {
  std::vector<FsckFinding> findings;
  std::vector<std::string> checked;  // what was looked at, for people
  uint64_t bytes_read = 0;
  // True if no problem remains.
  [[nodiscard]] bool clean() const noexcept;
};

// At most this many unreadable ranges are listed.
inline constexpr size_t kUnreadableMax = 100;

// Checks the folder `name` in the catalogue's folder `root`; kNotFound if it is missing. Repair
// covers an interrupted change (completed or undone), a leftover temporary file, an oversized image
// whose excess is all zeroes, and damaged or missing metadata if `known`, the last known copy,
// matches the image. Anything else is only reported.
[[nodiscard]] Result<FsckReport> fsck_volume(io::FileSystem& files, HostDevices& devices,
                                             const std::string& root, const std::string& name,
                                             FsckOptions options, const Metadata* known = nullptr);

}  // namespace strata::volume
