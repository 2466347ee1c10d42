// Handles /v1/buckets: list, create, set access, empty and delete.
#include <algorithm>

#include "objstore/api/shared/empty_bucket.h"
#include "strata/control/object_routes.h"
#include "strata/control/public_bucket.h"
#include "strata/routes/buckets.h"
#include "strata/snapshot_backend/snapshot_bucket.h"

namespace strata::app {
namespace {

Result<routes::BucketList> describe_buckets(const AccessDeps& deps) {
  TRY_ASSIGN(const std::vector<object::BucketInfo> buckets,
             deps.loops.run(deps.objects.list_buckets()));
  routes::BucketList list;
  for (const object::BucketInfo& bucket : buckets) {
    if (bucket.owner == kSystemAccount) continue;
    const std::optional<PublicAccess> access = public_access_of(bucket);
    list.buckets.push_back({bucket.name, bucket.region, bucket.created.time_since_epoch().count(),
                            std::string(access ? codec::json_name(*access) : "custom")});
  }
  return list;
}

Result<routes::CreatedBucket> make_new(const AccessDeps& deps, s3::NewBuckets new_buckets,
                                       const routes::NewBucket& request) {
  object::CreateBucketRequest create;
  create.name = request.name;
  create.region = deps.region;
  create.settings = s3::settings_of_new(new_buckets);
  open_to_public(create.settings, create.name, request.access);
  const Status made = deps.loops.run(deps.objects.create_bucket(std::move(create)));
  // An existing bucket of another account is still an error.
  const bool there = !made.ok() && made.error().reason == object::reason::kBucketExists;
  if (!made.ok() && !(there && request.if_absent)) return made.error();
  return routes::CreatedBucket{request.name, made.ok()};
}

// Refuses the snapshot bucket: snapshots are deleted by their own command.
Status require_users_own(const AccessDeps& deps, const std::string& bucket) {
  TRY_ASSIGN(const object::BucketInfo info, deps.loops.run(deps.objects.bucket(bucket)));
  if (info.owner != kSystemAccount) return {};
  return Error(Code::kPermissionDenied, "snapshots are kept in this bucket: it stays");
}

}  // namespace

void add_bucket_routes(gateway::Router& router, const AccessDeps& deps,
                       s3::NewBuckets new_buckets) {
  router.add(routes::kListBuckets, std::bind_front(describe_buckets, deps));
  router.add(routes::kCreateBucket, std::bind_front(make_new, deps, new_buckets));
  router.add(routes::kSetBucketAccess, [deps](const routes::BucketAccess& request) {
    return deps.loops.run(set_public_access(deps.objects, request.name, request.access));
  });
  router.add(routes::kEmptyBucket,
             [deps](const gateway::Named& bucket) -> Result<routes::DeletedObjects> {
               TRY(require_users_own(deps, bucket.name));
               // One step keeps the request short; the client repeats it.
               TRY_ASSIGN(const api::RemovedVersions removed,
                          deps.loops.run(api::empty_some(deps.objects, bucket.name)));
               return routes::DeletedObjects{removed.count, removed.more};
             });
  router.add(routes::kDeleteBucket, [deps](const gateway::Named& bucket) -> Status {
    TRY(require_users_own(deps, bucket.name));
    return deps.loops.run(deps.objects.delete_bucket(bucket.name));
  });
}

}  // namespace strata::app
