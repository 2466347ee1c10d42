// The event target "replication:BUCKET", which replicates the versions that its events name.
#pragma once

#include "objstore/api/s3/call/operations.h"
#include "objstore/services/events/hub.h"

namespace strata::s3 {

// Call before serving. The service outlives all deliveries.
void add_replication_target(events::Hub& hub, const Service& service);

// Blocks until no version waits for replication, or until the deadline. Not on an event loop.
void await_replication(const events::Hub& hub, Deadline deadline);

}  // namespace strata::s3
