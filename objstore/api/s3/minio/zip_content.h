// Streams one file of a zip archive, unpacked.
#pragma once

#include <memory>

#include "common/runtime/async/byte_source.h"
#include "objstore/api/s3/minio/zip_directory.h"

namespace strata::s3 {

// The file is stored or deflated. The last piece comes only if its size and CRC are right.
[[nodiscard]] std::unique_ptr<async::ByteSource> unzip(const ZipFile& file,
                                                       std::unique_ptr<async::ByteSource> packed);

}  // namespace strata::s3
