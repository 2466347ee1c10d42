// Parses the x-amz-copy-source header.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::s3 {

struct CopySource {
  std::string bucket;
  std::string key;
  std::optional<std::string> version_id;
};

// "bucket/key" or "/bucket/key", percent-encoded, with "?versionId=ID" allowed behind it. Decoded
// once. kInvalidArgument otherwise; kUnsupported for access points.
[[nodiscard]] Result<CopySource> parse_copy_source(std::string_view header);

}  // namespace strata::s3
