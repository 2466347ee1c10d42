// Checks that a block device is blank before it is formatted.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/result.h"

namespace strata::host {

// kConflict, saying what was found, unless blkid and wipefs find no signature and the data is zero.
// Reads the whole device if `allocated_bytes` is small, else only its start and end.
// allocated_bytes: what the volume's image occupies.
[[nodiscard]] Status check_blank(const std::string& device, uint64_t allocated_bytes);

}  // namespace strata::host
