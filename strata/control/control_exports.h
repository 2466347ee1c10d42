// Control API routes for vhost-user exports, which serve volumes to virtual machines.
//
//   GET    /v1/exports              {"exports": [export ...]}
//   POST   /v1/exports              {"volume", "socket", "queues": 16, "read_only": false}:
//                                   201, the export
//   POST   /v1/exports/NAME/end     {"socket": "", "in_use": false}: 200, {}; an empty socket: all
//                                   of the volume
//
// An export has "volume", "socket", "queues", "read_only", "connected" and "problem".
#pragma once

#include "blockdev/export/registry/vhost_exports.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// The exports outlive the route.
[[nodiscard]] ControlRoute exports_route(exports::VhostExports& exports);

}  // namespace strata::app
