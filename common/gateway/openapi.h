// The control API's description of itself, in OpenAPI 3.1.
#pragma once

#include "common/gateway/router.h"

namespace strata::gateway {

// Adds GET /v1/openapi.json, which describes the routes that its caller's channel has.
void add_openapi_route(Router& router);

}  // namespace strata::gateway
