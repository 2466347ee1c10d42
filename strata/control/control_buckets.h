// Control API routes that manage buckets without an S3 client or a signature.
//
//   GET    /v1/buckets              {"buckets": [{"name", "region", "created_ms", "access"} ...]}
//   POST   /v1/buckets              {"name": "photos", "access": "read"}: 201, a new bucket; with
//                                 "if_absent": true 200 and "made": false if it is there already
//   POST   /v1/buckets/NAME/access  {"access": "read"}: opens it to everybody, or closes it
//   POST   /v1/buckets/NAME/empty   {"deleted": 1000, "more": true}: deletes some of its objects
//   DELETE /v1/buckets/NAME         deletes a bucket that is empty
//
// `access`: none, read or write; in a list also "custom", where a policy or an access control list
// of somebody's own decides. The bucket of snapshots is not listed, and stays as it is.
#pragma once

#include <string>

#include "common/runtime/async/loop_threads.h"
#include "objstore/api/s3/call/new_bucket.h"
#include "objstore/object/object_store.h"
#include "strata/base/control_paths.h"
#include "strata/control/control_api.h"

namespace strata::app {

// The route's dependencies; objects and loops outlive it.
struct BucketDeps {
  object::ObjectStore& objects;
  async::LoopThreads& loops;
  std::string region;  // of new buckets
  s3::NewBuckets new_buckets;
};

[[nodiscard]] ControlRoute buckets_route(BucketDeps deps);

}  // namespace strata::app
