// storage.bucketAccessControls and storage.defaultObjectAccessControls.
#include <utility>

#include "objstore/api/gcs/call/acl_call.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/call/writing.h"

namespace strata::gcs {

namespace {

Result<access::Acl> list_in(const object::BucketSettings& settings, bool of_objects,
                            const std::string& owner_id) {
  return of_objects ? default_object_acl(settings, owner_id) : acl_of_bucket(settings, owner_id);
}

ResponseTask list_of_bucket(const Call& call, bool of_objects) {
  CO_TRY(require_of_bucket(call, call.operation.action));
  CO_TRY(check_acls_enabled(call));
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  // On these routes, object_name holds the entity.
  const AclCall what = parse_acl_call(call, call.object_name, document);
  const std::string owner = call.service.directory.canonical_id(call.rules.owner);
  CO_TRY_ASSIGN(access::Acl acl, list_in(*call.bucket.settings, of_objects, owner));
  if (changes_acl(call)) {
    const access::AclOf of = of_objects ? access::AclOf::kObject : access::AclOf::kBucket;
    object::BucketEdit edit = [&](const object::BucketInfo& bucket,
                                  object::BucketSettings& settings) -> Status {
      TRY(check_metageneration(call, metageneration_of(bucket)));
      TRY_ASSIGN(acl, list_in(settings, of_objects, owner));
      TRY(apply_acl_call(call, what, of, acl));
      TRY(check_public(settings, acl));
      if (of_objects) {
        set_default_object_acl(settings, acl);
      } else {
        settings.set(object::BucketSetting::kAcl, access::encode_acl(acl));
      }
      bump_metageneration(settings, call.service.clock.wall_now());
      return {};
    };
    CO_TRY(co_await call.service.store.edit_bucket(call.bucket_name, std::move(edit)));
  } else {
    CO_TRY(check_metageneration(call, metageneration_of(call.bucket)));
  }
  const std::string address = address_of_request(call.head);
  co_return acl_response(call, what, acl, {address, call.bucket_name, {}, 0, of_objects});
}

}  // namespace

ResponseTask bucket_access_controls(const Call& call) {
  return list_of_bucket(call, false);
}

ResponseTask default_object_access_controls(const Call& call) {
  return list_of_bucket(call, true);
}

}  // namespace strata::gcs
