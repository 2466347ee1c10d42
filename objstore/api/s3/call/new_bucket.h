// Default settings of new buckets.
//
// Source: Amazon S3 user guide, "Default settings for new S3 buckets FAQ" (April 2023).
#pragma once

#include "objstore/object/records/bucket_settings.h"

namespace strata::s3 {

// kClosed: AWS's default since April 2023, with ownership enforced and public access blocked.
// kOpen: the earlier default, with ACLs enabled and nothing blocked, for older programs.
enum class NewBuckets : bool { kClosed, kOpen };

// The settings that are stored with a new bucket.
[[nodiscard]] object::BucketSettings settings_of_new(NewBuckets kind);

}  // namespace strata::s3
