// This API's questions to wire/permission.h, in S3's words: one policy holds on every API.
//
// Thread rule: any loop. All that is passed outlives the task.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "objstore/gcs/call/call.h"
#include "objstore/wire/permission.h"

namespace strata::gcs {

// Anonymous callers are told to sign (401), others that they may not (403).
[[nodiscard]] Error refused(const access::Caller& caller, std::string_view action);

[[nodiscard]] wire::Asker asker_of(const Call& call);

// Whether the caller may do the action to the key in the call's bucket, or to the bucket where the
// key is empty. A generation is judged as the version that it is. Links and libraries name the
// current one unasked, so for that one the plain action does too, except to delete it for good.
[[nodiscard]] async::Task<Status> require(const Call& call, std::string_view action,
                                          const std::string& key,
                                          std::optional<uint64_t> generation = {},
                                          const wire::Terms* stated = nullptr);

// Of the call's bucket as a whole, or of a new one of that name. predefined: the access control
// list that is given to it.
[[nodiscard]] Status require_of_bucket(const Call& call, std::string_view action,
                                       std::string_view predefined = {},
                                       std::string_view new_bucket = {});

// What is told of an object that is not there: whoever may not list the bucket does not learn it.
[[nodiscard]] Error missing_error(const Call& call, const std::string& key, Error error);

}  // namespace strata::gcs
