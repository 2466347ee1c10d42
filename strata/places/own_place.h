// OwnPlace: snapshots in a bucket of this program's own object half, so that they are as durable as
// its objects and can be looked at with any S3 client.
//
// Thread rule: from any thread that is none of the loops'; calls block.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "blockdev/chunks/object_place.h"
#include "common/async/loop_threads.h"

namespace strata::object {
class ObjectStore;
}  // namespace strata::object

namespace strata::roof {

// In the bucket, below the prefix ("" or "team/"). The bucket is made when something is first
// stored, for `owner` (empty: the root user). objects and loops outlive it.
// damage_seen_ms: answers ObjectPlace::damage_seen_ms; may be empty.
[[nodiscard]] std::unique_ptr<chunks::ObjectPlace> make_own_place(
    object::ObjectStore& objects, async::LoopThreads& loops, std::string bucket, std::string prefix,
    std::string region, std::string owner = {}, std::function<int64_t()> damage_seen_ms = {});

}  // namespace strata::roof
