// Blob versions: their ids as Azure's clients see them, and turning them on. ../blob/README.md has
// the design.
#pragma once

#include <string>

#include "objstore/api/azure/call/call.h"

namespace strata::azure {

// Whether the container's versions follow Azure's rules rather than S3's.
[[nodiscard]] bool has_azure_versions(const Call& call) noexcept;

// With versioning for the account, a container that never had versions gets them before its first
// write.
[[nodiscard]] bool awaits_account_versioning(const Call& call) noexcept;
// Returns the changed bucket.
[[nodiscard]] async::Task<Result<object::BucketInfo>> apply_account_versioning(const Call& call);

// A time, or else S3's id. Empty for a snapshot, and for a blob that was written without versions.
[[nodiscard]] std::string version_id_of(const object::ObjectInfo& info);
// The same for listings, in which such a blob is "null", or has its time once it is not current.
[[nodiscard]] std::string listed_version_id(const Call& call, const object::ObjectInfo& info,
                                            bool current);

// Looks up the query's "versionid" among the versions of `key`. A missing version is no error here,
// because the caller is not authorized yet.
[[nodiscard]] async::Task<Result<QueriedVersion>> find_queried_version(const Call& call,
                                                                       std::string key);

// Completes the headers of a read: x-ms-is-current-version, and the id of a previous version.
void add_read_version_headers(const Call& call, const object::ObjectInfo& info,
                              http::Headers& headers);

}  // namespace strata::azure
