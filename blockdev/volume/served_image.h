// ServedImage: an image of the user whose format another program reads and writes, such as a qcow2.
// blockdev/export/qemu implements it.
//
// The object holds the image's files open and locked. The program starts with the first device and
// ends with the object.
//
// Thread rule: the const methods from any thread; the others block, and one runs at a time.
#pragma once

#include <memory>

#include "blockdev/device/block_device.h"
#include "common/base/result.h"

namespace strata::volume {

class ServedImage {
 public:
  virtual ~ServedImage() = default;

  // Starts the program, also anew after a failure, so no earlier device may be left. The device has
  // at most size_bytes_max bytes of the disk.
  [[nodiscard]] virtual Result<std::unique_ptr<device::BlockDevice>> open_device(
      uint64_t size_bytes_max) = 0;
  // kCorrupt if the tables of the format contradict each other. No device may be left.
  [[nodiscard]] virtual Status check_tables() = 0;

  // Whether the program runs and has not failed; open_device() then returns at once.
  [[nodiscard]] virtual bool ready() const = 0;
  // True once after each failure that may have lost completed writes.
  [[nodiscard]] virtual bool take_loss() const = 0;
  // An error if one of the files was deleted or replaced. Writes and flushes then fail.
  [[nodiscard]] virtual Status check_files() const = 0;
};

}  // namespace strata::volume
