// Creates the backends of snapshot repositories: a bucket of this server or of another S3 endpoint.
#pragma once

#include "blockdev/volume/snapshot/service.h"
#include "common/runtime/async/loop_threads.h"
#include "strata/serve/object_server.h"

namespace strata::app {

// Locations: "own" or "s3://BUCKET[/PREFIX]" is a bucket of this server; with "?endpoint=URL" it is
// remote, and uses the keys from find_s3_keys(). kInvalidArgument for any other. The arguments
// outlive the backends.
[[nodiscard]] snapshot::SnapshotService::MakeBackend snapshot_backends(ObjectServer& objects,
                                                                       async::LoopThreads& loops,
                                                                       const io::Clock& clock,
                                                                       std::string region);

}  // namespace strata::app
