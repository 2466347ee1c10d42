// Decompressive transcoding: serves gzip objects uncompressed to clients that do not accept gzip.
//
// Source: Cloud Storage, "Transcoding of gzip-compressed files".
#pragma once

#include "common/net/http/message.h"
#include "objstore/api/gcs/call/call.h"

namespace strata::gcs {

// Whether the object is kept as gzip, and the client did not say that it takes that. An object
// whose Cache-Control is no-transform is given out as it is.
[[nodiscard]] bool must_decompress(const http::Headers& request, const object::ObjectInfo& info);

// Opens the object. If it must be decompressed the range is ignored, because the stored bytes have
// different offsets. The call outlives the task.
[[nodiscard]] async::Task<Result<object::OpenObject>> open_object(const Call& call,
                                                                  object::GetRequest get);

[[nodiscard]] Response decompressed_response(object::OpenObject open);

}  // namespace strata::gcs
