// The query parameters that select an S3 operation. The operation table is checked against this
// list at compile time.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace strata::s3 {

// Sorted for binary search, which runs for every parameter of every request.
inline constexpr auto kSelectors = std::to_array<std::string_view>({
    "abac",
    "accelerate",
    "acl",
    "analytics",
    "annotation",
    "attributes",
    "cors",
    "default-storage-class",
    "delete",
    "encryption",
    "intelligent-tiering",
    "inventory",
    "legal-hold",
    "lifecycle",
    "list-type",
    "location",
    "logging",
    "max-directory-buckets",
    "metadataAnnotationTable",
    "metadataConfiguration",
    "metadataInventoryTable",
    "metadataJournalTable",
    "metadataTable",
    "metrics",
    "notification",
    "object-lock",
    "ownershipControls",
    "part",
    "policy",
    "policyStatus",
    "publicAccessBlock",
    "renameObject",
    "replication",
    "requestPayment",
    "restore",
    "retention",
    "select",
    "session",
    "tagging",
    "torrent",
    "uploadId",
    "uploads",
    "versioning",
    "versions",
    "website",
});

[[nodiscard]] constexpr bool is_selector(std::string_view query_name) noexcept {
  // Fast path: the parameters of a presigned URL start with a capital letter.
  if (query_name.empty() || query_name.front() < 'a') return false;
  return std::binary_search(kSelectors.begin(), kSelectors.end(), query_name);
}

}  // namespace strata::s3
