// Filters an object's attributes for the caller and renders the response.
#include "objstore/gcs/call/object_answer.h"

#include <utility>

#include "objstore/gcs/call/customer_key.h"
#include "objstore/gcs/call/later_crc32c.h"
#include "objstore/gcs/call/permission.h"
#include "objstore/gcs/call/preconditions.h"

namespace strata::gcs {

ObjectPlace place_of(const Call& call, bool full_by_default) {
  ObjectPlace place;
  place.address = address_of_request(call.head);
  place.bucket = call.bucket_name;
  const std::string_view projection = call.query.get("projection");
  place.full = call.rules.access->acls_count() &&
               (projection == "full" || (projection.empty() && full_by_default));
  if (call.bucket.settings != nullptr) {
    const Result<object::RetentionPolicy> policy =
        object::retention_policy_of(*call.bucket.settings);
    if (policy.ok()) place.retention = *policy;
  }
  return place;
}

std::string shown_json(const Call& call, const object::ObjectInfo& info, const ObjectPlace& place,
                       wire::Seen seen) {
  const wire::Asker asker = asker_of(call);
  if (wire::owns(asker, call.rules)) return object_json(info, place);
  ObjectPlace shown_place = place;
  wire::Question list{call.rules, "s3:GetObjectAcl", info.key};
  if (seen == wire::Seen::kListedVersion || names_generation(call.query))
    list.version = info.version_id;
  shown_place.full = place.full && wire::require_of(asker, list, &info.extras).ok();
  object::ObjectInfo shown = info;
  // A session URL acts for the caller who began the upload and supplied these attributes.
  if (call.operation.trait != Trait::kBySession) wire::hide_from(asker, call.rules, seen, shown);
  return object_json(shown, shown_place);
}

Answer object_answer(const Call& call, const object::ObjectInfo& info, bool full_by_default,
                     wire::Seen seen) {
  return json_answer(shown_json(call, info, place_of(call, full_by_default), seen));
}

AnswerTask found_object_answer(const Call& call, object::ObjectInfo info, bool full_by_default,
                               wire::Seen seen) {
  ObjectPlace place = place_of(call, full_by_default);
  std::optional<encryption::CustomerKey> key;
  if (customer_hash_of(info.extras.encryption)) {
    const bool reads = call.operation.method == "GET";
    Result<std::optional<encryption::CustomerKey>> sent = customer_key(call.head.fields);
    if (!sent.ok() && reads) co_return std::move(sent).error();
    if (sent.ok()) key = std::move(*sent);
    place.keyed = false;
    if (key && !info.soft_deleted) {
      object::GetRequest get;
      get.bucket = call.bucket_name;
      get.key = info.key;
      get.version_id = info.version_id;
      get.customer_key = key;
      const Result<object::OpenObject> open = co_await call.service.store.head(std::move(get));
      if (!open.ok() && reads) co_return open.error();
      place.keyed = open.ok() && open->info.generation == info.generation;
    }
  }
  // An unreadable object is described without a CRC32C.
  if (place.keyed && wants_crc32c(call)) (void)co_await learn_crc32c(call, info, key);
  co_return json_answer(shown_json(call, info, place, seen));
}

}  // namespace strata::gcs
