// Finds the destination of a rename whose URL lacks a segment.
//
// Azure's C++ SDK takes the first segment of a path for the file system, also where it is the
// account. It sends the source as /ACCOUNT/FILESYSTEM/PATH. The destination is /FILESYSTEM/PATH if
// the program names a file system, and /ACCOUNT/PATH if not.
#pragma once

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/api/azure/request/authenticator.h"
#include "objstore/api/azure/request/target.h"

namespace strata::azure {

// Returns `target` itself for every other request. Call it before authenticating. InvalidUri.
[[nodiscard]] Result<Target> complete_rename_target(const Authenticator& accounts,
                                                    const http::RequestHead& head, Target target);

}  // namespace strata::azure
