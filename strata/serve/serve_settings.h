// A server's options and credentials, from its command line, variables and configuration file.
#pragma once

#include <memory>

#include "strata/base/temporary_folder.h"
#include "strata/options/credentials.h"
#include "strata/serve/minio_variables.h"
#include "strata/serve/serve.h"

namespace strata::app {

// `temporary` receives the data folder of --temporary, so call it before any thread starts.
[[nodiscard]] Result<ServeOptions> gather_options(const ServeArguments& arguments,
                                                  const MinioVariables& minio,
                                                  std::unique_ptr<TemporaryFolder>& temporary);

// If they are too weak for remote use, addresses without a host become loopback in `options`.
[[nodiscard]] Result<Credentials> find_credentials(const ServeArguments& arguments,
                                                   const MinioVariables& minio,
                                                   ServeOptions& options);

}  // namespace strata::app
