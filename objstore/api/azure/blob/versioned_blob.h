// What Set Blob Metadata, Snapshot Blob and Undelete Blob do where has_azure_versions() holds.
#pragma once

#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/conditions.h"

namespace strata::azure {

// Makes a new current version with the same bytes. If `metadata` is null, the blob keeps its entity
// tag and time.
[[nodiscard]] async::Task<Result<object::ObjectInfo>> revise_blob(const Call& call,
                                                                  const BlobConditions& conditions,
                                                                  const Metadata* metadata);

// Restores the blob's soft-deleted versions, one commit each. None becomes current.
[[nodiscard]] ResponseTask undelete_versions(const Call& call);

}  // namespace strata::azure
