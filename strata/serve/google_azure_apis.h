// Google's and Azure's APIs, set up from the server's options.
#pragma once

#include <memory>

#include "common/base/random.h"
#include "common/gateway/protocol.h"
#include "common/runtime/io/file_system.h"
#include "objstore/api/shared/service.h"
#include "strata/options/credentials.h"
#include "strata/serve/disk_apis.h"

namespace strata::app {

// Each is null where the options want no port for it.
struct GoogleAzureApis {
  std::unique_ptr<gateway::Protocol> gcs;
  std::unique_ptr<gateway::Protocol> azure;
  std::unique_ptr<gateway::Protocol> gce;

  // The referenced services outlive the APIs.
  struct Deps {
    const api::Service& objects;
    DiskApis& disks;
    io::FileSystem& files;
    RandomSource& random;
  };
  [[nodiscard]] static Result<GoogleAzureApis> open(const ServeOptions& options,
                                                    const Credentials& credentials, Deps deps);
};

}  // namespace strata::app
