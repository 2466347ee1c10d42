// The types of image files that a volume can be made from, and their detection by magic bytes.
//
// These are more than the Formats of disk_image.h, which need no other program to be read.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "blockdev/device/image/disk_image.h"

namespace strata::image {

enum class Type : uint8_t {
  kRaw,
  kQcow2,
  kVhd,
  kVhdx,
  kVdi,
  kVmdk,
  kQed,
  kParallels,
  kQcow,
  kDmg,
  kBochs,
  kCloop,
};

// The values of --format, in the order of Type: "raw", "qcow2", "vhd" and so on.
[[nodiscard]] std::vector<std::string> type_names();
// Parses one of those names, or QEMU's name for the type ("vpc").
[[nodiscard]] std::optional<Type> type_named(std::string_view name);
// For messages: "VHDX".
[[nodiscard]] std::string_view type_title(Type type);
// The name of QEMU's block driver.
[[nodiscard]] std::string_view qemu_driver(Type type);

// As detect_format(), for all types. kUnsupported for archives and compressed files.
[[nodiscard]] Result<Type> detect_type(ImageFile& file, std::string_view name);

// `length` bytes from `offset` on, or fewer where the file ends. The caller bounds `length`.
[[nodiscard]] Result<ByteVector> read_up_to(ImageFile& file, uint64_t offset, uint64_t length);

}  // namespace strata::image
