// Field masks: Google's "fields" parameter, which selects the members of a JSON response.
//
//   items(name,size),nextPageToken      items/name      kind,bindings(role,members)
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::gateway {

// Returns the document reduced to the named members; "*" selects all. Unknown names select nothing.
// kInvalidArgument if the mask is malformed or too long.
[[nodiscard]] Result<std::string> select_fields(const std::string& document,
                                                std::string_view fields);

}  // namespace strata::gateway
