// Google's and Azure's APIs, set up from the server's options.
#pragma once

#include <memory>

#include "common/base/random.h"
#include "common/front/dialect.h"
#include "common/io/file_system.h"
#include "objstore/wire/service.h"
#include "strata/options/credentials.h"
#include "strata/serve/cloud_front.h"

namespace strata::roof {

// Each is null where the options want no port for it.
struct OtherClouds {
  std::unique_ptr<front::Dialect> gcs;
  std::unique_ptr<front::Dialect> azure;
  std::unique_ptr<front::Dialect> gce;

  // The referenced services outlive the APIs.
  struct Ground {
    const wire::Service& objects;
    CloudFront& disks;
    io::FileSystem& files;
    RandomSource& random;
  };
  [[nodiscard]] static Result<OtherClouds> open(const ServeOptions& options,
                                                const Credentials& credentials, Ground ground);
};

}  // namespace strata::roof
