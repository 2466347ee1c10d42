#include "objstore/gcs/call/object_answer.h"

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
  // The URL of an upload stands for who began it, and stated all this.
  if (call.operation.trait != Trait::kBySession) wire::hide_from(asker, call.rules, seen, shown);
  return object_json(shown, shown_place);
}

Answer object_answer(const Call& call, const object::ObjectInfo& info, bool full_by_default,
                     wire::Seen seen) {
  return json_answer(shown_json(call, info, place_of(call, full_by_default), seen));
}

}  // namespace strata::gcs
