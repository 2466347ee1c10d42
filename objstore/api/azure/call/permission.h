// Authorizes Azure requests: checks the scope of a shared access signature (SAS), and translates
// the request for objstore/api/shared/permission.h.
//
// Thread rule: any loop.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/shared/permission.h"

namespace strata::azure {

// The call must outlive the result.
[[nodiscard]] api::Requester requester_of(const Call& call);

// Checks that the request's SAS allows the operation. A stored policy that it names is looked up in
// the container.
[[nodiscard]] Status authorize_sas(const Call& call);
// Whether the request's SAS has this letter of permission. True without a SAS.
[[nodiscard]] bool sas_allows(const Call& call, char letter);
// A SAS may allow creating blobs but not replacing them. UnauthorizedBlobOverwrite.
[[nodiscard]] Status authorize_overwrite(const Call& call);

// Whether the caller may do the action to the blob, or to a version or snapshot of it.
[[nodiscard]] async::Task<Status> require(const Call& call, std::string_view action,
                                          const object::VersionName& blob,
                                          const api::ConditionValues* stated = nullptr);
// The same for a version or snapshot that is already loaded.
[[nodiscard]] Status require_of_version(const Call& call, std::string_view action,
                                        const object::ObjectInfo& version);
// The same for the call's container, even one being created; without a container, for the account.
[[nodiscard]] Status require_of_container(const Call& call, std::string_view action);
// The same for another bucket.
[[nodiscard]] Status require_of_bucket(const Call& call, std::string_view action,
                                       const object::BucketInfo& bucket);

// Checks every permission that the operation and its headers need, against both SAS and caller.
[[nodiscard]] async::Task<Status> admit(const Call& call);

// Filters the error of a read, so that an authenticated caller without permission to list the
// container cannot learn which blobs are missing.
[[nodiscard]] Error hide_missing(const Call& call, Error error);

}  // namespace strata::azure
