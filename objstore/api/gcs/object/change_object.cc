// storage.objects.patch, update and delete.
#include <utility>

#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/object_lock.h"

namespace strata::gcs {

namespace {

ResponseTask change_object(const Call& call, UpdateMode update_mode) {
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  object::UpdateRequest update;
  update.cause = call.cause;
  CO_TRY_ASSIGN(update.bypass_governance, call.query.flag("overrideUnlockedRetention"));
  CO_TRY_ASSIGN(const std::optional<uint64_t> generation, generation_of(call.query));

  const std::string_view predefined = call.query.get("predefinedAcl");
  CO_TRY(co_await require_write(call, call.object_name, predefined, document, "", generation));
  if (update.bypass_governance) {
    CO_TRY(co_await require(call, "s3:BypassGovernanceRetention", call.object_name, generation));
  }
  CO_TRY_ASSIGN(update.conditions, write_conditions(call));
  CO_TRY_ASSIGN(const object::ObjectInfo named, co_await named_object(call));
  if (update_mode == UpdateMode::kWhole && named.extras.retention &&
      !document.contains("retention")) {
    CO_TRY(co_await require(call, "s3:PutObjectRetention", call.object_name, generation));
  }
  const std::string key = text_in(document, "kmsKeyName");
  if (!key.empty() && unversioned_key(key) != unversioned_key(kms_key_in(named.extras))) {
    co_return invalid("The kmsKeyName of an object changes only when it is rewritten.");
  }
  update.name = {call.bucket_name, call.object_name, {}};
  if (names_generation(call.query)) {
    update.name.version_id = named.version_id;
    if (!update.conditions.if_generation) update.conditions.if_generation = named.generation;
  }
  update.edit = [&](object::Attributes& attributes, object::Extras& extras) -> Status {
    TRY(apply_object_json(document, update_mode, attributes, extras));
    extras.updated = call.service.clock.wall_now();
    return apply_requested_acl(call, predefined, document, extras);
  };
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.update(std::move(update)));
  // Permission to change an object does not imply permission to read it.
  co_return co_await found_object_response(
      call, info, document.contains("acl") || !predefined.empty(),
      generation ? api::Seen::kListedVersion : api::Seen::kListed);
}

}  // namespace

ResponseTask patch_object(const Call& call) {
  return change_object(call, UpdateMode::kPatch);
}

ResponseTask update_object(const Call& call) {
  return change_object(call, UpdateMode::kWhole);
}

Status check_source_unlocked(const Call& call, const object::ObjectInfo& source) {
  object::ObjectRecord record;
  record.extras = source.extras;
  record.modified = source.modified;
  return object::check_removable(call.bucket, record, call.service.clock.wall_now(), false);
}

async::Task<Status> remove_object(const Call& call, const std::string& key,
                                  const object::ObjectInfo* version,
                                  const object::Conditions& conditions) {
  object::RemoveRequest remove;
  remove.cause = call.cause;
  remove.bucket = call.bucket_name;
  remove.key = key;
  remove.owner = call.service.owner_in_record(call.caller.account);
  remove.conditions = conditions;
  remove.conditions.decide = [](const object::ObjectInfo* current, object::Extras&) -> Status {
    if (current != nullptr) return {};
    return Error(Code::kNotFound, "nothing to delete");
  };
  if (version != nullptr) {
    remove.version_id = version->version_id;
    remove.promotes_older = false;
    if (!remove.conditions.if_generation) remove.conditions.if_generation = version->generation;
  }
  CO_TRY(co_await call.service.store.remove(std::move(remove)));
  co_return Status();
}

ResponseTask delete_object(const Call& call) {
  CO_TRY_ASSIGN(const object::Conditions conditions, write_conditions(call));
  // Unlike S3, Google reports an error for deleting a missing object.
  CO_TRY_ASSIGN(const object::ObjectInfo named, co_await named_object(call));
  const object::ObjectInfo* const version = names_generation(call.query) ? &named : nullptr;
  const Status removed = co_await remove_object(call, call.object_name, version, conditions);
  if (!removed.ok()) co_return missing_error(call, call.object_name, removed.error());
  // No body: some of Google's tools fail on one.
  co_return empty_response(204);
}

}  // namespace strata::gcs
