// Finds LVM and LUKS on an NBD export, for which there is no device that blkid could probe.
#pragma once

#include <string>
#include <vector>

#include "blockdev/export/host/nbd_connection.h"

namespace strata::host {

// As unopened_containers(). sector_bytes: the volume's.
[[nodiscard]] Result<std::vector<std::string>> containers_of_export(const NbdConnection& connection,
                                                                    uint32_t sector_bytes,
                                                                    bool read_only);

}  // namespace strata::host
