// The rows of the S3 operation table.
#include "objstore/api/s3/operation_table.h"

#include <algorithm>
#include <iterator>

#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/request/selectors.h"

namespace strata::s3 {

namespace {

using namespace gateway::presets;
using enum Level;
using enum Trait;

// clang-format off
constexpr OperationInfo kOperations[] = {
    // The service.
    {{"ListDirectoryBuckets", kLists, "s3express:ListAllMyDirectoryBuckets"}, {"GET", kService, "max-directory-buckets"}, nullptr},
    {{"ListBuckets", kLists, "s3:ListAllMyBuckets"}, {"GET", kService}, list_buckets, kAuthorizesItself},
    // Buckets: listings and other basic subresources.
    {{"ListenBucketNotification", kGetsSetting, "s3:ListenBucketNotification"}, {"GET", kBucket, "", "events"}, listen_bucket_notification},
    {{"GetBucketLocation", kGetsSetting, "s3:GetBucketLocation"}, {"GET", kBucket, "location"}, get_bucket_location},
    {{"GetBucketVersioning", kGetsSetting, "s3:GetBucketVersioning"}, {"GET", kBucket, "versioning"}, get_bucket_versioning},
    {{"ListMultipartUploads", kLists.with(kShortPage), "s3:ListBucketMultipartUploads"}, {"GET", kBucket, "uploads"}, list_multipart_uploads, kPaged},
    {{"ListObjectsV2", kListsObjects, "s3:ListBucket"}, {"GET", kBucket, "list-type", "", "", "2"}, list_objects_v2, kPaged},
    {{"DeleteObjects", kDeletes.with(kKeyErrors), "s3:DeleteObject"}, {"POST", kBucket, "delete"}, delete_objects, kAuthorizesItself},
    // Buckets: reading common configurations.
    {{"GetBucketPolicy", kGetsSetting, "s3:GetBucketPolicy"}, {"GET", kBucket, "policy"}, get_bucket_policy},
    {{"GetBucketTagging", kGetsSetting, "s3:GetBucketTagging"}, {"GET", kBucket, "tagging"}, get_bucket_tagging},
    {{"GetBucketLifecycleConfiguration", kGetsSetting, "s3:GetLifecycleConfiguration"}, {"GET", kBucket, "lifecycle"},
     get_bucket_lifecycle, kNone, "NoSuchLifecycleConfiguration"},
    {{"GetBucketCors", kGetsSetting, "s3:GetBucketCORS"}, {"GET", kBucket, "cors"}, get_bucket_cors, kNone, "NoSuchCORSConfiguration"},
    {{"GetBucketWebsite", kGetsSetting, "s3:GetBucketWebsite"}, {"GET", kBucket, "website"}, get_bucket_website, kNone, "NoSuchWebsiteConfiguration"},
    {{"GetBucketEncryption", kGetsSetting, "s3:GetEncryptionConfiguration"}, {"GET", kBucket, "encryption"},
     get_bucket_encryption, kNone, "ServerSideEncryptionConfigurationNotFoundError"},
    {{"GetBucketReplication", kGetsSetting, "s3:GetReplicationConfiguration"}, {"GET", kBucket, "replication"},
     get_bucket_replication, kNone, "ReplicationConfigurationNotFoundError"},
    {{"GetBucketOwnershipControls", kGetsSetting, "s3:GetBucketOwnershipControls"}, {"GET", kBucket, "ownershipControls"}, get_bucket_ownership_controls},
    {{"GetPublicAccessBlock", kGetsSetting, "s3:GetBucketPublicAccessBlock"}, {"GET", kBucket, "publicAccessBlock"}, get_public_access_block},
    {{"GetObjectLockConfiguration", kGetsSetting, "s3:GetBucketObjectLockConfiguration"}, {"GET", kBucket, "object-lock"}, get_object_lock_configuration},
    // Buckets: other subresources. Rows without a function are not implemented.
    {{"GetBucketAbac", kGetsSetting, "s3:GetBucketAbac"}, {"GET", kBucket, "abac"}, get_bucket_abac},
    {{"PutBucketAbac", kSetsSetting, "s3:PutBucketAbac"}, {"PUT", kBucket, "abac"}, put_bucket_abac},
    {{"GetBucketAccelerateConfiguration", kGetsSetting, "s3:GetAccelerateConfiguration"}, {"GET", kBucket, "accelerate"}, get_inert},
    {{"PutBucketAccelerateConfiguration", kSetsSetting, "s3:PutAccelerateConfiguration"}, {"PUT", kBucket, "accelerate"}, put_inert},
    {{"GetBucketDefaultStorageClass", kGetsSetting, "s3:GetBucketDefaultStorageClass"},
     {"GET", kBucket, "default-storage-class"}, get_bucket_default_storage_class},
    {{"PutBucketDefaultStorageClass", kSetsSetting, "s3:PutBucketDefaultStorageClass"},
     {"PUT", kBucket, "default-storage-class"}, put_bucket_default_storage_class},
    {{"GetBucketAcl", kGetsSetting, "s3:GetBucketAcl"}, {"GET", kBucket, "acl"}, get_bucket_acl},
    {{"PutBucketAcl", kSetsSetting, "s3:PutBucketAcl"}, {"PUT", kBucket, "acl"}, put_bucket_acl},
    {{"PutBucketCors", kSetsSetting, "s3:PutBucketCORS"}, {"PUT", kBucket, "cors"}, put_bucket_cors},
    {{"DeleteBucketCors", kRemovesSetting, "s3:PutBucketCORS"}, {"DELETE", kBucket, "cors"}, delete_bucket_cors},
    {{"PutBucketEncryption", kSetsSetting, "s3:PutEncryptionConfiguration"}, {"PUT", kBucket, "encryption"}, put_bucket_encryption},
    {{"DeleteBucketEncryption", kRemovesSetting, "s3:PutEncryptionConfiguration"}, {"DELETE", kBucket, "encryption"}, delete_bucket_encryption},
    {{"PutBucketLifecycleConfiguration", kSetsSetting, "s3:PutLifecycleConfiguration"}, {"PUT", kBucket, "lifecycle"}, put_bucket_lifecycle},
    {{"DeleteBucketLifecycle", kRemovesSetting, "s3:PutLifecycleConfiguration"}, {"DELETE", kBucket, "lifecycle"}, delete_bucket_lifecycle},
    {{"GetBucketLogging", kGetsSetting, "s3:GetBucketLogging"}, {"GET", kBucket, "logging"}, get_bucket_logging},
    {{"PutBucketLogging", kSetsSetting, "s3:PutBucketLogging"}, {"PUT", kBucket, "logging"}, put_bucket_logging},
    {{"GetBucketNotificationConfiguration", kGetsSetting, "s3:GetBucketNotification"}, {"GET", kBucket, "notification"}, get_bucket_notification},
    {{"PutBucketNotificationConfiguration", kSetsSetting, "s3:PutBucketNotification"}, {"PUT", kBucket, "notification"}, put_bucket_notification},
    {{"PutBucketOwnershipControls", kSetsSetting, "s3:PutBucketOwnershipControls"}, {"PUT", kBucket, "ownershipControls"}, put_bucket_ownership_controls},
    {{"DeleteBucketOwnershipControls", kRemovesSetting, "s3:PutBucketOwnershipControls"},
     {"DELETE", kBucket, "ownershipControls"}, delete_bucket_ownership_controls},
    {{"GetBucketPolicyStatus", kGetsSetting, "s3:GetBucketPolicyStatus"}, {"GET", kBucket, "policyStatus"}, get_bucket_policy_status},
    {{"PutBucketPolicy", kSetsSetting, "s3:PutBucketPolicy"}, {"PUT", kBucket, "policy"}, put_bucket_policy},
    {{"DeleteBucketPolicy", kRemovesSetting, "s3:DeleteBucketPolicy"}, {"DELETE", kBucket, "policy"}, delete_bucket_policy},
    {{"PutPublicAccessBlock", kSetsSetting, "s3:PutBucketPublicAccessBlock"}, {"PUT", kBucket, "publicAccessBlock"}, put_public_access_block},
    {{"DeletePublicAccessBlock", kRemovesSetting, "s3:PutBucketPublicAccessBlock"}, {"DELETE", kBucket, "publicAccessBlock"}, delete_public_access_block},
    {{"PutBucketReplication", kSetsSetting, "s3:PutReplicationConfiguration"}, {"PUT", kBucket, "replication"}, put_bucket_replication},
    {{"DeleteBucketReplication", kRemovesSetting, "s3:PutReplicationConfiguration"}, {"DELETE", kBucket, "replication"}, delete_bucket_replication},
    {{"GetBucketRequestPayment", kGetsSetting, "s3:GetBucketRequestPayment"}, {"GET", kBucket, "requestPayment"}, get_bucket_request_payment},
    {{"PutBucketRequestPayment", kSetsSetting, "s3:PutBucketRequestPayment"}, {"PUT", kBucket, "requestPayment"}, put_bucket_request_payment},
    {{"PutBucketTagging", kSetsSetting, "s3:PutBucketTagging"}, {"PUT", kBucket, "tagging"}, put_bucket_tagging},
    {{"DeleteBucketTagging", kRemovesSetting, "s3:PutBucketTagging"}, {"DELETE", kBucket, "tagging"}, delete_bucket_tagging},
    {{"PutBucketVersioning", kSetsSetting, "s3:PutBucketVersioning"}, {"PUT", kBucket, "versioning"}, put_bucket_versioning},
    {{"PutBucketWebsite", kSetsSetting, "s3:PutBucketWebsite"}, {"PUT", kBucket, "website"}, put_bucket_website},
    {{"DeleteBucketWebsite", kRemovesSetting, "s3:DeleteBucketWebsite"}, {"DELETE", kBucket, "website"}, delete_bucket_website},
    {{"PutObjectLockConfiguration", kSetsSetting, "s3:PutBucketObjectLockConfiguration"}, {"PUT", kBucket, "object-lock"}, put_object_lock_configuration},
    {{"ListObjectVersions", kListsObjects, "s3:ListBucketVersions"}, {"GET", kBucket, "versions"}, list_object_versions, kPaged},
    {{"CreateSession", kGetsSetting, "s3:CreateSession"}, {"GET", kBucket, "session"}, nullptr},
    {{"CreateBucketMetadataConfiguration", kSetsSetting, "s3:CreateBucketMetadataConfiguration"}, {"POST", kBucket, "metadataConfiguration"}, nullptr},
    {{"GetBucketMetadataConfiguration", kGetsSetting, "s3:GetBucketMetadataConfiguration"}, {"GET", kBucket, "metadataConfiguration"}, nullptr},
    {{"DeleteBucketMetadataConfiguration", kRemovesSetting, "s3:DeleteBucketMetadataConfiguration"}, {"DELETE", kBucket, "metadataConfiguration"}, nullptr},
    {{"CreateBucketMetadataTableConfiguration", kSetsSetting, "s3:CreateBucketMetadataTableConfiguration"}, {"POST", kBucket, "metadataTable"}, nullptr},
    {{"GetBucketMetadataTableConfiguration", kGetsSetting, "s3:GetBucketMetadataTableConfiguration"}, {"GET", kBucket, "metadataTable"}, nullptr},
    {{"DeleteBucketMetadataTableConfiguration", kRemovesSetting, "s3:DeleteBucketMetadataTableConfiguration"}, {"DELETE", kBucket, "metadataTable"}, nullptr},
    {{"UpdateBucketMetadataAnnotationTableConfiguration", kSetsSetting, "s3:UpdateBucketMetadataAnnotationTableConfiguration"},
     {"PUT", kBucket, "metadataAnnotationTable"}, nullptr},
    {{"UpdateBucketMetadataInventoryTableConfiguration", kSetsSetting, "s3:UpdateBucketMetadataInventoryTableConfiguration"},
     {"PUT", kBucket, "metadataInventoryTable"}, nullptr},
    {{"UpdateBucketMetadataJournalTableConfiguration", kSetsSetting, "s3:UpdateBucketMetadataJournalTableConfiguration"},
     {"PUT", kBucket, "metadataJournalTable"}, nullptr},
    {{"GetBucketAnalyticsConfiguration", kGetsSetting, "s3:GetAnalyticsConfiguration"}, {"GET", kBucket, "analytics", "id"}, get_inert},
    {{"ListBucketAnalyticsConfigurations", kGetsSetting, "s3:GetAnalyticsConfiguration"}, {"GET", kBucket, "analytics"}, list_inert},
    {{"PutBucketAnalyticsConfiguration", kSetsSetting, "s3:PutAnalyticsConfiguration"}, {"PUT", kBucket, "analytics"}, put_inert},
    {{"DeleteBucketAnalyticsConfiguration", kRemovesSetting, "s3:PutAnalyticsConfiguration"}, {"DELETE", kBucket, "analytics"}, delete_inert},
    {{"GetBucketIntelligentTieringConfiguration", kGetsSetting, "s3:GetIntelligentTieringConfiguration"},
     {"GET", kBucket, "intelligent-tiering", "id"}, get_inert},
    {{"ListBucketIntelligentTieringConfigurations", kGetsSetting, "s3:GetIntelligentTieringConfiguration"},
     {"GET", kBucket, "intelligent-tiering"}, list_inert},
    {{"PutBucketIntelligentTieringConfiguration", kSetsSetting, "s3:PutIntelligentTieringConfiguration"}, {"PUT", kBucket, "intelligent-tiering"}, put_inert},
    {{"DeleteBucketIntelligentTieringConfiguration", kRemovesSetting, "s3:PutIntelligentTieringConfiguration"},
     {"DELETE", kBucket, "intelligent-tiering"}, delete_inert},
    {{"GetBucketInventoryConfiguration", kGetsSetting, "s3:GetInventoryConfiguration"}, {"GET", kBucket, "inventory", "id"}, get_inert},
    {{"ListBucketInventoryConfigurations", kGetsSetting, "s3:GetInventoryConfiguration"}, {"GET", kBucket, "inventory"}, list_inert},
    {{"PutBucketInventoryConfiguration", kSetsSetting, "s3:PutInventoryConfiguration"}, {"PUT", kBucket, "inventory"}, put_inert},
    {{"DeleteBucketInventoryConfiguration", kRemovesSetting, "s3:PutInventoryConfiguration"}, {"DELETE", kBucket, "inventory"}, delete_inert},
    {{"GetBucketMetricsConfiguration", kGetsSetting, "s3:GetMetricsConfiguration"}, {"GET", kBucket, "metrics", "id"}, get_inert},
    {{"ListBucketMetricsConfigurations", kGetsSetting, "s3:GetMetricsConfiguration"}, {"GET", kBucket, "metrics"}, list_inert},
    {{"PutBucketMetricsConfiguration", kSetsSetting, "s3:PutMetricsConfiguration"}, {"PUT", kBucket, "metrics"}, put_inert},
    {{"DeleteBucketMetricsConfiguration", kRemovesSetting, "s3:PutMetricsConfiguration"}, {"DELETE", kBucket, "metrics"}, delete_inert},
    {{"WriteGetObjectResponse", kSetsSetting.priced(PriceClass::kWrite), "s3-object-lambda:WriteGetObjectResponse"},
     {"POST", kBucket, "", "", "x-amz-request-route"}, nullptr},
    // Buckets: requests without a subresource.
    {{"ListObjects", kListsObjects, "s3:ListBucket"}, {"GET", kBucket}, list_objects, kPaged},
    {{"HeadBucket", kDescribes, "s3:ListBucket"}, {"HEAD", kBucket}, head_bucket},
    {{"CreateBucket", kAddsBucket, "s3:CreateBucket"}, {"PUT", kBucket}, create_bucket, kCreatesBucket | kAuthorizesItself},
    {{"DeleteBucket", kRemovesBucket, "s3:DeleteBucket"}, {"DELETE", kBucket}, delete_bucket},
    {{"PostObject", kWritesObject, "s3:PutObject"}, {"POST", kBucket}, post_object, kForm | kConditional},
    // Objects: multipart uploads. As on MinIO, the start and the parts check conditions too.
    {{"CreateMultipartUpload", kWritesObject.not_idempotent(), "s3:PutObject"}, {"POST", kObject, "uploads"}, create_multipart_upload, kConditional},
    {{"UploadPartCopy", kWritesPart.with(kErrorIn200), "s3:PutObject"}, {"PUT", kObject, "uploadId", "partNumber", "x-amz-copy-source"}, upload_part_copy, kConditional},
    {{"UploadPart", kWritesPart, "s3:PutObject"}, {"PUT", kObject, "uploadId", "partNumber"}, upload_part, kStream | kPart | kConditional},
    {{"GetPart", kReadsObject, "s3:GetObject"}, {"GET", kObject, "part"}, nullptr},
    {{"ListParts", kLists.with(kShortPage), "s3:ListMultipartUploadParts"}, {"GET", kObject, "uploadId"}, list_parts, kPaged},
    {{"CompleteMultipartUpload", kWritesObject.with(kErrorIn200), "s3:PutObject"}, {"POST", kObject, "uploadId"}, complete_multipart_upload, kConditional},
    {{"AbortMultipartUpload", kDeletes, "s3:AbortMultipartUpload"}, {"DELETE", kObject, "uploadId"}, abort_multipart_upload},
    // Objects: other subresources. Rows without a function are not implemented.
    {{"GetObjectAcl", kDescribes, "s3:GetObjectAcl"}, {"GET", kObject, "acl"}, get_object_acl},
    {{"PutObjectAcl", kChangesObject, "s3:PutObjectAcl"}, {"PUT", kObject, "acl"}, put_object_acl},
    {{"GetObjectAttributes", kDescribes, "s3:GetObjectAttributes"}, {"GET", kObject, "attributes"}, get_object_attributes, kReadsToo},
    {{"GetObjectLegalHold", kDescribes, "s3:GetObjectLegalHold"}, {"GET", kObject, "legal-hold"}, get_object_legal_hold},
    {{"PutObjectLegalHold", kChangesObject, "s3:PutObjectLegalHold"}, {"PUT", kObject, "legal-hold"}, put_object_legal_hold, kAuthorizesItself},
    {{"GetObjectRetention", kDescribes, "s3:GetObjectRetention"}, {"GET", kObject, "retention"}, get_object_retention},
    {{"PutObjectRetention", kChangesObject, "s3:PutObjectRetention"}, {"PUT", kObject, "retention"}, put_object_retention, kAuthorizesItself},
    {{"GetObjectTagging", kDescribes, "s3:GetObjectTagging"}, {"GET", kObject, "tagging"}, get_object_tagging},
    {{"PutObjectTagging", kChangesObject, "s3:PutObjectTagging"}, {"PUT", kObject, "tagging"}, put_object_tagging, kAuthorizesItself},
    {{"DeleteObjectTagging", kDeletes, "s3:DeleteObjectTagging"}, {"DELETE", kObject, "tagging"}, delete_object_tagging},
    {{"PutObjectAnnotation", kChangesObject, "s3:PutObjectAnnotation"}, {"PUT", kObject, "annotation"}, nullptr},
    {{"GetObjectAnnotation", kDescribes, "s3:GetObjectAnnotation"}, {"GET", kObject, "annotation", "annotationName"}, nullptr},
    {{"ListObjectAnnotations", kLists, "s3:ListObjectAnnotations"}, {"GET", kObject, "annotation"}, nullptr},
    {{"DeleteObjectAnnotation", kDeletes, "s3:DeleteObjectAnnotation"}, {"DELETE", kObject, "annotation"}, nullptr},
    {{"GetObjectTorrent", kDescribes, "s3:GetObjectTorrent"}, {"GET", kObject, "torrent"}, nullptr},
    {{"RenameObject", kWritesObject, "s3:RenameObject"}, {"PUT", kObject, "renameObject"}, nullptr},
    {{"RestoreObject", kWritesObject.priced(PriceClass::kRestore), "s3:RestoreObject"}, {"POST", kObject, "restore"}, restore_object},
    {{"SelectObjectContent", kReadsObject, "s3:SelectObjectContent"}, {"POST", kObject, "select"}, nullptr},
    {{"UpdateObjectEncryption", kChangesObject, "s3:UpdateObjectEncryption"}, {"PUT", kObject, "encryption"}, nullptr},
    // Objects: requests without a subresource.
    {{"CopyObject", kWritesObject.with(kErrorIn200), "s3:PutObject"}, {"PUT", kObject, "", "", "x-amz-copy-source"}, copy_object, kConditional},
    {{"PutObject", kWritesObject, "s3:PutObject"}, {"PUT", kObject}, put_object, kStream | kConditional},
    {{"GetObject", kReadsObject, "s3:GetObject"}, {"GET", kObject}, get_object},
    {{"HeadObject", kDescribes, "s3:GetObject"}, {"HEAD", kObject}, head_object},
    {{"DeleteObject", kDeletes, "s3:DeleteObject"}, {"DELETE", kObject}, delete_object, kConditional},
};
// clang-format on

// Whether the names that select rows are those of selectors.h, and sorted there.
constexpr bool selectors_agree() {
  for (const OperationInfo& row : kOperations) {
    if (!row.selector.empty() && !is_selector(row.selector)) return false;
  }
  for (const std::string_view name : kSelectors) {
    const auto selects = [name](const OperationInfo& row) { return row.selector == name; };
    if (std::none_of(std::begin(kOperations), std::end(kOperations), selects)) return false;
  }
  return std::is_sorted(kSelectors.begin(), kSelectors.end());
}
static_assert(selectors_agree(), "selectors.h has the names that select operations, sorted");

}  // namespace

std::span<const OperationInfo> operations() noexcept {
  return kOperations;
}

}  // namespace strata::s3
