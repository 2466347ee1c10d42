// Declares the handlers of all supported GCS operations, grouped by source file. GcsProtocol calls
// them after authorizing access to the resource in the request's URL.
#pragma once

#include "objstore/api/gcs/call/call.h"

namespace strata::gcs {

// object/get_object.cc
[[nodiscard]] ResponseTask get_object(const Call& call);
[[nodiscard]] ResponseTask download_object(const Call& call);

// object/insert_object.cc
[[nodiscard]] ResponseTask insert_object(const Call& call);

// object/resumable.cc
[[nodiscard]] ResponseTask continue_upload(const Call& call);
[[nodiscard]] ResponseTask cancel_upload(const Call& call);

// object/list_objects.cc
[[nodiscard]] ResponseTask list_objects(const Call& call);

// object/change_object.cc
[[nodiscard]] ResponseTask patch_object(const Call& call);
[[nodiscard]] ResponseTask update_object(const Call& call);
[[nodiscard]] ResponseTask delete_object(const Call& call);

// object/copy_object.cc
[[nodiscard]] ResponseTask copy_object(const Call& call);
[[nodiscard]] ResponseTask rewrite_object(const Call& call);
[[nodiscard]] ResponseTask move_object(const Call& call);

// object/restore_object.cc
[[nodiscard]] ResponseTask restore_object(const Call& call);

// object/compose_object.cc
[[nodiscard]] ResponseTask compose_object(const Call& call);

// bucket/buckets.cc
[[nodiscard]] ResponseTask list_buckets(const Call& call);
[[nodiscard]] ResponseTask insert_bucket(const Call& call);
[[nodiscard]] ResponseTask get_bucket(const Call& call);
[[nodiscard]] ResponseTask patch_bucket(const Call& call);
[[nodiscard]] ResponseTask update_bucket(const Call& call);
[[nodiscard]] ResponseTask delete_bucket(const Call& call);
[[nodiscard]] ResponseTask get_storage_layout(const Call& call);
[[nodiscard]] ResponseTask lock_retention(const Call& call);

// bucket/iam_policy.cc
[[nodiscard]] ResponseTask get_iam_policy(const Call& call);
[[nodiscard]] ResponseTask set_iam_policy(const Call& call);
// bucket/held_permissions.cc
[[nodiscard]] ResponseTask test_iam_permissions(const Call& call);

// xml/xml_objects.cc
[[nodiscard]] ResponseTask xml_get_object(const Call& call);
[[nodiscard]] ResponseTask xml_put_object(const Call& call);
[[nodiscard]] ResponseTask xml_post_object(const Call& call);

// xml/xml_form.cc
[[nodiscard]] ResponseTask xml_post_form(const Call& call);

// xml/xml_multipart.cc
[[nodiscard]] ResponseTask xml_begin_parts(const Call& call);
[[nodiscard]] ResponseTask xml_put_part(const Call& call);
[[nodiscard]] ResponseTask xml_complete_parts(const Call& call);
[[nodiscard]] ResponseTask xml_abort_parts(const Call& call);

// xml/xml_multipart_lists.cc
[[nodiscard]] ResponseTask xml_list_uploads(const Call& call);
[[nodiscard]] ResponseTask xml_list_parts(const Call& call);

// xml/xml_delete.cc
[[nodiscard]] ResponseTask xml_delete_objects(const Call& call);

// xml/xml_buckets.cc
[[nodiscard]] ResponseTask xml_list_buckets(const Call& call);
[[nodiscard]] ResponseTask xml_list_objects(const Call& call);
[[nodiscard]] ResponseTask xml_head_bucket(const Call& call);
[[nodiscard]] ResponseTask xml_delete_bucket(const Call& call);
// xml/xml_new_bucket.cc
[[nodiscard]] ResponseTask xml_put_bucket(const Call& call);

// bucket/folders.cc
[[nodiscard]] ResponseTask list_no_folders(const Call& call);
[[nodiscard]] ResponseTask list_managed_folders(const Call& call);
[[nodiscard]] ResponseTask insert_managed_folder(const Call& call);
[[nodiscard]] ResponseTask get_managed_folder(const Call& call);
[[nodiscard]] ResponseTask delete_managed_folder(const Call& call);

// bucket/notification_configs.cc
[[nodiscard]] ResponseTask list_notifications(const Call& call);
[[nodiscard]] ResponseTask insert_notification(const Call& call);
[[nodiscard]] ResponseTask get_notification(const Call& call);
[[nodiscard]] ResponseTask delete_notification(const Call& call);

// bucket/access_controls.cc and object/object_access.cc
[[nodiscard]] ResponseTask bucket_access_controls(const Call& call);
[[nodiscard]] ResponseTask default_object_access_controls(const Call& call);
[[nodiscard]] ResponseTask object_access_controls(const Call& call);

// bucket/hmac_keys.cc
[[nodiscard]] ResponseTask create_hmac_key(const Call& call);
[[nodiscard]] ResponseTask list_hmac_keys(const Call& call);
[[nodiscard]] ResponseTask get_hmac_key(const Call& call);
[[nodiscard]] ResponseTask update_hmac_key(const Call& call);
[[nodiscard]] ResponseTask delete_hmac_key(const Call& call);
[[nodiscard]] ResponseTask get_service_account(const Call& call);

}  // namespace strata::gcs
