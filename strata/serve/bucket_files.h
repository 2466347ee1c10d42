// BucketFiles: objects in buckets as files that images are read from and written to.
//
// Whether the caller may is asked once, by the same rules as on the S3 port. Thread rule: from any
// thread that may block and is none of the loops'.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "blockdev/image/disk_image.h"
#include "common/access/caller.h"
#include "common/access/global_context.h"
#include "common/async/blocking_pool.h"
#include "common/async/loop_threads.h"
#include "common/io/clock.h"
#include "objstore/encryption/key_ring.h"
#include "objstore/object/object_store.h"

namespace strata::roof {

struct BucketFile {
  std::string bucket;
  std::string key;
};

class BucketFiles {
 public:
  // All outlive this.
  struct Ground {
    object::ObjectStore& objects;
    async::LoopThreads& loops;
    async::BlockingPool& pool;
    encryption::KeyRing& keys;
    std::string region;
    std::string owner;  // account of the server's own keys
  };
  explicit BucketFiles(Ground ground) : ground_(std::move(ground)) {}

  // action: "s3:GetObject" or "s3:PutObject". kPermissionDenied with EC2's code; kNotFound if there
  // is no such bucket.
  [[nodiscard]] Status check(const access::Caller& caller, const access::RequestFacts& connection,
                             std::string_view action, const BucketFile& file) const;
  // Of the object as it is now: when it is replaced, reading fails.
  [[nodiscard]] Result<std::unique_ptr<image::ImageFile>> open(const BucketFile& file) const;
  // The whole image becomes the account's object; encrypted as the bucket says. Ends with kClosed
  // soon after `cancelled`. written: bytes so far.
  [[nodiscard]] Status write(const std::string& account, const BucketFile& file,
                             image::ImageWriter& image, const std::atomic<bool>& cancelled,
                             std::atomic<uint64_t>& written) const;

 private:
  const Ground ground_;
};

}  // namespace strata::roof
