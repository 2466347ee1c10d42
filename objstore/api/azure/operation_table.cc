// The rows of Azure's operation table, and the headers that operations must not ignore.
#include "objstore/api/azure/operation_table.h"

#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/shared/object_handler.h"

namespace strata::azure {

namespace {

using enum Level;
using enum Trait;

// The first row that fits counts. docs/reference/azure.md has the same table; a test compares them.
// clang-format off
constexpr OperationInfo kOperations[] = {
    // The Data Lake API, on the same addresses.
    {"Filesystem List", kService, "GET", "", "", "?resource=account", list_filesystems, "s3:ListAllMyBuckets", "l"},
    {"Filesystem Create", kContainer, "PUT", "", "", "?resource=filesystem", create_container, "s3:CreateBucket", "cw", kCreatesContainer},
    {"Filesystem Get Properties", kContainer, "HEAD", "", "", "?resource=filesystem", get_filesystem_properties, "s3:ListBucket", "r"},
    {"Filesystem Set Properties", kContainer, "PATCH", "", "", "?resource=filesystem", set_filesystem_properties, "s3:PutBucketTagging", "w"},
    {"Filesystem Delete", kContainer, "DELETE", "", "", "?resource=filesystem", delete_container, "s3:DeleteBucket", "d"},
    {"Path List", kContainer, "GET", "", "", "?resource=filesystem", list_paths, "s3:ListBucket", "l"},
    {"Path Get Properties", kContainer, "HEAD", "", "", "?action", get_path_properties, "s3:ListBucket", "r"},
    {"Path Create", kBlob, "PUT", "", "", "x-ms-rename-source", rename_path, "s3:PutObject", "wcm"},
    {"Path Create", kBlob, "PUT", "", "", "?resource", create_path, "s3:PutObject", "wc"},
    {"Path Get Properties", kBlob, "HEAD", "", "", "?action", get_path_properties, "s3:GetObject", "r"},
    {"Path Update", kBlob, "PATCH", "", "", "?action", update_path, "s3:PutObject", "wa"},
    {"Path Delete", kBlob, "DELETE", "", "", "?recursive", delete_path, "s3:DeleteObject", "d"},
    {"Path Lease", kBlob, "POST", "", "", "x-ms-lease-action", lease_blob, "s3:PutObject", "wd"},
    // Account operations.
    {"Get Account Information", kService, "GET", "account", "properties", "", get_account_information, "s3:ListBucket", "rwdlacup", kAnyLevel},
    {"Get Account Information", kService, "HEAD", "account", "properties", "", get_account_information, "s3:ListBucket", "rwdlacup", kAnyLevel},
    {"List Containers", kService, "GET", "", "list", "", list_containers, "s3:ListAllMyBuckets", "l"},
    {"Get Blob Service Properties", kService, "GET", "service", "properties", "", get_service_properties, "s3:ListAllMyBuckets", "r"},
    {"Set Blob Service Properties", kService, "PUT", "service", "properties", "", set_service_properties, "s3:CreateBucket", "w"},
    {"Get Blob Service Stats", kService, "GET", "service", "stats", "", get_service_stats, "s3:ListAllMyBuckets", "r"},
    {"Get User Delegation Key", kService, "POST", "service", "userdelegationkey", "", get_user_delegation_key, "s3:ListAllMyBuckets", ""},
    {"Find Blobs by Tags", kService, "GET", "", "blobs", "", find_blobs_by_tags, "s3:ListAllMyBuckets", "f"},
    // Container operations.
    {"Create Container", kContainer, "PUT", "container", "", "", create_container, "s3:CreateBucket", "cw", kCreatesContainer},
    {"Get Container Properties", kContainer, "GET", "container", "", "", get_container_properties, "s3:ListBucket", "r"},
    {"Get Container Properties", kContainer, "HEAD", "container", "", "", get_container_properties, "s3:ListBucket", "r"},
    {"Get Container Metadata", kContainer, "GET", "container", "metadata", "", get_container_properties, "s3:ListBucket", "r"},
    {"Get Container Metadata", kContainer, "HEAD", "container", "metadata", "", get_container_properties, "s3:ListBucket", "r"},
    {"Set Container Metadata", kContainer, "PUT", "container", "metadata", "", set_container_metadata, "s3:PutBucketTagging", "w"},
    {"Get Container ACL", kContainer, "GET", "container", "acl", "", get_container_acl, "s3:GetBucketPolicy", ""},
    {"Get Container ACL", kContainer, "HEAD", "container", "acl", "", get_container_acl, "s3:GetBucketPolicy", ""},
    {"Set Container ACL", kContainer, "PUT", "container", "acl", "", set_container_acl, "s3:PutBucketPolicy", ""},
    {"Lease Container", kContainer, "PUT", "container", "lease", "", lease_container, "s3:PutBucketTagging", "wd"},
    {"Delete Container", kContainer, "DELETE", "container", "", "", delete_container, "s3:DeleteBucket", "d"},
    {"Restore Container", kContainer, "PUT", "container", "undelete", "", nullptr, "s3:CreateBucket", "w"},
    {"Rename Container", kContainer, "PUT", "container", "rename", "", nullptr, "s3:CreateBucket", "w"},
    {"List Blobs", kContainer, "GET", "container", "list", "", list_blobs, "s3:ListBucket", "l", kAuthorizesItself},
    {"Find Blobs by Tags", kContainer, "GET", "container", "blobs", "", find_blobs_by_tags, "s3:ListBucket", "f"},
    // Blob operations.
    {"Get Blob", kBlob, "GET", "", "", "", get_blob, "s3:GetObject", "r", kOfVersion},
    {"Get Blob Properties", kBlob, "HEAD", "", "", "", get_blob_properties, "s3:GetObject", "r", kOfVersion},
    {"Get Blob Metadata", kBlob, "GET", "", "metadata", "", get_blob_metadata, "s3:GetObject", "r", kOfVersion},
    {"Get Blob Metadata", kBlob, "HEAD", "", "metadata", "", get_blob_metadata, "s3:GetObject", "r", kOfVersion},
    {"Put Blob From URL", kBlob, "PUT", "", "", "x-ms-copy-source+x-ms-blob-type", put_blob_from_url, "s3:PutObject", "wc"},
    {"Copy Blob", kBlob, "PUT", "", "", "x-ms-copy-source", copy_blob, "s3:PutObject", "wc"},
    {"Put Blob", kBlob, "PUT", "", "", "", put_blob, "s3:PutObject", "wc"},
    {"Abort Copy Blob", kBlob, "PUT", "", "copy", "", abort_copy, "s3:PutObject", "w"},
    {"Set Blob Properties", kBlob, "PUT", "", "properties", "", set_blob_properties, "s3:PutObject", "w"},
    {"Set Blob Metadata", kBlob, "PUT", "", "metadata", "", set_blob_metadata, "s3:PutObject", "w"},
    {"Get Blob Tags", kBlob, "GET", "", "tags", "", get_blob_tags, "s3:GetObjectTagging", "t", kOfVersion},
    {"Set Blob Tags", kBlob, "PUT", "", "tags", "", set_blob_tags, "s3:PutObjectTagging", "t", kAuthorizesItself},
    {"Set Blob Tier", kBlob, "PUT", "", "tier", "", set_blob_tier, "s3:PutObject", "w", kOfVersion},
    {"Lease Blob", kBlob, "PUT", "", "lease", "", lease_blob, "s3:PutObject", "wd"},
    {"Snapshot Blob", kBlob, "PUT", "", "snapshot", "", snapshot_blob, "s3:PutObject", "wc"},
    {"Delete Blob", kBlob, "DELETE", "", "", "?versionid", delete_blob, "s3:DeleteObjectVersion", "x", kOfVersion},
    {"Delete Blob", kBlob, "DELETE", "", "", "", delete_blob, "s3:DeleteObject", "d", kOfVersion},
    {"Undelete Blob", kBlob, "PUT", "", "undelete", "", undelete_blob, "s3:PutObject", "w"},
    {"Set Immutability Policy", kBlob, "PUT", "", "immutabilityPolicies", "", set_immutability, "s3:PutObjectRetention", "i", kOfVersion},
    {"Delete Immutability Policy", kBlob, "DELETE", "", "immutabilityPolicies", "", delete_immutability, "s3:PutObjectRetention", "i", kOfVersion},
    {"Set Blob Legal Hold", kBlob, "PUT", "", "legalhold", "", set_legal_hold, "s3:PutObjectLegalHold", "i", kOfVersion},
    {"Query Blob Contents", kBlob, "POST", "", "query", "", nullptr, "s3:GetObject", "r"},
    {"Set Blob Expiry", kBlob, "PUT", "", "expiry", "", nullptr, "s3:PutObject", "w"},
    {"Put Block From URL", kBlob, "PUT", "", "block", "x-ms-copy-source", put_block_from_url, "s3:PutObject", "wc"},
    {"Put Block", kBlob, "PUT", "", "block", "", put_block, "s3:PutObject", "wc"},
    {"Put Block List", kBlob, "PUT", "", "blocklist", "", put_block_list, "s3:PutObject", "wc"},
    {"Get Block List", kBlob, "GET", "", "blocklist", "", get_block_list, "s3:GetObject", "r", kOfVersion},
    {"Append Block From URL", kBlob, "PUT", "", "appendblock", "x-ms-copy-source", append_block_from_url, "s3:PutObject", "wa"},
    {"Append Block", kBlob, "PUT", "", "appendblock", "", append_block, "s3:PutObject", "wa"},
    {"Seal Append Blob", kBlob, "PUT", "", "seal", "", seal_append_blob, "s3:PutObject", "w"},
    {"Put Page From URL", kBlob, "PUT", "", "page", "x-ms-copy-source", put_page_from_url, "s3:PutObject", "w"},
    {"Put Page", kBlob, "PUT", "", "page", "", put_page, "s3:PutObject", "w"},
    {"Get Page Ranges", kBlob, "GET", "", "pagelist", "", get_page_ranges, "s3:GetObject", "r", kOfVersion},
    {"Incremental Copy Blob", kBlob, "PUT", "", "incrementalcopy", "", nullptr, "s3:PutObject", "w"},
};

constexpr std::string_view kNewBlobs = "|Put Blob|Put Blob From URL|Copy Blob|Put Block List|";
constexpr std::string_view kWithSource = "|Put Blob From URL|Copy Blob|Put Block From URL|Append Block From URL|Put Page From URL|Path Create|";
constexpr std::string_view kLeases = "|Lease Blob|Lease Container|Path Lease|";
constexpr std::string_view kByDates = "|Delete Container|Set Container Metadata|Set Container ACL|Lease Container|Filesystem Delete|Filesystem Set Properties|";

constexpr api::GuardedHeader kGuarded[] = {
    {"x-ms-deny-encryption-scope-override"},
    {"x-ms-encryption-context"},
    {"x-ms-immutable-storage-with-versioning-enabled"},
    {"x-ms-acl"},
    {"x-ms-owner"},
    {"x-ms-group"},
    {"x-ms-expiry-time"},
    {"x-ms-blob-if-"},
    {"x-ms-access-tier-if-"},
    {"x-ms-tags", kNewBlobs},
    {"x-ms-immutability-policy-", "|Put Blob|Put Blob From URL|Copy Blob|Put Block List|Set Immutability Policy|"},
    {"x-ms-legal-hold", "|Put Blob|Put Blob From URL|Copy Blob|Put Block List|Set Blob Legal Hold|"},
    {"x-ms-source-if-", kWithSource},
    {"x-ms-source-lease-id", kWithSource},
    {"x-ms-lease-action", kLeases},
    {"x-ms-proposed-lease-id", kLeases},
    {"x-ms-if-sequence-number-", "|Put Page|Put Page From URL|"},
    {"x-ms-blob-condition-", "|Append Block|Append Block From URL|Seal Append Blob|"},
};
// Blob preconditions, for operations that have no blob to evaluate them on.
constexpr api::GuardedHeader kOfBlobs[] = {{"if-match"}, {"if-unmodified-since", kByDates}, {"x-ms-if-tags"}};
// Guarded on writes only: on a read they just save a transfer, and browsers add them on their own.
constexpr api::GuardedHeader kOfBlobChanges[] = {{"if-none-match", "|Create Container|Filesystem Create|"}, {"if-modified-since", kByDates}};
// clang-format on

// These operations cannot encrypt their data with a customer-provided key.
bool drops_customer_key(const OperationInfo& row) {
  return row.comp == "block" || row.name == "Path Update" || row.comp == "appendblock" ||
         row.comp == "page" || (row.comp == "blocklist" && !row.reads());
}

std::string_view first_dropped(const OperationInfo& row, const http::Headers& headers) {
  for (const std::string_view name : {"x-ms-encryption-scope", "x-ms-default-encryption-scope"}) {
    const std::string_view scope = headers.get(name);
    if (!scope.empty() && scope != "$account-encryption-key") return name;
  }
  constexpr std::string_view kKey = "x-ms-encryption-key";
  if (drops_customer_key(row) && headers.find(kKey) != nullptr) return kKey;
  std::string_view name = api::ignored_header(kGuarded, headers, row.name);
  if (row.level == kBlob && row.comp != "undelete") return name;
  if (name.empty()) name = api::ignored_header(kOfBlobs, headers, row.name);
  if (name.empty() && !row.reads()) name = api::ignored_header(kOfBlobChanges, headers, row.name);
  return name;
}

}  // namespace

std::span<const OperationInfo> operations() noexcept {
  return kOperations;
}

Status check_nothing_dropped(const OperationInfo& row, const http::Headers& headers) {
  const std::string_view name = first_dropped(row, headers);
  if (name.empty()) return {};
  return not_supported(std::string(row.name) + " with the header " + std::string(name));
}

}  // namespace strata::azure
