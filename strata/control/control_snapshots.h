// The control API route for snapshots. Everything is a POST to one path; "place" (the repository)
// may be left out.
//
//   POST /v1/snapshots
//     {"action": "create", "volume": "db", "name": "db-1", "place": "own", "rate": 0,
//      "full": false, "urgent": false}                           202 {"job": 1}
//     {"action": "list"}                                         {"snapshots": [snapshot ...]}
//     {"action": "show", "name": "db-1"}                         the snapshot
//     {"action": "delete", "name": "db-1"}                       {}
//     {"action": "diff", "from": "db-1", "to": "db-2"}           {"ranges": [{"offset", "length"}
//                                                                            ...]}
//     {"action": "restore", "name": "db-1", "volume": "new"}     201, the volume; with "on": "ceph"
//                                                                when all its data is there
//     {"action": "verify", "name": "db-1"}                       202 {"job": 2}
//     {"action": "collect", "forget_missing": false}             202 {"job": 3}
//     {"action": "hydration"}                                    {"volumes": [...]}
//     {"action": "job", "job": 1}                                {"job", "what", "ended", ...}
//     {"action": "cancel", "job": 1}                             {}
#pragma once

#include "blockdev/volume/snapshot/service.h"
#include "common/runtime/worker/scheduler.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// Both outlive the route.
[[nodiscard]] ControlRoute snapshots_route(snapshot::SnapshotService& snapshots,
                                           worker::Scheduler& scheduler);

}  // namespace strata::app
