// Control API routes for master keys. Key material is never returned.
//
//   GET  /v1/keys   {"keys": [{name, generation, generations, created_ms} ...]}
//   POST /v1/keys   {"action": "create" | "rotate", "name": "team"}; returns the key
#pragma once

#include "objstore/object/encryption/key_ring.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// The keys outlive the route.
[[nodiscard]] ControlRoute keys_route(encryption::KeyRing& keys);

}  // namespace strata::app
