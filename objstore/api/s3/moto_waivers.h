// The bucket names and the access that moto allows and AWS does not. Outside moto mode
// (common/base/moto_mode.h) every refusal stands.
#pragma once

#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// Whether an unsigned request goes on as the owner's. False: the usual rules decide. Fails if moto
// would serve it and the server is not lenient.
[[nodiscard]] async::Task<Result<bool>> waive_signature(const Call& call);

// moto applies a bucket's policy only to objects. `refusal` is from authorize_action().
[[nodiscard]] Status waive_policy(const Call& call, Error refusal);

// Replaces the error for a name that no bucket can have, where moto just finds no bucket.
[[nodiscard]] Error waive_name_of_missing(std::string_view bucket, Error error);

}  // namespace strata::s3
