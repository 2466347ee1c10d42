// Creates the backends of snapshot repositories: a bucket of this server or of another S3 endpoint.
#pragma once

#include "blockdev/volume/snapshot/service.h"
#include "common/runtime/async/loop_threads.h"
#include "strata/serve/object_server.h"

namespace strata::app {

// "own", "s3://BUCKET[/PREFIX]": a bucket of this server; with "?endpoint=URL" one elsewhere, with
// the keys that s3_backend.h finds. kInvalidArgument for another name. All outlive what it makes.
[[nodiscard]] snapshot::SnapshotService::MakeBackend snapshot_backends(ObjectServer& objects,
                                                                       async::LoopThreads& loops,
                                                                       const io::Clock& clock,
                                                                       std::string region);

}  // namespace strata::app
