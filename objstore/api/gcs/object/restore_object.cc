// storage.objects.restore: makes a soft-deleted object current again.
#include <utility>

#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

Result<object::SoftDeletedName> named_removed(const Call& call) {
  TRY_ASSIGN(const std::optional<uint64_t> generation, generation_of(call.query));
  if (!generation) return missing_parameter("generation");
  return object::SoftDeletedName{call.bucket_name, call.object_name, *generation};
}

}  // namespace

async::Task<Result<object::ObjectInfo>> soft_deleted_object(const Call& call) {
  CO_TRY_ASSIGN(object::SoftDeletedName name, named_removed(call));
  Result<object::ObjectInfo> found = co_await call.service.store.find_soft_deleted(std::move(name));
  if (found.ok()) co_return std::move(found);
  co_return missing_error(call, call.object_name, std::move(found).error());
}

ResponseTask restore_object(const Call& call) {
  object::RestoreRequest restore;
  restore.cause = call.cause;
  CO_TRY_ASSIGN(restore.name, named_removed(call));
  CO_TRY_ASSIGN(restore.conditions, write_conditions(call));
  CO_TRY_ASSIGN(restore.keep_acl, call.query.flag("copySourceAcl"));
  const bool keeps_acl = restore.keep_acl;
  if (keeps_acl) CO_TRY(co_await require(call, "s3:PutObjectAcl", call.object_name));
  restore.conditions.decide = [&call, keeps_acl](const object::ObjectInfo*, object::Extras& next) {
    next.legal_hold.reset();  // it was released, but would still need a bucket with object lock
    return keeps_acl ? Status() : apply_new_acl(call, {}, Json::object(), next);
  };
  Result<object::ObjectInfo> restored = co_await call.service.store.restore(std::move(restore));
  if (!restored.ok()) co_return missing_error(call, call.object_name, std::move(restored).error());
  co_return co_await found_object_response(call, std::move(*restored));
}

}  // namespace strata::gcs
