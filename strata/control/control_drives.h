// Control API routes for drives.
//
//   GET  /v1/drives   {"replicas": 3, "drives": [drive ...]}
//   POST /v1/drives   {"action": "add", "path": "/mnt/d4"}
//                     {"action": "drain", "drive": ID-or-PATH}
//                     {"action": "replace", "drive": ID-or-PATH, "path": "/mnt/d4"}
//                     {"action": "return", "path": "/mnt/d2"}
//                     Begins it and responds like GET, with "remembered": true when the path was
//                     written down for the next start.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/runtime/io/file_system.h"
#include "objstore/store/local/members/replica_set.h"
#include "strata/base/control_paths.h"
#include "strata/base/drive_list.h"
#include "strata/control/control_api.h"

namespace strata::app {

// All outlive the route.
[[nodiscard]] ControlRoute drives_route(store::local::ReplicaSet& store, io::FileSystem& files,
                                        DriveList& list);

// Members: path, id, slot, weight, in_service, state, joining, leaving, percent, capacity_bytes,
// available_bytes, position.
[[nodiscard]] nlohmann::json drive_json(const store::DriveStatus& drive);

}  // namespace strata::app
