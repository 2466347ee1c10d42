// The object half's buckets, as the clouds' APIs read and write disk images in them.
#pragma once

#include <memory>

#include "blockdev/cloud/images/bucket_files.h"
#include "common/async/blocking_pool.h"
#include "common/async/loop_threads.h"
#include "objstore/wire/service.h"

namespace strata::roof {

// All outlive the result.
[[nodiscard]] std::unique_ptr<cloud::BucketFiles> bucket_files(const wire::Service& objects,
                                                               async::LoopThreads& loops,
                                                               async::BlockingPool& pool);

}  // namespace strata::roof
