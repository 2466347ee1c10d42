// The rows of Azure's operation table, and the headers that operations must not ignore.
#include "objstore/api/azure/operation_table.h"

#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/shared/object_handler.h"

namespace strata::azure {

namespace {

using namespace gateway::presets;
using enum Level;
using enum Trait;

constexpr bool kLakeApi = true;

// The first row that fits counts. docs/reference/supported-operations.md is made from this table.
// clang-format off
constexpr OperationInfo kOperations[] = {
    // The Data Lake API, on the same addresses.
    {{"Filesystem List", kLists, "s3:ListAllMyBuckets"}, kService, "GET", "", "", "?resource=account", list_filesystems, "l", kNone, kLakeApi},
    {{"Filesystem Create", kAddsBucket, "s3:CreateBucket"}, kContainer, "PUT", "", "", "?resource=filesystem", create_container, "cw", kCreatesContainer, kLakeApi},
    {{"Filesystem Get Properties", kDescribes, "s3:ListBucket"}, kContainer, "HEAD", "", "", "?resource=filesystem", get_filesystem_properties, "r", kNone, kLakeApi},
    {{"Filesystem Set Properties", kSetsSetting, "s3:PutBucketTagging"}, kContainer, "PATCH", "", "", "?resource=filesystem", set_filesystem_properties, "w", kNone, kLakeApi},
    {{"Filesystem Delete", kRemovesBucket, "s3:DeleteBucket"}, kContainer, "DELETE", "", "", "?resource=filesystem", delete_container, "d", kNone, kLakeApi},
    {{"Path List", kListsObjects, "s3:ListBucket"}, kContainer, "GET", "", "", "?resource=filesystem", list_paths, "l", kNone, kLakeApi},
    {{"Path Get Properties", kDescribes, "s3:ListBucket"}, kContainer, "HEAD", "", "", "?action", get_path_properties, "re", kChecksAgent, kLakeApi},
    {{"Path Create", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "", "x-ms-rename-source", rename_path, "wcm", kNone, kLakeApi},
    {{"Path Create", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "", "?resource", create_path, "wc", kNone, kLakeApi},
    {{"Path Get Properties", kDescribes, "s3:GetObject"}, kBlob, "HEAD", "", "", "?action", get_path_properties, "re", kChecksAgent, kLakeApi},
    {{"Path Update", kWritesPart, "s3:PutObjectAcl"}, kBlob, "PATCH", "", "", "?action=setAccessControl", set_access_control, "op", kChecksAgent, kLakeApi},
    {{"Path Update", kWritesPart, "s3:PutObjectAcl"}, kBlob, "PATCH", "", "", "?action=setAccessControlRecursive", set_access_control_recursive, "p", kChecksAgent, kLakeApi},
    {{"Path Update", kWritesPart, "s3:PutBucketAcl"}, kContainer, "PATCH", "", "", "?action=setAccessControl", set_access_control, "op", kChecksAgent, kLakeApi},
    {{"Path Update", kWritesPart, "s3:PutBucketAcl"}, kContainer, "PATCH", "", "", "?action=setAccessControlRecursive", set_access_control_recursive, "p", kChecksAgent, kLakeApi},
    {{"Path Update", kWritesPart, "s3:PutObject"}, kBlob, "PATCH", "", "", "?action=setProperties", update_path, "w", kChangesDirectory, kLakeApi},
    {{"Path Update", kWritesPart, "s3:PutObject"}, kBlob, "PATCH", "", "", "?action", update_path, "wa", kNone, kLakeApi},
    {{"Path Delete", kDeletes, "s3:DeleteObject"}, kBlob, "DELETE", "", "", "?recursive", delete_path, "d", kNone, kLakeApi},
    {{"Path Lease", kChangesObject, "s3:PutObject"}, kBlob, "POST", "", "", "x-ms-lease-action", lease_blob, "wd", kChangesDirectory, kLakeApi},
    // Account operations.
    {{"Get Account Information", kGetsSetting, "s3:ListBucket"}, kService, "GET", "account", "properties", "", get_account_information, "rwdlacup", kAnyLevel},
    {{"Get Account Information", kDescribes, "s3:ListBucket"}, kService, "HEAD", "account", "properties", "", get_account_information, "rwdlacup", kAnyLevel},
    {{"List Containers", kLists, "s3:ListAllMyBuckets"}, kService, "GET", "", "list", "", list_containers, "l"},
    {{"Get Blob Service Properties", kGetsSetting, "s3:ListAllMyBuckets"}, kService, "GET", "service", "properties", "", get_service_properties, "r"},
    {{"Set Blob Service Properties", kSetsSetting, "s3:CreateBucket"}, kService, "PUT", "service", "properties", "", set_service_properties, "w"},
    {{"Get Blob Service Stats", kGetsSetting, "s3:ListAllMyBuckets"}, kService, "GET", "service", "stats", "", get_service_stats, "r"},
    {{"Get User Delegation Key", kGetsSetting, "s3:ListAllMyBuckets"}, kService, "POST", "service", "userdelegationkey", "", get_user_delegation_key, ""},
    {{"Find Blobs by Tags", kLists, "s3:ListAllMyBuckets"}, kService, "GET", "", "blobs", "", find_blobs_by_tags, "f"},
    // Container operations.
    {{"Create Container", kAddsBucket, "s3:CreateBucket"}, kContainer, "PUT", "container", "", "", create_container, "cw", kCreatesContainer},
    {{"Get Container Properties", kGetsSetting, "s3:ListBucket"}, kContainer, "GET", "container", "", "", get_container_properties, "r"},
    {{"Get Container Properties", kDescribes, "s3:ListBucket"}, kContainer, "HEAD", "container", "", "", get_container_properties, "r"},
    {{"Get Container Metadata", kGetsSetting, "s3:ListBucket"}, kContainer, "GET", "container", "metadata", "", get_container_properties, "r"},
    {{"Get Container Metadata", kDescribes, "s3:ListBucket"}, kContainer, "HEAD", "container", "metadata", "", get_container_properties, "r"},
    {{"Set Container Metadata", kSetsSetting, "s3:PutBucketTagging"}, kContainer, "PUT", "container", "metadata", "", set_container_metadata, "w"},
    {{"Get Container ACL", kGetsSetting, "s3:GetBucketPolicy"}, kContainer, "GET", "container", "acl", "", get_container_acl, ""},
    {{"Get Container ACL", kDescribes, "s3:GetBucketPolicy"}, kContainer, "HEAD", "container", "acl", "", get_container_acl, ""},
    {{"Set Container ACL", kSetsSetting, "s3:PutBucketPolicy"}, kContainer, "PUT", "container", "acl", "", set_container_acl, ""},
    {{"Lease Container", kSetsSetting, "s3:PutBucketTagging"}, kContainer, "PUT", "container", "lease", "", lease_container, "wd"},
    {{"Delete Container", kRemovesBucket, "s3:DeleteBucket"}, kContainer, "DELETE", "container", "", "", delete_container, "d"},
    {{"Restore Container", kAddsBucket, "s3:CreateBucket"}, kContainer, "PUT", "container", "undelete", "", nullptr, "w"},
    {{"Rename Container", kAddsBucket, "s3:CreateBucket"}, kContainer, "PUT", "container", "rename", "", nullptr, "w"},
    {{"Create Session", kGetsSetting, "s3:ListBucket"}, kContainer, "POST", "container", "session", "", nullptr, "r"},
    {{"List Blobs", kListsObjects, "s3:ListBucket"}, kContainer, "GET", "container", "list", "", list_blobs, "l", kAuthorizesItself},
    {{"Find Blobs by Tags", kLists, "s3:ListBucket"}, kContainer, "GET", "container", "blobs", "", find_blobs_by_tags, "f"},
    // Blob operations.
    {{"Get Blob", kReadsObject, "s3:GetObject"}, kBlob, "GET", "", "", "", get_blob, "r", kOfVersion},
    {{"Get Blob Properties", kDescribes, "s3:GetObject"}, kBlob, "HEAD", "", "", "", get_blob_properties, "r", kOfVersion},
    {{"Get Blob Metadata", kDescribes, "s3:GetObject"}, kBlob, "GET", "", "metadata", "", get_blob_metadata, "r", kOfVersion},
    {{"Get Blob Metadata", kDescribes, "s3:GetObject"}, kBlob, "HEAD", "", "metadata", "", get_blob_metadata, "r", kOfVersion},
    {{"Put Blob From URL", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "", "x-ms-copy-source+x-ms-blob-type", put_blob_from_url, "wc"},
    {{"Copy Blob", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "", "x-ms-copy-source", copy_blob, "wc"},
    {{"Put Blob", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "", "", put_blob, "wc"},
    {{"Abort Copy Blob", kChangesObject, "s3:PutObject"}, kBlob, "PUT", "", "copy", "", abort_copy, "w"},
    {{"Set Blob Properties", kChangesObject, "s3:PutObject"}, kBlob, "PUT", "", "properties", "", set_blob_properties, "w", kIgnoresNoneMatchAny | kChangesDirectory},
    {{"Set Blob Metadata", kChangesObject, "s3:PutObject"}, kBlob, "PUT", "", "metadata", "", set_blob_metadata, "w", kChangesDirectory},
    {{"Get Blob Tags", kDescribes, "s3:GetObjectTagging"}, kBlob, "GET", "", "tags", "", get_blob_tags, "t", kOfVersion},
    {{"Set Blob Tags", kChangesObject, "s3:PutObjectTagging"}, kBlob, "PUT", "", "tags", "", set_blob_tags, "t", kAuthorizesItself},
    {{"Set Blob Tier", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "tier", "", set_blob_tier, "w", kOfVersion},
    {{"Lease Blob", kChangesObject, "s3:PutObject"}, kBlob, "PUT", "", "lease", "", lease_blob, "wd", kChangesDirectory},
    {{"Snapshot Blob", kChangesObject.not_idempotent(), "s3:PutObject"}, kBlob, "PUT", "", "snapshot", "", snapshot_blob, "wc"},
    {{"Delete Blob", kDeletes, "s3:DeleteObjectVersion"}, kBlob, "DELETE", "", "", "?versionid", delete_blob, "x", kOfVersion | kIgnoresNoneMatchAny},
    {{"Delete Blob", kDeletes, "s3:DeleteObject"}, kBlob, "DELETE", "", "", "", delete_blob, "d", kOfVersion | kIgnoresNoneMatchAny},
    {{"Undelete Blob", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "undelete", "", undelete_blob, "w"},
    {{"Set Immutability Policy", kChangesObject, "s3:PutObjectRetention"}, kBlob, "PUT", "", "immutabilityPolicies", "", set_immutability, "i", kOfVersion},
    {{"Delete Immutability Policy", kChangesObject, "s3:PutObjectRetention"}, kBlob, "DELETE", "", "immutabilityPolicies", "", delete_immutability, "i", kOfVersion},
    {{"Set Blob Legal Hold", kChangesObject, "s3:PutObjectLegalHold"}, kBlob, "PUT", "", "legalhold", "", set_legal_hold, "i", kOfVersion},
    {{"Query Blob Contents", kReadsObject, "s3:GetObject"}, kBlob, "POST", "", "query", "", nullptr, "r"},
    {{"Get Blob Layout", kDescribes, "s3:GetObject"}, kBlob, "GET", "", "layout", "", nullptr, "r"},
    {{"Set Blob Expiry", kChangesObject, "s3:PutObject"}, kBlob, "PUT", "", "expiry", "", set_blob_expiry, "w"},
    {{"Put Block From URL", kWritesPart, "s3:PutObject"}, kBlob, "PUT", "", "block", "x-ms-copy-source", put_block_from_url, "wc"},
    {{"Put Block", kWritesPart, "s3:PutObject"}, kBlob, "PUT", "", "block", "", put_block, "wc"},
    {{"Put Block List", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "blocklist", "", put_block_list, "wc"},
    {{"Get Block List", kDescribes, "s3:GetObject"}, kBlob, "GET", "", "blocklist", "", get_block_list, "r", kOfVersion},
    {{"Append Block From URL", kWritesObject.not_idempotent(), "s3:PutObject"}, kBlob, "PUT", "", "appendblock", "x-ms-copy-source", append_block_from_url, "wa"},
    {{"Append Block", kWritesObject.not_idempotent(), "s3:PutObject"}, kBlob, "PUT", "", "appendblock", "", append_block, "wa"},
    {{"Seal Append Blob", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "seal", "", seal_append_blob, "w"},
    {{"Put Page From URL", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "page", "x-ms-copy-source", put_page_from_url, "w"},
    {{"Put Page", kWritesObject, "s3:PutObject"}, kBlob, "PUT", "", "page", "", put_page, "w"},
    {{"Get Page Ranges", kDescribes, "s3:GetObject"}, kBlob, "GET", "", "pagelist", "", get_page_ranges, "r", kOfVersion},
    {{"Incremental Copy Blob", kChangesObject.not_idempotent(), "s3:PutObject"}, kBlob, "PUT", "", "incrementalcopy", "", nullptr, "w"},
};

constexpr std::string_view kNewBlobs = "|Put Blob|Put Blob From URL|Copy Blob|Put Block List|";
constexpr std::string_view kWithSource = "|Put Blob From URL|Copy Blob|Put Block From URL|Append Block From URL|Put Page From URL|Path Create|";
constexpr std::string_view kByDates = "|Delete Container|Set Container Metadata|Set Container ACL|Lease Container|Filesystem Delete|Filesystem Set Properties|";

constexpr api::GuardedHeader kGuarded[] = {
    {"x-ms-deny-encryption-scope-override"},
    {"x-ms-encryption-context", "|Path Create|"},
    {"x-ms-immutable-storage-with-versioning-enabled"},
    {"x-ms-acl", "|Path Create|Path Update|"},
    {"x-ms-owner", "|Path Create|Path Update|"},
    {"x-ms-group", "|Path Create|Path Update|"},
    {"x-ms-expiry-time", "|Path Create|Set Blob Expiry|"},
    {"x-ms-blob-if-", "|Get Blob Tags|Set Blob Tags|"},
    {"x-ms-access-tier-if-", "|Delete Blob|"},
    {"x-ms-tags", kNewBlobs},
    {"x-ms-immutability-policy-", "|Put Blob|Put Blob From URL|Copy Blob|Put Block List|Set Immutability Policy|"},
    {"x-ms-legal-hold", "|Put Blob|Put Blob From URL|Copy Blob|Put Block List|Set Blob Legal Hold|"},
    {"x-ms-source-if-", kWithSource},
    {"x-ms-source-lease-id", kWithSource},
    {"x-ms-lease-action", "|Lease Blob|Lease Container|Path Lease|Path Update|"},
    {"x-ms-proposed-lease-id", "|Lease Blob|Lease Container|Path Lease|Path Update|Path Create|"},
    {"x-ms-if-sequence-number-", "|Put Page|Put Page From URL|"},
    {"x-ms-blob-condition-", "|Append Block|Append Block From URL|Seal Append Blob|"},
};
// A rename is a Path Create too, but does not apply these.
constexpr api::GuardedHeader kOfNewPaths[] = {{"x-ms-acl"}, {"x-ms-owner"}, {"x-ms-group"}, {"x-ms-proposed-lease-id"},
    {"x-ms-expiry-time"}, {"x-ms-encryption-context"}};
// Blob preconditions, for writes that have no blob to evaluate them on.
constexpr api::GuardedHeader kOfBlobs[] = {{"if-match"}, {"if-unmodified-since", kByDates}, {"x-ms-if-tags"},
    {"if-none-match", "|Create Container|Filesystem Create|"}, {"if-modified-since", kByDates}};
// clang-format on

// These operations cannot encrypt their data with a customer-provided key.
bool drops_customer_key(const OperationInfo& row) {
  return row.kind == gateway::OperationKind::kPart || row.comp == "appendblock" ||
         row.comp == "page" || (row.comp == "blocklist" && !row.reads());
}

std::string_view first_dropped(const OperationInfo& row, const http::Headers& headers) {
  for (const std::string_view name : {"x-ms-encryption-scope", "x-ms-default-encryption-scope"}) {
    const std::string_view scope = headers.get(name);
    if (!scope.empty() && scope != "$account-encryption-key") return name;
  }
  constexpr std::string_view kKey = "x-ms-encryption-key";
  if (drops_customer_key(row) && headers.find(kKey) != nullptr) return kKey;
  const std::string_view name = api::ignored_header(kGuarded, headers, row.name);
  if (name.empty() && row.handler == rename_path) {
    return api::ignored_header(kOfNewPaths, headers, row.name);
  }
  if (!name.empty() || (row.level == kBlob && row.comp != "undelete")) return name;
  if (row.handler == set_access_control) return {};  // the root directory has an entity tag
  return api::ignored_header(kOfBlobs, headers, row.name);
}

}  // namespace

std::span<const OperationInfo> operations() noexcept {
  return kOperations;
}

Status check_nothing_dropped(const OperationInfo& row, const http::Headers& headers) {
  if (row.reads()) return {};  // an ignored header cannot make a read change or expose anything
  const std::string_view name = first_dropped(row, headers);
  if (name.empty()) return {};
  return not_supported(std::string(row.name) + " with the header " + std::string(name));
}

}  // namespace strata::azure
