// storage.buckets: list, insert, get, patch, update, delete, retention lock and storage layout.
#include <algorithm>
#include <utility>

#include "common/base/codec/json_reader.h"
#include "common/base/codec/text.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/call/access_lists.h"
#include "objstore/api/gcs/call/bucket_project.h"
#include "objstore/api/gcs/call/bucket_resource.h"
#include "objstore/api/gcs/call/new_bucket.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/requested_acl.h"
#include "objstore/api/gcs/call/writing.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/records/retention_policy.h"

namespace strata::gcs {

namespace {

constexpr size_t kBucketsOfPage = 1000;

// Conditions on a bucket are on its metageneration only, which is its entity tag too.
Status check_bucket_conditions(const Call& call, const object::BucketInfo& bucket) {
  const uint64_t metageneration = metageneration_of(bucket);
  TRY(check_etags(call.head.headers, codec::to_base64(std::to_string(metageneration))));
  return check_metageneration(call, metageneration);
}

bool names_lists(const gateway::Parameters& query) {
  return query.has("predefinedAcl") || query.has("predefinedDefaultObjectAcl");
}

// Authorizes the members that the document sets. new_bucket: the name of a bucket being created.
Status require_members(const Call& call, const Json& document, BucketUpdateMode update_mode,
                       std::string_view new_bucket = {}) {
  const std::string_view predefined = call.query.get("predefinedAcl");
  std::vector<std::string_view> actions = actions_of(document, update_mode);
  // A new bucket is private anyway.
  for (const std::string_view list : {predefined, call.query.get("predefinedDefaultObjectAcl")}) {
    if (list.empty() || (!new_bucket.empty() && canned_name(list) == "private")) continue;
    actions.emplace_back("s3:PutBucketAcl");
  }
  for (const std::string_view action : actions)
    TRY(require_of_bucket(call, action, predefined, new_bucket));
  return {};
}

// Omits settings that the caller could not read through S3. `full`: include the ACLs unless the
// "projection" parameter says otherwise.
std::string shown_bucket(const Call& call, const object::BucketInfo& bucket, bool full = false) {
  const std::string_view projection = call.query.get("projection");
  full = projection == "full" || (projection.empty() && full);
  std::string owner_id;
  if (full && acls_count(*bucket.settings)) {
    const iam::Directory& directory = call.service.directory;
    owner_id =
        directory.canonical_id(bucket.owner.empty() ? directory.owner_account() : bucket.owner);
  }
  const Result<bucket_config::BucketRules> rules = call.service.rules->rules_of(bucket);
  const api::Requester requester = requester_of(call);
  return bucket_json(bucket, address_of_request(call.head), owner_id, [&](std::string_view action) {
    return rules.ok() && api::require_of(requester, {*rules, action}, nullptr).ok();
  });
}

Response bucket_response(const Call& call, const object::BucketInfo& bucket, bool full) {
  return json_response(shown_bucket(call, bucket, full));
}

ResponseTask change_bucket(const Call& call, BucketUpdateMode update_mode) {
  CO_TRY_ASSIGN(const Json document, co_await read_document(call));
  CO_TRY(require_members(call, document, update_mode));
  object::BucketEdit edit = [&](const object::BucketInfo& bucket,
                                object::BucketSettings& settings) -> Status {
    TRY(check_bucket_conditions(call, bucket));
    TRY(apply_bucket_json(document, update_mode, call.service.clock.wall_now(), settings));
    return apply_bucket_acls(call, call.rules.owner, document, settings);
  };
  CO_TRY_ASSIGN(const object::BucketInfo edited, co_await edited_bucket(call, std::move(edit)));
  co_return bucket_response(call, edited, names_lists(call.query));
}

}  // namespace

ResponseTask list_buckets(const Call& call) {
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxResults"));
  const size_t most = std::clamp<size_t>(wanted.value_or(kBucketsOfPage), 1, kBucketsOfPage);
  CO_TRY_ASSIGN(const bool soft_deleted, call.query.flag("softDeleted"));
  if (soft_deleted) co_return json_response(R"({"kind":"storage#buckets"})");  // none is kept
  const std::string_view prefix = call.query.get("prefix");
  const std::string after = codec::from_base64(call.query.get("pageToken")).value_or("");
  CO_TRY_ASSIGN(const std::vector<object::BucketInfo> all,
                co_await call.service.store.list_buckets());
  const std::string owner = call.service.owner_in_record(call.caller.account);

  std::vector<std::string> items;
  std::string_view last;
  for (const object::BucketInfo& bucket : all) {
    if (bucket.owner != owner || !bucket.name.starts_with(prefix) || bucket.name <= after) continue;
    if (items.size() == most)
      co_return list_response("storage#buckets", items, codec::to_base64(last));
    note_other_project(call, bucket);
    items.push_back(shown_bucket(call, bucket));
    last = bucket.name;
  }
  co_return list_response("storage#buckets", items);
}

ResponseTask insert_bucket(const Call& call) {
  CO_TRY_ASSIGN(Json document, co_await read_document(call));
  std::string name = text_in(document, "name");
  if (name.empty()) co_return missing_parameter("name");
  CO_TRY(require_members(call, document, BucketUpdateMode::kNew, name));
  CO_TRY_ASSIGN(const bool lockable, call.query.flag("enableObjectRetention"));
  CO_TRY_ASSIGN(object::CreateBucketRequest create,
                new_bucket_request(call, name, document, lockable));
  CO_TRY(apply_bucket_acls(call, call.caller.account, document, create.settings));
  CO_TRY(co_await call.service.store.create_bucket(std::move(create)));
  CO_TRY_ASSIGN(const object::BucketInfo made, co_await call.service.store.bucket(std::move(name)));
  co_return bucket_response(call, made, names_lists(call.query));
}

ResponseTask get_bucket(const Call& call) {
  CO_TRY_ASSIGN(const bool soft_deleted, call.query.flag("softDeleted"));
  if (soft_deleted) co_return Error(Code::kNotFound, object::reason::kNoSuchBucket, "none is kept");
  CO_TRY(check_bucket_conditions(call, call.bucket));
  co_return bucket_response(call, call.bucket, false);
}

ResponseTask patch_bucket(const Call& call) {
  return change_bucket(call, BucketUpdateMode::kPatch);
}

ResponseTask update_bucket(const Call& call) {
  return change_bucket(call, BucketUpdateMode::kWhole);
}

ResponseTask delete_bucket(const Call& call) {
  CO_TRY(check_bucket_conditions(call, call.bucket));
  CO_TRY(co_await call.service.store.delete_bucket(call.bucket_name,
                                                   object::ObjectStore::Markers::kRemove));
  co_return empty_response(204);
}

ResponseTask lock_retention(const Call& call) {
  CO_TRY_ASSIGN(const object::Conditions conditions, generation_conditions(call));
  if (!conditions.if_metageneration) co_return missing_parameter("ifMetagenerationMatch");
  object::BucketEdit edit = [&](const object::BucketInfo& bucket,
                                object::BucketSettings& settings) -> Status {
    TRY(check_bucket_conditions(call, bucket));
    TRY(object::lock_retention_policy(settings));
    bump_metageneration(settings, call.service.clock.wall_now());
    return {};
  };
  CO_TRY_ASSIGN(const object::BucketInfo edited, co_await edited_bucket(call, std::move(edit)));
  co_return bucket_response(call, edited, names_lists(call.query));
}

ResponseTask get_storage_layout(const Call& call) {
  const Json bucket = codec::json_or_null(bucket_json(call.bucket, ""), codec::kOwnJson);
  JsonWriter out;
  out.open().text("kind", "storage#storageLayout").text("bucket", call.bucket_name);
  out.text("location", text_in(bucket, "location"));
  out.text("locationType", text_in(bucket, "locationType"));
  // Always false: otherwise clients switch to gRPC calls, which are not supported.
  out.open("hierarchicalNamespace").boolean("enabled", false).close().close();
  co_return json_response(std::move(out).take());
}

}  // namespace strata::gcs
