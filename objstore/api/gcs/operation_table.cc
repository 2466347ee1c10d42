// The rows of the GCS operation table.
#include "objstore/api/gcs/operation_table.h"

#include "objstore/api/gcs/call/operations.h"

namespace strata::gcs {

namespace {

using namespace gateway::presets;
using enum Surface;
using enum Trait;

// The first row that fits counts. docs/reference/supported-operations.md is made from this table.
// clang-format off
constexpr OperationInfo kOperations[] = {
    // Buckets.
    {{"storage.buckets.list", kLists, "s3:ListAllMyBuckets"}, kJson, "GET", "b", "", list_buckets},
    {{"storage.buckets.insert", kAddsBucket, "s3:CreateBucket"}, kJson, "POST", "b", "", insert_bucket, kAuthorizesItself},
    {{"storage.buckets.get", kGetsSetting, "s3:ListBucket"}, kJson, "GET", "b/*", "", get_bucket},
    {{"storage.buckets.patch", kSetsSetting, "s3:PutBucketTagging"}, kJson, "PATCH", "b/*", "", patch_bucket},
    {{"storage.buckets.update", kSetsSetting, "s3:PutBucketTagging"}, kJson, "PUT", "b/*", "", update_bucket},
    {{"storage.buckets.delete", kRemovesBucket, "s3:DeleteBucket"}, kJson, "DELETE", "b/*", "", delete_bucket},
    {{"storage.buckets.getStorageLayout", kGetsSetting, "s3:ListBucket"}, kJson, "GET", "b/*/storageLayout", "", get_storage_layout},
    {{"storage.buckets.getIamPolicy", kGetsSetting, "s3:GetBucketPolicy"}, kJson, "GET", "b/*/iam", "", get_iam_policy},
    {{"storage.buckets.setIamPolicy", kSetsSetting, "s3:PutBucketPolicy"}, kJson, "PUT", "b/*/iam", "", set_iam_policy},
    {{"storage.buckets.testIamPermissions", kGetsSetting, "s3:ListBucket"}, kJson, "GET", "b/*/iam/testPermissions", "",
     test_iam_permissions, kAuthorizesItself},
    {{"storage.buckets.lockRetentionPolicy", kSetsSetting, "s3:PutBucketObjectLockConfiguration"}, kJson, "POST",
     "b/*/lockRetentionPolicy", "", lock_retention},
    {{"storage.buckets.restore", kAddsBucket, "s3:CreateBucket"}, kJson, "POST", "b/*/restore", "", nullptr},
    {{"storage.buckets.relocate", kAddsBucket, "s3:CreateBucket"}, kJson, "POST", "b/*/relocate", "", nullptr},
    // Objects.
    {{"storage.objects.list", kListsObjects, "s3:ListBucket"}, kJson, "GET", "b/*/o", "", list_objects, kAuthorizesItself},
    {{"storage.objects.insert", kContinuesUpload, "s3:PutObject"}, kUpload, "PUT", "b/*/o", "upload_id", continue_upload, kBySession},
    {{"storage.objects.insert", kContinuesUpload, "s3:PutObject"}, kUpload, "POST", "b/*/o", "upload_id", continue_upload, kBySession},
    {{"storage.objects.insert", kDeletes, "s3:PutObject"}, kUpload, "DELETE", "b/*/o", "upload_id", cancel_upload, kBySession},
    {{"storage.objects.insert", kWritesObject, "s3:PutObject"}, kUpload, "POST", "b/*/o", "", insert_object, kAuthorizesItself},
    {{"storage.objects.get", kReadsObject, "s3:GetObject"}, kJson, "GET", "b/*/o/*", "alt=media", download_object},
    {{"storage.objects.get", kDescribes.priced(PriceClass::kRead), "s3:GetObject"}, kJson, "GET", "b/*/o/*", "", get_object},
    {{"storage.objects.get", kReadsObject, "s3:GetObject"}, kDownload, "GET", "b/*/o/*", "", download_object},
    {{"storage.objects.patch", kChangesObject, "s3:PutObject"}, kJson, "PATCH", "b/*/o/*", "", patch_object, kAuthorizesItself},
    {{"storage.objects.update", kChangesObject, "s3:PutObject"}, kJson, "PUT", "b/*/o/*", "", update_object, kAuthorizesItself},
    {{"storage.objects.delete", kDeletes, "s3:DeleteObject"}, kJson, "DELETE", "b/*/o/*", "", delete_object},
    {{"storage.objects.compose", kWritesObject.not_idempotent(), "s3:PutObject"}, kJson, "POST", "b/*/o/*/compose", "", compose_object, kAuthorizesItself},
    {{"storage.objects.copy", kWritesObject, "s3:GetObject"}, kJson, "POST", "b/*/o/*/copyTo/b/*/o/*", "", copy_object, kAuthorizesItself},
    {{"storage.objects.rewrite", kWritesObject.priced(PriceClass::kChunk), "s3:GetObject"}, kJson, "POST",
     "b/*/o/*/rewriteTo/b/*/o/*", "rewriteToken", rewrite_object, kAuthorizesItself},
    {{"storage.objects.rewrite", kWritesObject, "s3:GetObject"}, kJson, "POST", "b/*/o/*/rewriteTo/b/*/o/*", "", rewrite_object, kAuthorizesItself},
    {{"storage.objects.move", kWritesObject, "s3:DeleteObject"}, kJson, "POST", "b/*/o/*/moveTo/o/*", "", move_object},
    {{"storage.objects.restore", kWritesObject, "s3:PutObject"}, kJson, "POST", "b/*/o/*/restore", "", restore_object},
    {{"storage.objects.bulkRestore", kSetsSetting.priced(PriceClass::kWrite), "s3:PutObject"}, kJson, "POST", "b/*/o/bulkRestore", "", nullptr},
    {{"storage.objects.watchAll", kSetsSetting.priced(PriceClass::kWrite).not_idempotent(), "s3:ListBucket"}, kJson, "POST", "b/*/o/watch", "", nullptr},
    {{"storage.objects.getIamPolicy", kDescribes, "s3:GetObjectAcl"}, kJson, "GET", "b/*/o/*/iam", "", nullptr},
    {{"storage.objects.setIamPolicy", kChangesObject, "s3:PutObjectAcl"}, kJson, "PUT", "b/*/o/*/iam", "", nullptr},
    {{"storage.objects.testIamPermissions", kDescribes, "s3:GetObject"}, kJson, "GET", "b/*/o/*/iam/testPermissions", "", nullptr},
    // Access control lists.
    {{"storage.bucketAccessControls.list", kGetsSetting, "s3:GetBucketAcl"}, kJson, "GET", "b/*/acl", "", bucket_access_controls, kAuthorizesItself},
    {{"storage.bucketAccessControls.insert", kSetsSetting, "s3:PutBucketAcl"}, kJson, "POST", "b/*/acl", "", bucket_access_controls, kAuthorizesItself},
    {{"storage.bucketAccessControls.get", kGetsSetting, "s3:GetBucketAcl"}, kJson, "GET", "b/*/acl/*", "", bucket_access_controls, kAuthorizesItself},
    {{"storage.bucketAccessControls.patch", kSetsSetting, "s3:PutBucketAcl"}, kJson, "PATCH", "b/*/acl/*", "", bucket_access_controls, kAuthorizesItself},
    {{"storage.bucketAccessControls.update", kSetsSetting, "s3:PutBucketAcl"}, kJson, "PUT", "b/*/acl/*", "", bucket_access_controls, kAuthorizesItself},
    {{"storage.bucketAccessControls.delete", kSetsSetting, "s3:PutBucketAcl"}, kJson, "DELETE", "b/*/acl/*", "", bucket_access_controls, kAuthorizesItself},
    {{"storage.defaultObjectAccessControls.list", kGetsSetting, "s3:GetBucketAcl"}, kJson, "GET", "b/*/defaultObjectAcl", "",
     default_object_access_controls, kAuthorizesItself},
    {{"storage.defaultObjectAccessControls.insert", kSetsSetting, "s3:PutBucketAcl"}, kJson, "POST", "b/*/defaultObjectAcl", "",
     default_object_access_controls, kAuthorizesItself},
    {{"storage.defaultObjectAccessControls.get", kGetsSetting, "s3:GetBucketAcl"}, kJson, "GET", "b/*/defaultObjectAcl/*", "",
     default_object_access_controls, kAuthorizesItself},
    {{"storage.defaultObjectAccessControls.patch", kSetsSetting, "s3:PutBucketAcl"}, kJson, "PATCH", "b/*/defaultObjectAcl/*",
     "", default_object_access_controls, kAuthorizesItself},
    {{"storage.defaultObjectAccessControls.update", kSetsSetting, "s3:PutBucketAcl"}, kJson, "PUT", "b/*/defaultObjectAcl/*", "",
     default_object_access_controls, kAuthorizesItself},
    {{"storage.defaultObjectAccessControls.delete", kSetsSetting, "s3:PutBucketAcl"}, kJson, "DELETE", "b/*/defaultObjectAcl/*",
     "", default_object_access_controls, kAuthorizesItself},
    {{"storage.objectAccessControls.list", kDescribes, "s3:GetObjectAcl"}, kJson, "GET", "b/*/o/*/acl", "", object_access_controls},
    {{"storage.objectAccessControls.insert", kChangesObject, "s3:PutObjectAcl"}, kJson, "POST", "b/*/o/*/acl", "", object_access_controls},
    {{"storage.objectAccessControls.get", kDescribes, "s3:GetObjectAcl"}, kJson, "GET", "b/*/o/*/acl/*", "", object_access_controls},
    {{"storage.objectAccessControls.patch", kChangesObject, "s3:PutObjectAcl"}, kJson, "PATCH", "b/*/o/*/acl/*", "", object_access_controls},
    {{"storage.objectAccessControls.update", kChangesObject, "s3:PutObjectAcl"}, kJson, "PUT", "b/*/o/*/acl/*", "", object_access_controls},
    {{"storage.objectAccessControls.delete", kChangesObject, "s3:PutObjectAcl"}, kJson, "DELETE", "b/*/o/*/acl/*", "", object_access_controls},
    // Notifications.
    {{"storage.notifications.list", kGetsSetting, "s3:GetBucketNotification"}, kJson, "GET", "b/*/notificationConfigs", "", list_notifications},
    {{"storage.notifications.insert", kSetsSetting.not_idempotent(), "s3:PutBucketNotification"}, kJson, "POST",
     "b/*/notificationConfigs", "", insert_notification},
    {{"storage.notifications.get", kGetsSetting, "s3:GetBucketNotification"}, kJson, "GET", "b/*/notificationConfigs/*", "", get_notification},
    {{"storage.notifications.delete", kSetsSetting, "s3:PutBucketNotification"}, kJson, "DELETE", "b/*/notificationConfigs/*", "", delete_notification},
    // Resources that are not supported.
    {{"storage.folders.list", kLists, "s3:ListBucket"}, kJson, "GET", "b/*/folders", "", list_no_folders},
    {{"storage.folders.insert", kSetsSetting.priced(PriceClass::kWrite), "s3:PutObject"}, kJson, "POST", "b/*/folders", "", nullptr},
    {{"storage.folders.get", kDescribes, "s3:ListBucket"}, kJson, "GET", "b/*/folders/*", "", nullptr},
    {{"storage.folders.delete", kDeletes, "s3:DeleteObject"}, kJson, "DELETE", "b/*/folders/*", "", nullptr},
    {{"storage.folders.rename", kWritesObject, "s3:PutObject"}, kJson, "POST", "b/*/folders/*/renameTo/folders/*", "", nullptr},
    // Managed folders.
    {{"storage.managedFolders.list", kLists, "s3:ListBucket"}, kJson, "GET", "b/*/managedFolders", "", list_managed_folders},
    {{"storage.managedFolders.insert", kSetsSetting.priced(PriceClass::kWrite), "s3:PutObject"}, kJson, "POST",
     "b/*/managedFolders", "", insert_managed_folder, kAuthorizesItself},
    {{"storage.managedFolders.get", kDescribes, "s3:ListBucket"}, kJson, "GET", "b/*/managedFolders/*", "", get_managed_folder, kAuthorizesItself},
    {{"storage.managedFolders.delete", kDeletes, "s3:DeleteObject"}, kJson, "DELETE", "b/*/managedFolders/*", "", delete_managed_folder, kAuthorizesItself},
    {{"storage.managedFolders.getIamPolicy", kDescribes, "s3:GetBucketPolicy"}, kJson, "GET", "b/*/managedFolders/*/iam", "", nullptr},
    {{"storage.managedFolders.setIamPolicy", kChangesObject, "s3:PutBucketPolicy"}, kJson, "PUT", "b/*/managedFolders/*/iam", "", nullptr},
    // The project.
    {{"storage.projects.hmacKeys.create", kSetsSetting.not_idempotent(), "iam:CreateAccessKey"}, kJson, "POST",
     "projects/*/hmacKeys", "", create_hmac_key, kAuthorizesItself},
    {{"storage.projects.hmacKeys.list", kLists, "iam:ListAccessKeys"}, kJson, "GET", "projects/*/hmacKeys", "", list_hmac_keys, kAuthorizesItself},
    {{"storage.projects.hmacKeys.get", kGetsSetting, "iam:ListAccessKeys"}, kJson, "GET", "projects/*/hmacKeys/*", "", get_hmac_key, kAuthorizesItself},
    {{"storage.projects.hmacKeys.update", kSetsSetting, "iam:UpdateAccessKey"}, kJson, "PUT", "projects/*/hmacKeys/*", "", update_hmac_key, kAuthorizesItself},
    {{"storage.projects.hmacKeys.delete", kRemovesSetting, "iam:DeleteAccessKey"}, kJson, "DELETE", "projects/*/hmacKeys/*", "",
     delete_hmac_key, kAuthorizesItself},
    {{"storage.projects.serviceAccount.get", kGetsSetting, "iam:ListAccessKeys"}, kJson, "GET", "projects/*/serviceAccount", "", get_service_account},
    // The XML API, by the names of its reference.
    {{"GET Service", kLists, "s3:ListAllMyBuckets"}, kXml, "GET", "", "", xml_list_buckets},
    {{"HEAD Bucket", kDescribes, "s3:ListBucket"}, kXml, "HEAD", "*", "", xml_head_bucket},
    {{"List multipart uploads", kLists.with(gateway::kShortPage), "s3:ListBucketMultipartUploads"}, kXml, "GET", "*", "uploads", xml_list_uploads},
    {{"GET Bucket (List Objects)", kListsObjects, "s3:ListBucket"}, kXml, "GET", "*", "", xml_list_objects},
    {{"PUT Bucket", kAddsBucket, "s3:CreateBucket"}, kXml, "PUT", "*", "", xml_put_bucket, kCreatesBucket},
    {{"DELETE Bucket", kRemovesBucket, "s3:DeleteBucket"}, kXml, "DELETE", "*", "", xml_delete_bucket},
    {{"Delete multiple objects", kDeletes.with(gateway::kKeyErrors), "s3:DeleteObject"}, kXml, "POST", "*", "delete", xml_delete_objects, kAuthorizesItself},
    {{"POST Object", kWritesObject, "s3:PutObject"}, kXml, "POST", "*", "", xml_post_form, kForm},
    {{"Initiate a multipart upload", kWritesObject.not_idempotent(), "s3:PutObject"}, kXml, "POST", "*/*", "uploads", xml_begin_parts, kAuthorizesItself},
    {{"Upload a part", kWritesPart, "s3:PutObject"}, kXml, "PUT", "*/*", "uploadId", xml_put_part},
    {{"Complete a multipart upload", kWritesObject, "s3:PutObject"}, kXml, "POST", "*/*", "uploadId", xml_complete_parts},
    {{"List parts", kLists.with(gateway::kShortPage), "s3:ListMultipartUploadParts"}, kXml, "GET", "*/*", "uploadId", xml_list_parts},
    {{"Abort a multipart upload", kDeletes, "s3:AbortMultipartUpload"}, kXml, "DELETE", "*/*", "uploadId", xml_abort_parts},
    {{"POST Object", kContinuesUpload, "s3:PutObject"}, kXml, "PUT", "*/*", "upload_id", continue_upload, kBySession},
    {{"POST Object", kDeletes, "s3:PutObject"}, kXml, "DELETE", "*/*", "upload_id", cancel_upload, kBySession},
    {{"POST Object", kWritesObject, "s3:PutObject"}, kXml, "POST", "*/*", "", xml_post_object, kAuthorizesItself},
    {{"GET Object", kReadsObject, "s3:GetObject"}, kXml, "GET", "*/*", "", xml_get_object},
    {{"PUT Object", kWritesObject, "s3:PutObject"}, kXml, "PUT", "*/*", "", xml_put_object, kAuthorizesItself},
    {{"DELETE Object", kDeletes, "s3:DeleteObject"}, kXml, "DELETE", "*/*", "", delete_object},
    {{"storage.channels.stop", kRemovesSetting, "s3:ListBucket"}, kJson, "POST", "channels/stop", "", nullptr},
};
// clang-format on

}  // namespace

std::span<const OperationInfo> operations() noexcept {
  return kOperations;
}

}  // namespace strata::gcs
