// storage.objectAccessControls: the operations on an object's ACL.
#include <utility>

#include "objstore/api/gcs/call/acl_call.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/object/named_version.h"

namespace strata::gcs {

namespace {

Result<access::Acl> list_of_object(const Call& call, const object::Extras& extras) {
  if (!extras.acl.empty()) return access::decode_acl(extras.acl);
  const std::string& owner = extras.owner.empty() ? call.rules.owner : extras.owner;
  return access::private_acl(call.service.directory.canonical_id(owner));
}

}  // namespace

ResponseTask object_access_controls(const Call& call) {
  CO_TRY(check_acls_enabled(call));
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  const AclCall what = parse_acl_call(call, call.third_name, document);
  CO_TRY_ASSIGN(object::ObjectInfo info, co_await named_object(call));
  CO_TRY_ASSIGN(access::Acl acl, list_of_object(call, info.extras));
  if (changes_acl(call)) {
    object::UpdateRequest update;
    update.cause = call.cause;
    update.event = object::EventKind::kAclPut;
    update.name = {call.bucket_name, call.object_name, info.version_id};
    CO_TRY_ASSIGN(update.conditions, generation_conditions(call));
    if (update.conditions.if_generation.value_or(info.generation) != info.generation) {
      co_return Error(Code::kPreconditionFailed, "on the generation");
    }
    update.conditions.if_generation = info.generation;
    update.edit = [&](object::Attributes&, object::Extras& extras) -> Status {
      TRY_ASSIGN(acl, list_of_object(call, extras));
      TRY(apply_acl_call(call, what, access::AclOf::kObject, acl));
      TRY(check_public(*call.bucket.settings, acl));
      extras.acl = access::encode_acl(acl);
      extras.updated = call.service.clock.wall_now();
      return {};
    };
    CO_TRY_ASSIGN(info, co_await call.service.store.update(std::move(update)));
  }
  const std::string address = address_of_request(call.head);
  const AclContext context{address, call.bucket_name, call.object_name, info.generation, true};
  co_return acl_response(call, what, acl, context);
}

}  // namespace strata::gcs
