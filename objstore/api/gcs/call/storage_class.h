// Maps storage class names between Google and S3, so that each API reports its own. Only the name
// is stored.
#pragma once

#include <string_view>
#include <vector>

#include "common/base/result.h"

namespace strata::gcs {

// The stored name (S3's; empty for STANDARD). `invalid` for an unknown Google class.
[[nodiscard]] Result<std::string_view> stored_class(std::string_view google);
// All stored names that map to this Google class. A stored "" appears as "STANDARD".
[[nodiscard]] std::vector<std::string_view> stored_classes(std::string_view google);
[[nodiscard]] std::string_view google_class(std::string_view stored) noexcept;

}  // namespace strata::gcs
