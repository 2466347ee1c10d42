// Adds versions to a key without writing bytes: a revision of the current version, or a
// soft-deleted one that returns.
#include <utility>

#include "common/runtime/records/race_retry.h"
#include "objstore/object/blocks.h"
#include "objstore/object/composed_objects.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/store_impl.h"

namespace strata::object {
namespace {

async::Task<Result<ObjectInfo>> try_revise(ObjectStore::Impl& impl, const ReviseRequest& request) {
  store::Mutation mutation;
  mutation.placement = rows::placement(request.bucket, request.key);
  const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await impl.buckets.lock_bucket(request.bucket, request.key));
  CO_TRY_ASSIGN(const MaybeRecord current,
                co_await impl.read_current(request.bucket, request.key, &mutation));
  if (!is_object(current)) co_return no_such_key(request.key);
  ObjectRecord record = *current;
  record.marks.shares_blobs = true;
  record.extras.retention.reset();
  record.extras.legal_hold.reset();
  record.extras.event_hold.reset();
  CO_TRY(check_replacement(request.conditions, current, request.key, record.extras));
  if (request.metadata) record.attributes.user_metadata = *request.metadata;
  CO_TRY(check_attributes(record.attributes));
  CO_TRY(check_extras(record.extras));
  CO_TRY(apply_lock(locked.info, impl.clock.wall_now(), record.extras));
  CO_TRY(co_await impl.make_current(locked.info, request.key, current, record, mutation));
  CO_TRY(co_await carry_extension(impl, request.bucket, request.key, *current, record, mutation));
  const Change made{{EventKind::kMetadata, request.cause}, request.key, &record, &current};
  CO_TRY(co_await impl.buckets.commit(locked, std::move(mutation), made));
  co_return record.take_info(request.key);
}

bool fits_behind(const ObjectRecord& older, const MaybeRecord& current) {
  if (!current || current->stamp <= older.stamp) return false;
  if (older.version_id != kNullVersion) return stamp_of_version_id(older.version_id) == older.stamp;
  return current->version_id != kNullVersion && !current->marks.null_stamp;
}

async::Task<Status> try_reinstate(ObjectStore::Impl& impl, const SoftDeletedName& name) {
  store::Mutation mutation;
  mutation.placement = rows::placement(name.bucket, name.key);
  const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await impl.buckets.lock_bucket(name.bucket, name.key));
  CO_TRY_ASSIGN(MaybeRecord current, co_await impl.read_current(name.bucket, name.key, &mutation));
  CO_TRY_ASSIGN(MaybeRecord older, co_await impl.find_soft_deleted(name, &mutation));
  std::string row = rows::version(name.bucket, name.key, older->stamp);
  CO_TRY_ASSIGN(const MaybeRecord other,
                co_await impl.read_record(mutation.placement, row, &mutation));
  if (other || !fits_behind(*older, current)) {
    co_return Error(Code::kConflict, "the deleted version has no place among the key's versions");
  }
  older->marks.soft_deleted.reset();
  if (older->version_id == kNullVersion) current->marks.null_stamp = older->stamp;
  mutation.deletes.push_back(rows::soft_deleted(name.bucket, name.key, older->stamp));
  mutation.puts.push_back({std::move(row), encode(*older)});
  // Written even if unchanged: a peer's keep_shared() may miss the moving row, and must try again.
  mutation.puts.push_back({rows::object(name.bucket, name.key), encode(*current)});
  CO_TRY(co_await impl.buckets.commit(locked, std::move(mutation), kNoChange));
  co_return Status();
}

}  // namespace

async::Task<Result<ObjectInfo>> ComposedObjects::revise(ReviseRequest request) {
  CO_TRY(check_names(request.bucket, request.key));
  const auto attempt = [&] { return try_revise(impl_, request); };
  Result<ObjectInfo> made = co_await records::retry_on_race(attempt);
  co_return std::move(made);
}

async::Task<Status> ComposedObjects::reinstate(SoftDeletedName name) {
  CO_TRY(check_names(name.bucket, name.key));
  const auto attempt = [&] { return try_reinstate(impl_, name); };
  Status done = co_await records::retry_on_race(attempt);
  co_return done;
}

}  // namespace strata::object
