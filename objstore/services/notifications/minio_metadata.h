// An object's stored headers as MinIO spells them in events and listings.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "objstore/object/records/types.h"

namespace strata::notifications {

// Capitalizes a header name as Go does: "X-Amz-Meta-Two-Words".
[[nodiscard]] std::string capitalised(std::string name);

// Names and values. The first is the content type.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> minio_headers(
    const object::ObjectInfo& info);

}  // namespace strata::notifications
