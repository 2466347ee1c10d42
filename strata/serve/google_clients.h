// Configures client authentication for Cloud Storage and Compute Engine.
#pragma once

#include "common/runtime/io/file_system.h"
#include "objstore/api/gcs/request/authenticator.h"
#include "strata/options/credentials.h"
#include "strata/options/options.h"

namespace strata::app {

// By --gcs-clients and --google-accounts.
[[nodiscard]] Result<gcs::AuthenticatorOptions> google_clients(const ServeOptions& options,
                                                               const Credentials& credentials,
                                                               io::FileSystem& files);

}  // namespace strata::app
