// MinIO's extensions of S3 operations. Each takes the place of the operation's own function, after
// the request was authorized as usual, and authorizes whatever else it touches.
#pragma once

#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// The function that carries the call out. Reports an extension that has no effect.
[[nodiscard]] OperationFunction function_for(const Call& call);

// snowball.cc: PutObject of a tar archive stores its files.
[[nodiscard]] ResponseTask unpack_snowball(const Call& call);

// zip_objects.cc: GetObject, HeadObject and ListObjectsV2 of a name that has kInsideZip in it.
inline constexpr std::string_view kInsideZip = ".zip/";
[[nodiscard]] ResponseTask read_in_zip(const Call& call);
[[nodiscard]] ResponseTask list_in_zip(const Call& call);

// purge.cc: DeleteObject removes all versions of the key, and of the keys below it.
[[nodiscard]] ResponseTask purge_objects(const Call& call);

}  // namespace strata::s3
