// Shared by all blob writes: the new blob's attributes and the conditions for replacing an old one.
#pragma once

#include "common/base/result.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/call/conditions.h"

namespace strata::azure {

// A blob that is about to be written.
struct NewBlob {
  object::Attributes attributes;
  object::Extras extras;
  BlobState state;  // without lease and creation time
  BlobConditions conditions;
};

enum class ContentType : uint8_t {
  kOfRequest,  // Content-Type and the like describe the blob
  kOfBlob,     // only the x-ms-blob-* headers do
};
// Builds it from the request's headers.
[[nodiscard]] Result<NewBlob> new_blob(const Call& call, ContentType type);

// In a hierarchical namespace, makes it a file or a directory with its parent's permissions.
[[nodiscard]] async::Task<Status> inherit_as_blob(const Call& call, NewBlob& blob, bool is_empty);

// The store's conditions for it. Both arguments outlive the store's call.
[[nodiscard]] object::Conditions conditions_of(const Call& call, const NewBlob& blob);

// Begins the store's request that writes it.
template <typename Request>
[[nodiscard]] Request write_request(const Call& call, const NewBlob& blob) {
  auto request = call.to_blob<Request>();
  request.attributes = blob.attributes;
  request.extras = blob.extras;
  request.conditions = conditions_of(call, blob);
  return request;
}

}  // namespace strata::azure
