// Control API routes for instances: other machines that volumes are attached to.
//
//   GET    /v1/instances        {"instances": [instance ...]}
//   POST   /v1/instances        {"name": "node1", "address": "10.0.0.7"}: 201, the instance;
//                               if "address" is omitted, it stays unchanged
//   DELETE /v1/instances/NAME   deregisters it, by name or id: 200, {}
//
// An instance has "id", "name", "account", "address", "registered_ms" and "volumes": the names of
// those that are attached to it.
#pragma once

#include "blockdev/export/registry/instances.h"
#include "blockdev/volume/catalog.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// Instances and volumes outlive the routes. owner: the account of those that are made here.
[[nodiscard]] ControlRoute instances_route(exports::Instances& instances,
                                           const volume::Catalog& volumes, std::string owner);

}  // namespace strata::app
