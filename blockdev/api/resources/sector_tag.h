// The tag by which a new volume of the clouds' APIs gets its sector size. They have no parameter
// for it.
#pragma once

#include <cstdint>
#include <optional>

#include "blockdev/api/resources/cloud_metadata.h"
#include "common/base/result.h"

namespace strata::cloud {

// The value of `strata-sector-size`, if it is among the tags. kValue unless it is 512 or 4096.
[[nodiscard]] Result<std::optional<uint32_t>> tagged_sector_bytes(const CloudTags& tags);

}  // namespace strata::cloud
