// Serves the routes for master keys.
#pragma once

#include "common/gateway/router.h"
#include "objstore/object/encryption/key_ring.h"

namespace strata::app {

void add_key_routes(gateway::Router& router, encryption::KeyRing& keys);

}  // namespace strata::app
