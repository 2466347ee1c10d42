// Control API routes for ublk devices, used by `strata volume attach --as ublk`.
//
//   GET    /v1/ublk              {"devices": [device ...]}
//   POST   /v1/ublk              {"volume", "token": "", "read_only": false, "queues": 0}: 201, the
//                                device
//   POST   /v1/ublk/NAME/end     {"force": false}: 200, {}
//
// A device has "volume", "device" ("/dev/ublkb0"), "read_only", "queues", "recoverable" and
// "problem".
#pragma once

#include "blockdev/export/registry/ublk_devices.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// The devices outlive the route.
[[nodiscard]] ControlRoute ublk_route(exports::UblkDevices& devices);

}  // namespace strata::app
