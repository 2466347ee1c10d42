// Control API routes for the scrub, and the workers' metrics.
//
//   GET  /v1/scrub   {"worker": worker, "period_ms": 604800000, "verified": {"records": ...,
//                    "small_blobs": ..., "blob_files": ...}, "findings": {"bad": ..., ...},
//                    "repaired": ..., "failed": ...}; counts since the server's start
//   POST /v1/scrub   begins a pass now, or speeds up the running one; the same response
#pragma once

#include "common/base/metrics/metrics.h"
#include "common/runtime/worker/scheduler.h"
#include "objstore/store/local/scrub/scrub.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// Both outlive the route.
[[nodiscard]] ControlRoute scrub_route(worker::Scheduler& scheduler,
                                       const store::local::Scrub& scrub);

// Registers the workers' gauges. Both sources outlive the registry's last scrape.
void add_worker_gauges(metrics::Registry& registry, const worker::Scheduler& scheduler,
                       const store::local::Scrub* scrub);  // or null

}  // namespace strata::app
