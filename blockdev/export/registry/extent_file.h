// A file with the data of several disks, without their zeroes (docs/internals/saved-states.md).
//
// Thread rule: one thread at a time, which may block.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>

#include "blockdev/device/block_device.h"
#include "common/base/digest/checksum.h"
#include "common/runtime/io/file_system.h"

namespace strata::exports {

class ExtentWriter {
 public:
  // The file is empty, and outlives this.
  explicit ExtentWriter(io::File& file);

  [[nodiscard]] Status add_disk(device::BlockDevice& disk);
  // Flushes the file, and returns its checksum in hexadecimal digits.
  [[nodiscard]] Result<std::string> finish();

 private:
  [[nodiscard]] Status add_extent(uint64_t offset, Bytes data);

  io::File& file_;
  const std::unique_ptr<digest::Hasher> hasher_;
  uint64_t end_ = 0;
};

// Fills the whole buffer with the file's next bytes, or fails.
using ExtentSource = std::function<Status(MutableBytes buffer)>;
using VisitExtent = std::function<Status(size_t disk, uint64_t offset, MutableBytes data)>;

// Reads exactly one file, of disks with these sizes. Each extent is within its disk. kCorrupt for
// any damage, which may show only after the last visit.
[[nodiscard]] Status read_extents(const ExtentSource& source, std::span<const uint64_t> disk_bytes,
                                  const std::string& checksum, const VisitExtent& visit);

}  // namespace strata::exports
