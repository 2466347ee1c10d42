// Detects from an upload's id whether its key has changed since the upload began.
#pragma once

#include <cstdint>
#include <string_view>

#include "objstore/object/records/types.h"

namespace strata::object {

// The random half of a new upload's id, which says whether its key has an object.
[[nodiscard]] uint64_t random_of_upload(uint64_t random, bool key_has_object) noexcept;

// Whether the key's object was written or removed after the upload began. current: null if the key
// has none. False for a text that is no upload's id.
[[nodiscard]] bool changed_since_upload_began(std::string_view upload_id,
                                              const ObjectInfo* current);

}  // namespace strata::object
