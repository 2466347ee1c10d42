// BucketFiles: the interface for reading and writing disk images as objects in buckets. The server
// provides the implementation.
//
// Access is checked once, by the same rules as on the S3 port. Thread rule: from any thread that
// may block and is not an event loop.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "blockdev/device/image/disk_image.h"
#include "common/auth/access/caller.h"
#include "common/auth/access/global_context.h"

namespace strata::cloud {

struct BucketFile {
  std::string bucket;
  std::string key;
};

class BucketFiles {
 public:
  virtual ~BucketFiles() = default;

  // action: "s3:GetObject" or "s3:PutObject". Error reasons are EC2's codes.
  [[nodiscard]] virtual Status check(const access::Caller& caller,
                                     const access::RequestInfo& connection, std::string_view action,
                                     const BucketFile& file) const = 0;
  // Opens the object's current content; reads fail once it is replaced.
  [[nodiscard]] virtual Result<std::unique_ptr<image::ImageFile>> open(
      const BucketFile& file) const = 0;
  // Stores the image as an object of the account, with the bucket's encryption. Fails with kClosed
  // soon after `cancelled` is set. written: bytes so far.
  [[nodiscard]] virtual Status write(const std::string& account, const BucketFile& file,
                                     image::ImageWriter& image, const std::atomic<bool>& cancelled,
                                     std::atomic<uint64_t>& written) const = 0;
};

}  // namespace strata::cloud
