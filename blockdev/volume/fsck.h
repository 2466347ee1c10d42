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
  // Reads all allocated data to find unreadable ranges. Catalog::fsck also looks for bit rot.
  bool read_image = false;
};

struct FsckFinding {
  std::string what;  // what is wrong, and what to do
  bool repaired = false;
  JSON_FIELDS(FsckFinding, what, repaired)
};

// In bytes.
struct FsckRange {
  uint64_t offset = 0;
  uint64_t length = 0;
  JSON_FIELDS(FsckRange, offset, length)
};

struct FsckReport {
  std::vector<FsckFinding> findings;
  std::vector<std::string> checked;  // what was looked at, for people
  uint64_t bytes_read = 0;
  std::vector<std::string> not_checked;  // how much and why, for people
  std::string snapshot;                  // whose hashes the data was compared with; empty: none
  uint64_t bytes_compared = 0;           // holes included
  // Where the data differs from that snapshot though no client wrote there: ascending, at most
  // kDifferingMax.
  std::vector<FsckRange> differing;
  // True if no problem remains.
  [[nodiscard]] bool clean() const noexcept;
};

// At most this many unreadable ranges are listed.
inline constexpr size_t kUnreadableMax = 100;
inline constexpr size_t kDifferingMax = 10'000;

// Checks the folder `name` in the catalogue's folder `root`; kNotFound if it is missing. Repair
// covers an interrupted change (completed or undone), a leftover temporary file, an oversized image
// whose excess is all zeroes, and damaged or missing metadata if `known`, the last known copy,
// matches the image. Anything else is only reported.
[[nodiscard]] Result<FsckReport> fsck_volume(io::FileSystem& files, HostDevices& devices,
                                             const std::string& root, const std::string& name,
                                             FsckOptions options, const Metadata* known = nullptr);

}  // namespace strata::volume
