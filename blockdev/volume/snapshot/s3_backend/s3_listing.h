// A strict parser for ListObjectsV2 responses. Chunks are deleted based on listings, so anything
// but a complete page of the requested listing is an error.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "blockdev/volume/snapshot/repository/backend.h"

namespace strata::s3_backend {

struct S3Listing {
  std::vector<repository::BackendObject> objects;  // ascending; may be empty though more follow
  bool truncated = false;
  std::string token;  // for the next page; may be missing
};

// prefix: the requested prefix. Fails with kIo and a description of the problem.
[[nodiscard]] Result<S3Listing> parse_s3_listing(std::string_view body, std::string_view prefix);

}  // namespace strata::s3_backend
