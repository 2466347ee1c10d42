// Overlays: qcow2 files without a name that take the writes meant for something else.
//
// Thread rule: any thread; calls block.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "blockdev/export/host/local_image.h"

namespace strata::host {

// An empty one on the folder's filesystem. It is gone once nobody has it open.
[[nodiscard]] Result<std::shared_ptr<LocalImage>> create_overlay(const std::string& folder,
                                                                 uint64_t size_bytes);
// QEMU's block options for the overlay on top of `backing`, which are such options too.
[[nodiscard]] std::string overlay_options(const LocalImage& overlay, std::string_view backing);

// Whether a VHDX may have a log to replay. QEMU opens such a one only for writing.
[[nodiscard]] Result<bool> has_vhdx_log(image::ImageFile& file);

}  // namespace strata::host
