// Limits of the S3 API, with AWS's values where it has them. Limits shared with other protocols are
// in objstore/object/records/types.h.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/bytes.h"

namespace strata::s3 {

inline constexpr size_t kHostBytesMax = 255;
inline constexpr size_t kOperationNameBytesMax = 64;            // when echoed to the client
inline constexpr size_t kCopySourceBytesMax = 4096;             // percent-encoded
inline constexpr size_t kConditionBytesMax = 4096;              // If-Match and If-None-Match
inline constexpr size_t kMetadataBytesMax = 2 * kKiB;           // names and values; S3 only
inline constexpr size_t kTaggingHeaderBytesMax = 16 * kKiB;     // x-amz-tagging, 10 tags escaped
inline constexpr size_t kConfigurationXmlBytesMax = 64 * kKiB;  // one configuration document
inline constexpr size_t kDeleteXmlBytesMax = 2 * kMiB;          // 1,000 keys, escaped
inline constexpr size_t kCompleteXmlBytesMax = 4 * kMiB;        // 10,000 parts with checksums
inline constexpr size_t kDeletesAtOnce = 32;         // keys of one DeleteObjects in flight
inline constexpr uint64_t kListPageMax = 1000;       // keys, parts or uploads a page
inline constexpr uint64_t kBucketsPageMax = 10'000;  // max-buckets

// As on S3, buckets in this region have no location constraint, and their owner may recreate them.
inline constexpr std::string_view kClassicRegion = "us-east-1";

}  // namespace strata::s3
