// The volume::ServedImage whose format qemu-nbd reads and writes.
#pragma once

#include <memory>
#include <string>

#include "blockdev/volume/host_device.h"
#include "blockdev/volume/served_image.h"

namespace strata::qemu {

struct ServerSettings {
  std::string folder;   // for temporary files
  std::string volumes;  // the folder of the server's own images, which no image may name
  bool direct = true;   // a qcow2 bypasses the page cache
};

// Opens and locks the files. kUnsupported if QEMU's programs are missing; kPermissionDenied if the
// image names other files than the reference allows; kConflict if one is in use. Any thread.
[[nodiscard]] Result<std::shared_ptr<volume::ServedImage>> open_served_image(
    const ServerSettings& settings, const volume::DeviceReference& disk);

}  // namespace strata::qemu
