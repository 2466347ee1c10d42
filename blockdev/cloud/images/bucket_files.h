// BucketFiles: objects in buckets as files that images are read from and written to. The server
// brings the implementation.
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

namespace strata::cloud {

struct BucketFile {
  std::string bucket;
  std::string key;
};

class BucketFiles {
 public:
  virtual ~BucketFiles() = default;

  // action: "s3:GetObject" or "s3:PutObject". The reasons of errors are EC2's codes.
  [[nodiscard]] virtual Status check(const access::Caller& caller,
                                     const access::RequestFacts& connection,
                                     std::string_view action, const BucketFile& file) const = 0;
  // Of the object as it is now: when it is replaced, reading fails.
  [[nodiscard]] virtual Result<std::unique_ptr<image::ImageFile>> open(
      const BucketFile& file) const = 0;
  // The whole image becomes the account's object; encrypted as the bucket says. Ends with kClosed
  // soon after `cancelled`. written: bytes so far.
  [[nodiscard]] virtual Status write(const std::string& account, const BucketFile& file,
                                     image::ImageWriter& image, const std::atomic<bool>& cancelled,
                                     std::atomic<uint64_t>& written) const = 0;
};

}  // namespace strata::cloud
