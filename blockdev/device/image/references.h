// Finds the other files that an image names, without opening any of them.
//
// QEMU opens such names as soon as it opens an image, even for `qemu-img info`, and takes "json:"
// and "nbd:" names for instructions (CVE-2024-4467). So they are read here first.
#pragma once

#include <optional>
#include <string>

#include "blockdev/device/image/image_type.h"
#include "blockdev/device/image/vmdk_descriptor.h"

namespace strata::image {

struct References {
  std::string backing;               // the backing file, or a VMDK's parent; empty: none
  std::optional<Type> backing_type;  // if the image records it
  std::string data_file;             // of a qcow2 image; empty: none
  // Of a VMDK. It has no extents if the file holds the data itself.
  std::optional<VmdkDescriptor> vmdk;

  [[nodiscard]] bool any() const noexcept {
    return !backing.empty() || !data_file.empty() || (vmdk && !vmdk->extents.empty());
  }
};

// kCorrupt if the header is damaged; kUnsupported if the image is encrypted, or needs a file that
// it does not name. No name has a control character.
[[nodiscard]] Result<References> read_references(ImageFile& file, Type type);

// Whether QEMU takes the name for a protocol and its address: a colon comes before any slash.
[[nodiscard]] bool names_protocol(std::string_view name) noexcept;

}  // namespace strata::image
