// Resolves account names for the control API's routes.
#pragma once

#include <string>

#include "common/base/result.h"
#include "objstore/services/iam/directory.h"

namespace strata::app {

// The number of an account: "-" is the server's own, else a name or a number. kNotFound.
[[nodiscard]] Result<std::string> account_id(const iam::Directory& directory,
                                             const std::string& name);

}  // namespace strata::app
