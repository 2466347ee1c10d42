// Decides who may use the control API through the web console.
#pragma once

#include <string>

#include "common/net/http/message.h"
#include "strata/control/object_routes.h"

namespace strata::app {

// The policy action that allows it, on the resource "*". "Action": "*" does so too.
inline constexpr const char* kAdministerAction = "strata:Administer";

// Whether the key may administer the server: it must be a key of the account that the server's own
// keys belong to, whose policies allow kAdministerAction under the conditions of this request.
// False for a key that is unknown or switched off. Does not block.
[[nodiscard]] bool may_administer(const AccessDeps& deps, const std::string& access_key,
                                  const http::RequestHead& head);

}  // namespace strata::app
