// The parameter "fields": which members of an answer a client wants to have.
//
//   items(name,size),nextPageToken      items/name      kind,bindings(role,members)
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::front {

// The document with nothing but the members that are named; "*" names all. A name that is not there
// selects nothing. invalid for a list that is malformed or too long.
[[nodiscard]] Result<std::string> select_fields(const std::string& document,
                                                std::string_view fields);

}  // namespace strata::front
