// Says why a request's credentials were refused, and what to do about it.
//
// Thread rule: any thread.
#pragma once

#include <string_view>

#include "common/gateway/protocol.h"
#include "objstore/services/iam/directory.h"

namespace strata::app {

// The text is static, so it never holds a part of the request, which could be a misplaced secret.
struct CredentialAdvice {
  std::string_view text{};  // empty: the error is not about credentials
  bool log_only = false;    // the cloud's message says enough, or the client must not learn more
};

// `error` is the API's form of `cause`.
[[nodiscard]] CredentialAdvice advise_on_credentials(const gateway::Request& request,
                                                     const Error& cause,
                                                     const gateway::ApiError& error,
                                                     const iam::Directory& directory);

}  // namespace strata::app
