// Hides the user's own logins to AWS, Google Cloud and Azure from the clouds' clients.
//
// deploy/python/strata_storage/logins.py does the same for the Python package.
#pragma once

#include <string>

#include "strata/base/client_environment.h"

namespace strata::app {

// Removes the variables that hold a login. For each login that the user keeps in a file, it leads
// the client to a path below `folder` instead; that path need not exist. Empty if there is no
// login. AWS_CONFIG_FILE and AWS_SHARED_CREDENTIALS_FILE are left to the caller.
[[nodiscard]] EnvironmentChanges hidden_logins(const std::string& folder);

}  // namespace strata::app
