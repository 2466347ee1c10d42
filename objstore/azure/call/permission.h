// This API's questions to wire/permission.h, and what a shared access signature allows.
//
// Thread rule: any loop.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/async/task.h"
#include "common/base/result.h"
#include "objstore/azure/call/call.h"
#include "objstore/wire/permission.h"

namespace strata::azure {

// The call outlives it.
[[nodiscard]] wire::Asker asker_of(const Call& call);

// Whether a URL that carries a permission allows the operation. A policy that it names is looked up
// in the container.
[[nodiscard]] Status check_grant_of(const Call& call);

// Whether the caller may do the action to the blob, or to a version or snapshot of it.
[[nodiscard]] async::Task<Status> require(const Call& call, std::string_view action,
                                          const object::VersionName& blob,
                                          const wire::Terms* stated = nullptr);
// The same of a version or snapshot that is at hand.
[[nodiscard]] Status require_of_version(const Call& call, std::string_view action,
                                        const object::ObjectInfo& version);
// The same of the call's container, also of one that is to be made; without one, of the account.
[[nodiscard]] Status require_of_container(const Call& call, std::string_view action);
// The same of another bucket.
[[nodiscard]] Status require_of_bucket(const Call& call, std::string_view action,
                                       const object::BucketInfo& bucket);

// All that the operation's row and the request's headers ask for: of the URL's signature, and of
// the caller.
[[nodiscard]] async::Task<Status> admit(const Call& call);

// The error of a read. Whoever signed it and may not list the container does not learn what is
// missing in it.
[[nodiscard]] Error hide_missing(const Call& call, Error error);

}  // namespace strata::azure
