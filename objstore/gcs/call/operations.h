// Declares the handlers of all supported GCS operations, grouped by source file. GcsProtocol calls
// them after authorizing access to the resource in the request's URL.
#pragma once

#include "objstore/gcs/call/call.h"

namespace strata::gcs {

// object/get_object.cc
[[nodiscard]] AnswerTask get_object(const Call& call);
[[nodiscard]] AnswerTask download_object(const Call& call);

// object/insert_object.cc
[[nodiscard]] AnswerTask insert_object(const Call& call);

// object/resumable.cc
[[nodiscard]] AnswerTask continue_upload(const Call& call);
[[nodiscard]] AnswerTask cancel_upload(const Call& call);

// object/list_objects.cc
[[nodiscard]] AnswerTask list_objects(const Call& call);

// object/change_object.cc
[[nodiscard]] AnswerTask patch_object(const Call& call);
[[nodiscard]] AnswerTask update_object(const Call& call);
[[nodiscard]] AnswerTask delete_object(const Call& call);

// object/copy_object.cc
[[nodiscard]] AnswerTask copy_object(const Call& call);
[[nodiscard]] AnswerTask rewrite_object(const Call& call);
[[nodiscard]] AnswerTask move_object(const Call& call);

// object/restore_object.cc
[[nodiscard]] AnswerTask restore_object(const Call& call);

// object/compose_object.cc
[[nodiscard]] AnswerTask compose_object(const Call& call);

// bucket/buckets.cc
[[nodiscard]] AnswerTask list_buckets(const Call& call);
[[nodiscard]] AnswerTask insert_bucket(const Call& call);
[[nodiscard]] AnswerTask get_bucket(const Call& call);
[[nodiscard]] AnswerTask patch_bucket(const Call& call);
[[nodiscard]] AnswerTask update_bucket(const Call& call);
[[nodiscard]] AnswerTask delete_bucket(const Call& call);
[[nodiscard]] AnswerTask get_storage_layout(const Call& call);
[[nodiscard]] AnswerTask lock_retention(const Call& call);

// bucket/iam_policy.cc
[[nodiscard]] AnswerTask get_iam_policy(const Call& call);
[[nodiscard]] AnswerTask set_iam_policy(const Call& call);
[[nodiscard]] AnswerTask test_iam_permissions(const Call& call);

// xml/xml_objects.cc
[[nodiscard]] AnswerTask xml_get_object(const Call& call);
[[nodiscard]] AnswerTask xml_put_object(const Call& call);
[[nodiscard]] AnswerTask xml_post_object(const Call& call);
[[nodiscard]] AnswerTask xml_delete_object(const Call& call);

// xml/xml_form.cc
[[nodiscard]] AnswerTask xml_post_form(const Call& call);

// xml/xml_multipart.cc
[[nodiscard]] AnswerTask xml_begin_parts(const Call& call);
[[nodiscard]] AnswerTask xml_put_part(const Call& call);
[[nodiscard]] AnswerTask xml_complete_parts(const Call& call);
[[nodiscard]] AnswerTask xml_abort_parts(const Call& call);

// xml/xml_buckets.cc
[[nodiscard]] AnswerTask xml_list_buckets(const Call& call);
[[nodiscard]] AnswerTask xml_list_objects(const Call& call);
[[nodiscard]] AnswerTask xml_head_bucket(const Call& call);
[[nodiscard]] AnswerTask xml_put_bucket(const Call& call);
[[nodiscard]] AnswerTask xml_delete_bucket(const Call& call);

// bucket/folders.cc
[[nodiscard]] AnswerTask list_managed_folders(const Call& call);
[[nodiscard]] AnswerTask insert_managed_folder(const Call& call);
[[nodiscard]] AnswerTask get_managed_folder(const Call& call);
[[nodiscard]] AnswerTask delete_managed_folder(const Call& call);

// bucket/notification_configs.cc
[[nodiscard]] AnswerTask list_notifications(const Call& call);
[[nodiscard]] AnswerTask insert_notification(const Call& call);
[[nodiscard]] AnswerTask get_notification(const Call& call);
[[nodiscard]] AnswerTask delete_notification(const Call& call);

// objstore/gcs/bucket/absent.cc
[[nodiscard]] AnswerTask list_no_folders(const Call& call);

// bucket/access_controls.cc and object/object_access.cc
[[nodiscard]] AnswerTask bucket_access_controls(const Call& call);
[[nodiscard]] AnswerTask default_object_access_controls(const Call& call);
[[nodiscard]] AnswerTask object_access_controls(const Call& call);

// bucket/hmac_keys.cc
[[nodiscard]] AnswerTask create_hmac_key(const Call& call);
[[nodiscard]] AnswerTask list_hmac_keys(const Call& call);
[[nodiscard]] AnswerTask get_hmac_key(const Call& call);
[[nodiscard]] AnswerTask update_hmac_key(const Call& call);
[[nodiscard]] AnswerTask delete_hmac_key(const Call& call);
[[nodiscard]] AnswerTask get_service_account(const Call& call);

}  // namespace strata::gcs
