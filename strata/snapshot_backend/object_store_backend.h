// ObjectStoreBackend: a RepositoryBackend on a bucket of this program's own object server.
// Snapshots are then as durable as its objects, and any S3 client can inspect them.
//
// Thread rule: any thread but an event loop's; calls block.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "blockdev/volume/snapshot/repository/backend.h"
#include "common/runtime/async/loop_threads.h"

namespace strata::object {
class ObjectStore;
}  // namespace strata::object

namespace strata::app {

// Stores under `prefix` ("" or "team/"). The first write creates the bucket for `owner` (empty: the
// root user). `objects` and `loops` outlive the backend. damage_seen_ms: implements the method of
// that name; may be empty.
[[nodiscard]] std::unique_ptr<repository::RepositoryBackend> make_object_store_backend(
    object::ObjectStore& objects, async::LoopThreads& loops, std::string bucket, std::string prefix,
    std::string region, std::string owner = {}, std::function<int64_t()> damage_seen_ms = {});

}  // namespace strata::app
