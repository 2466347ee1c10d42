// Parses a request path into the GCS endpoint and the resource below it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"

namespace strata::gcs {

enum class Surface {
  kJson,      // /storage/v1/...; the Node library omits the prefix
  kDownload,  // /download/storage/v1/...
  kUpload,    // /upload/storage/v1/..., /resumable/upload/storage/v1/...
  kBatch,     // /batch/storage/v1
  kXml,       // /BUCKET/OBJECT
};

struct Target {
  Surface surface = Surface::kJson;
  // "b", "bucket", "o", "name": each decoded once, so a name may hold slashes. Of the XML API the
  // bucket and, if there is one, the object.
  std::vector<std::string> segments;
};

inline constexpr size_t kSegmentsMax = 12;

// `invalid` for a bad escape, a name that is not UTF-8, or too many segments.
[[nodiscard]] Result<Target> parse_target(std::string_view raw_path);
// Parses the path for the XML API, even if it starts with another endpoint's prefix.
[[nodiscard]] Result<Target> parse_xml_target(std::string_view raw_path);

// NAME of "NAME.localhost:PORT"; else empty.
[[nodiscard]] std::string bucket_of_host(std::string_view host);

}  // namespace strata::gcs
