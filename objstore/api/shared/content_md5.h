// The MD5 of an object's bytes, where it is known.
#pragma once

#include <string>

#include "objstore/object/records/types.h"

namespace strata::api {

// The raw digest; empty if it was never computed or encryption hides it.
[[nodiscard]] std::string content_md5(const object::ObjectInfo& info);

}  // namespace strata::api
