// Builds the store's request for a new bucket.
#include "objstore/api/gcs/call/new_bucket.h"
#include "objstore/api/gcs/call/bucket_project.h"

#include <utility>

#include "common/auth/access/bucket_access.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/object/records/lock_configuration.h"

namespace strata::gcs {

Result<object::CreateBucketRequest> new_bucket_request(const Call& call, std::string name,
                                                       Json& document, bool lockable) {
  object::CreateBucketRequest create;
  create.name = std::move(name);
  create.region = call.service.region;
  create.owner = call.service.owner_in_record(call.caller.account);
  // As on Google, a new bucket is private, but its owner is not blocked from making it public.
  create.settings.set(object::BucketSetting::kPublicAccessBlock, std::string(access::kDeleted));
  create.settings.set(object::BucketSetting::kOwnership, std::string(access::kDeleted));
  if (lockable) {
    TRY(require_of_bucket(call, "s3:PutBucketObjectLockConfiguration", {}, create.name));
    TRY(require_of_bucket(call, "s3:PutBucketVersioning", {}, create.name));
    document["versioning"] = {{"enabled", true}};
    create.settings.set(object::BucketSetting::kObjectLock, object::lock_document({}));
  }
  TRY(apply_bucket_json(document, BucketUpdateMode::kNew, call.service.clock.wall_now(),
                        create.settings));
  keep_project(call, create.settings);
  return create;
}

}  // namespace strata::gcs
