// Detects truncated qcow2 images. QEMU reads data past the end of the file as zeroes, and `qemu-img
// check` accepts a truncated last cluster.
//
// All numbers are big-endian.
#pragma once

#include <functional>

#include "blockdev/device/image/disk_image.h"

namespace strata::image {

inline constexpr std::string_view kQcow2Magic = "QFI\xfb";

// kCorrupt unless every table and cluster of the disk lies within the file.
// data_file: the file that holds its clusters, if that is another.
[[nodiscard]] Status check_qcow2_complete(ImageFile& file, const ImageFile* data_file = nullptr);

// Calls `visit` with each range of the disk for which the tables have an entry, in order.
[[nodiscard]] Status visit_qcow2_clusters(
    ImageFile& file, const std::function<void(uint64_t offset, uint64_t length)>& visit);

// Whether its reference counts are out of date, as a crash leaves lazy ones. Its data is sound.
[[nodiscard]] Result<bool> is_qcow2_dirty(ImageFile& file);

}  // namespace strata::image
