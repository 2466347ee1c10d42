// LocalStack-style accounts: when secrets are not checked, a twelve-digit access key is the root of
// the account with that id.
//
// Thread rule: any loop.
#pragma once

#include <functional>
#include <string>

#include "common/net/http/message.h"
#include "objstore/services/iam/query_api.h"

namespace strata::s3 {

// For AuthenticatorOptions::root_of. The directory outlives the function.
[[nodiscard]] std::function<access::Caller(const std::string&)> roots_of(
    const iam::Directory& directory);

// Creates the account if the request uses such a key, so that it is listed, can receive grants and
// counts towards the account limit. Both arguments outlive the task.
[[nodiscard]] async::Task<Status> make_key_account(iam::QueryApi& api,
                                                   const http::RequestHead& head);

}  // namespace strata::s3
