// A container's Azure-only attributes, which are stored in BucketSetting::kAzure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <functional>
#include "common/base/result.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/lease.h"
#include "objstore/api/azure/request/shared_access.h"
#include "objstore/object/records/bucket_settings.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

inline constexpr size_t kStoredPoliciesMax = 5;

// A stored access policy. Removing it revokes the shared access signatures that refer to it.
struct StoredPolicy {
  std::string id;
  std::string start;  // as the client wrote it; empty: taken from the SAS
  std::string expiry;
  std::string permissions;
};

struct ContainerState {
  Metadata metadata;
  std::string public_access;  // "", "blob" or "container"
  std::vector<StoredPolicy> policies;
  Lease lease;
  std::optional<io::WallTime> changed;
  std::string pinned_names{};  // their hashes as words, oldest first; see pin_name()
  std::string root{};          // the root directory's BlobState, encoded
  bool files_expire = false;   // some file has or had an expiry time
};

[[nodiscard]] std::string encode(const ContainerState& state);
[[nodiscard]] Result<ContainerState> decode_container(const object::BucketSettings& settings);

// ETag (without quotes) and Last-Modified of a container.
[[nodiscard]] std::string etag_of(const object::BucketInfo& bucket, const ContainerState& state);
[[nodiscard]] io::WallTime modified_of(const object::BucketInfo& bucket,
                                       const ContainerState& state);

// Evaluates If-Modified-Since and If-Unmodified-Since. Fails with ConditionNotMet.
[[nodiscard]] Status check_dates(const http::Headers& headers, const object::BucketInfo& bucket,
                                 const ContainerState& state);

// Check x-ms-lease-id against the container's lease. Only a delete has to send it.
[[nodiscard]] Status check_container_lease(const Call& call, const ContainerState& state);
[[nodiscard]] Status check_container_delete(const Call& call, const ContainerState& state);

// Checks the dates, edits the container's state and returns the new state.
using ContainerEdit = std::function<Status(ContainerState& state, object::BucketSettings& others)>;
[[nodiscard]] async::Task<Result<ContainerState>> change_container(const Call& call,
                                                                   ContainerEdit change);
// A response with ETag and Last-Modified.
[[nodiscard]] Response container_response(int status, const object::BucketInfo& bucket,
                                          const ContainerState& state);

// Completes a SAS from the stored policy that it names. AuthenticationFailed if that is missing.
[[nodiscard]] Status apply_stored_policy(const object::BucketInfo& bucket, SasToken& sas);

}  // namespace strata::azure
