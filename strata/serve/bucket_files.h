// Implements cloud::BucketFiles on the object server, for imports and exports of disk images.
#pragma once

#include <memory>

#include "blockdev/api/image_tasks/bucket_files.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/loop_threads.h"
#include "objstore/api/shared/service.h"

namespace strata::app {

// All outlive the result.
[[nodiscard]] std::unique_ptr<cloud::BucketFiles> bucket_files(const api::Service& objects,
                                                               async::LoopThreads& loops,
                                                               async::BlockingPool& pool);

}  // namespace strata::app
