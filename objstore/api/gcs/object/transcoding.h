// Decompressive transcoding: serves gzip objects uncompressed to clients that do not accept gzip.
//
// Source: Cloud Storage, "Transcoding of gzip-compressed files".
#pragma once

#include "common/net/http/message.h"
#include "objstore/api/gcs/call/call.h"

namespace strata::gcs {

// Whether the object is stored as gzip and the client does not accept gzip. An object with
// Cache-Control: no-transform is always served as stored.
[[nodiscard]] bool must_decompress(const http::Headers& request, const object::ObjectInfo& info);

// Opens the object. If it must be decompressed the range is ignored, because the stored bytes have
// different offsets. The call outlives the task.
[[nodiscard]] async::Task<Result<object::OpenObject>> open_object(const Call& call,
                                                                  object::GetRequest get);

[[nodiscard]] Response decompressed_response(object::OpenObject open);

}  // namespace strata::gcs
