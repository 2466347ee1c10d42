// The lines of MinIO's output that fixtures parse or wait for.
#pragma once

#include <string>

#include "strata/serve/banner.h"

namespace strata::app {

// The output of `minio --version`.
[[nodiscard]] std::string minio_version();

// brief: only the line with S3's address.
void announce_as_minio(const BannerInfo& info, bool brief);

}  // namespace strata::app
