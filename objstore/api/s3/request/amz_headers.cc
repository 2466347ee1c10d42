// The sorted table of x-amz-* headers.
#include "objstore/api/s3/request/amz_headers.h"

#include <algorithm>
#include <iterator>

#include "common/base/strings.h"

namespace strata::s3 {

namespace {

using enum HeaderUse;

constexpr bool kBindsWrites = true;
constexpr std::string_view kMakesObjects =
    " PutObject PostObject CopyObject CreateMultipartUpload ";
constexpr std::string_view kCopies = " CopyObject UploadPartCopy ";
constexpr std::string_view kTakesKeys =
    " PutObject PostObject CopyObject CreateMultipartUpload UploadPart UploadPartCopy GetObject "
    "HeadObject GetObjectAttributes CompleteMultipartUpload ListParts ";
// A read that asks for encryption is refused with S3's own error: see check_read_encryption.
constexpr std::string_view kStatesEncryption =
    " PutObject PostObject CopyObject CreateMultipartUpload GetObject HeadObject ";
constexpr std::string_view kTakesAcl =
    " PutObject PostObject CopyObject CreateMultipartUpload CreateBucket PutBucketAcl "
    "PutObjectAcl ";

// Sorted by name, because every header of every request is looked up.
constexpr AmzHeader kHeaders[] = {
    {"x-amz-acl", kServed, kTakesAcl},
    {"x-amz-bucket-namespace", kServed, " CreateBucket "},
    {"x-amz-bucket-object-lock-enabled", kServed, " CreateBucket "},
    {"x-amz-bucket-object-lock-token", kRefused},
    {"x-amz-bypass-governance-retention", kServed,
     " DeleteObject DeleteObjects PutObjectRetention "},
    {"x-amz-checksum-"},
    {"x-amz-checksum-algorithm"},
    {"x-amz-checksum-mode"},
    {"x-amz-checksum-type"},
    {"x-amz-client-token", kRefused},
    {"x-amz-confirm-remove-self-bucket-access", kServed, " PutBucketPolicy "},
    {"x-amz-content-sha256"},
    {"x-amz-copy-source", kServed, kCopies, kBindsWrites},
    {"x-amz-copy-source-if-match"},
    {"x-amz-copy-source-if-modified-since"},
    {"x-amz-copy-source-if-none-match"},
    {"x-amz-copy-source-if-unmodified-since"},
    {"x-amz-copy-source-range", kServed, " UploadPartCopy ", kBindsWrites},
    {"x-amz-copy-source-server-side-encryption-customer-algorithm", kServed, kCopies},
    {"x-amz-copy-source-server-side-encryption-customer-key", kServed, kCopies},
    {"x-amz-copy-source-server-side-encryption-customer-key-md5", kServed, kCopies},
    {"x-amz-create-session-mode", kRefused},
    {"x-amz-date"},
    {"x-amz-decoded-content-length"},
    {"x-amz-expected-bucket-owner"},
    {"x-amz-fwd-", kRefused},
    {"x-amz-grant-full-control", kServed, kTakesAcl},
    {"x-amz-grant-read", kServed, kTakesAcl},
    {"x-amz-grant-read-acp", kServed, kTakesAcl},
    {"x-amz-grant-write", kServed, " CreateBucket PutBucketAcl PutObjectAcl ", kBindsWrites},
    {"x-amz-grant-write-acp", kServed, kTakesAcl},
    {"x-amz-if-match-initiated-time", kRefused},
    {"x-amz-if-match-last-modified-time", kServed, " DeleteObject ", kBindsWrites},
    {"x-amz-if-match-size", kServed, " DeleteObject ", kBindsWrites},
    {"x-amz-max-parts", kServed, " GetObjectAttributes "},
    {"x-amz-meta-"},
    {"x-amz-metadata-directive"},
    {"x-amz-mfa", kRefused},
    {"x-amz-mp-object-size"},
    {"x-amz-object-annotation-directive", kWithoutEffect},
    {"x-amz-object-attributes", kServed, " GetObjectAttributes "},
    {"x-amz-object-if-match", kRefused},
    {"x-amz-object-lock-event-hold", kRefused},
    {"x-amz-object-lock-event-hold-duration-days", kRefused},
    {"x-amz-object-lock-event-hold-duration-years", kRefused},
    {"x-amz-object-lock-legal-hold", kServed, kMakesObjects},
    {"x-amz-object-lock-mode", kServed, kMakesObjects},
    {"x-amz-object-lock-retain-until-date", kServed, kMakesObjects},
    {"x-amz-object-ownership", kServed, " CreateBucket "},
    {"x-amz-optional-object-attributes"},
    {"x-amz-part-number-marker", kServed, " GetObjectAttributes "},
    {"x-amz-rename-source", kRefused},
    {"x-amz-rename-source-if-match", kRefused},
    {"x-amz-rename-source-if-modified-since", kRefused},
    {"x-amz-rename-source-if-none-match", kRefused},
    {"x-amz-rename-source-if-unmodified-since", kRefused},
    {"x-amz-request-payer"},
    {"x-amz-request-route", kRefused},
    {"x-amz-request-token", kRefused},
    {"x-amz-sdk-checksum-algorithm"},
    {"x-amz-security-token"},
    {"x-amz-server-side-encryption", kServed, kStatesEncryption},
    {"x-amz-server-side-encryption-aws-kms-key-id", kServed, kStatesEncryption},
    {"x-amz-server-side-encryption-bucket-key-enabled", kServed, kStatesEncryption},
    {"x-amz-server-side-encryption-context", kServed, kStatesEncryption},
    {"x-amz-server-side-encryption-customer-algorithm", kServed, kTakesKeys},
    {"x-amz-server-side-encryption-customer-key", kServed, kTakesKeys},
    {"x-amz-server-side-encryption-customer-key-md5", kServed, kTakesKeys},
    {"x-amz-skip-destination-validation"},
    {"x-amz-source-expected-bucket-owner"},
    {"x-amz-storage-class"},
    {"x-amz-tagging", kServed, kMakesObjects},
    {"x-amz-tagging-directive", kServed, " CopyObject "},
    {"x-amz-trailer"},
    {"x-amz-transition-default-minimum-object-size", kServed, " PutBucketLifecycleConfiguration "},
    {"x-amz-website-redirect-location"},
    {"x-amz-write-offset-bytes", kRefused},
};

constexpr bool before(const AmzHeader& a, const AmzHeader& b) {
  return a.name < b.name;
}

}  // namespace

static_assert(std::is_sorted(std::begin(kHeaders), std::end(kHeaders), before));

bool AmzHeader::is_for(std::string_view operation) const noexcept {
  return operations.empty() || has_word(operations, operation);
}

std::span<const AmzHeader> amz_headers() noexcept {
  return kHeaders;
}

const AmzHeader* find_amz_header(std::string_view lower_name) noexcept {
  const auto* const found =
      std::lower_bound(std::begin(kHeaders), std::end(kHeaders), AmzHeader{lower_name}, before);
  if (found != std::end(kHeaders) && found->name == lower_name) return found;
  for (const std::string_view family : {"x-amz-checksum-", "x-amz-fwd-", "x-amz-meta-"}) {
    if (lower_name.starts_with(family)) return find_amz_header(family);
  }
  return nullptr;
}

}  // namespace strata::s3
