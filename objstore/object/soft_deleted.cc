// Retains, lists, restores and purges soft-deleted versions.
#include "objstore/object/soft_deleted.h"

#include <algorithm>

#include "common/runtime/records/race_retry.h"
#include "objstore/object/listing_walk.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/parents.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/soft_delete.h"
#include "objstore/object/store_impl.h"

namespace strata::object {
namespace {

constexpr size_t kEndedAtOnce = 100;  // records held in memory

std::string row_of(const SoftDeletedName& name) {
  return rows::soft_deleted(name.bucket, name.key, store::Sequence(name.generation));
}

std::string start_of(const ListSoftDeletedRequest& request, const std::string& head) {
  if (request.after_generation == 0) {
    return listing_start(request.prefix, request.delimiter, request.after_key);
  }
  const SoftDeletedName last{request.bucket, request.after_key, request.after_generation};
  return std::max(row_of(last).substr(head.size()) + '\0', request.prefix);
}

// Builds the mutation that purges this row's version. The arguments outlive the task.
async::Task<Result<store::Mutation>> ending(store::Store& store, const store::Row& row) {
  const std::optional<rows::RowName> name = rows::parse(row.key);
  if (!name) co_return Error(Code::kCorrupt, "a row among the soft-deleted has no such name");
  CO_TRY_ASSIGN(const ObjectRecord record, decode_object(row.value));
  store::Mutation mutation;
  mutation.placement = rows::placement(name->bucket, name->key);
  mutation.deletes.push_back(row.key);
  mutation.drops = record.blobs();
  if (record.marks.shares_blobs) {
    std::string bucket(name->bucket);
    std::string key(name->key);
    CO_TRY(co_await keep_shared(store, std::move(bucket), std::move(key), mutation));
  }
  co_return std::move(mutation);
}

}  // namespace

async::Task<Status> ObjectStore::Impl::retire_version(const BucketInfo& bucket,
                                                      const std::string& key,
                                                      const ObjectRecord& record,
                                                      store::Mutation& mutation, bool shares) {
  const std::chrono::seconds keep = soft_delete_of(*bucket.settings);
  if (keep.count() == 0 || record.marks.delete_marker) {
    for (const store::BlobRef& blob : record.blobs()) mutation.drops.push_back(blob);
    co_return Status();
  }
  ObjectRecord kept = record;
  const WallTime now = clock.wall_now();
  kept.marks.null_stamp.reset();
  kept.marks.snapshots = false;
  kept.marks.shares_blobs = record.marks.shares_blobs || shares;
  kept.marks.soft_deleted = SoftDeletion{now, now + keep};
  std::string row = rows::soft_deleted(bucket.name, key, kept.stamp);
  // Stamps from different servers may collide when the key has no current version to order them.
  while (store.coordinator() != nullptr) {
    CO_TRY_ASSIGN(const std::optional<store::Row> there,
                  co_await read_row(mutation.placement, row, &mutation));
    if (!there) break;
    kept.stamp = store::Sequence(kept.stamp.value() + 1);
    row = rows::soft_deleted(bucket.name, key, kept.stamp);
  }
  mutation.puts.push_back({std::move(row), encode(kept)});
  co_return Status();
}

async::Task<Result<ListSoftDeletedPage>> ObjectStore::list_soft_deleted(
    ListSoftDeletedRequest request) {
  Impl& impl = *impl_;
  CO_TRY(check_bucket_name(request.bucket));
  const KeyRange keys{request.prefix, true};
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await impl.buckets.lock_bucket(request.bucket, keys));
  const size_t entries_max = std::min(request.versions_max, kListKeysMax);
  ListSoftDeletedPage page;
  if (entries_max == 0) co_return std::move(page);
  const std::string head = rows::soft_deleted_prefix(request.bucket);
  const std::string start = start_of(request, head);
  ListingWalk walk(impl.store, head, request.prefix, request.delimiter, start, entries_max + 1);
  for (;;) {
    CO_TRY_ASSIGN(std::optional<ListingWalk::Entry> entry, co_await walk.next());
    if (!entry) co_return std::move(page);
    if (page.versions.size() + page.common_prefixes.size() == entries_max) {
      page.truncated = true;
      co_return std::move(page);
    }
    page.next_key = entry->name;
    page.next_generation = 0;
    if (entry->is_common_prefix) {
      page.common_prefixes.push_back(std::move(entry->name));
      continue;
    }
    CO_TRY_ASSIGN(ObjectRecord record, decode_object(entry->row.value, ObjectDepth::kSummary));
    page.next_generation = record.stamp.value();
    page.versions.push_back(record.take_info(std::move(entry->name)));
  }
}

async::Task<Result<MaybeRecord>> ObjectStore::Impl::find_soft_deleted(const SoftDeletedName& name,
                                                                      store::Mutation* change) {
  CO_TRY(check_names(name.bucket, name.key));
  std::string placement = rows::placement(name.bucket, name.key);
  std::string row_key = row_of(name);
  CO_TRY_ASSIGN(MaybeRecord record,
                co_await read_record(std::move(placement), std::move(row_key), change));
  if (!record) co_return no_such_key(name.key);
  co_return std::move(record);
}

async::Task<Result<ObjectInfo>> ObjectStore::find_soft_deleted(SoftDeletedName name) {
  CO_TRY(co_await impl_->buckets.find(name.bucket));
  CO_TRY_ASSIGN(MaybeRecord found, co_await impl_->find_soft_deleted(name, nullptr));
  co_return found->take_info(std::move(name.key));
}

async::Task<Result<ObjectInfo>> ObjectStore::restore(RestoreRequest request) {
  const auto attempt = [&] { return impl_->try_restore(request); };
  Result<ObjectInfo> restored = co_await retry_with_parents(
      *impl_, request.name.bucket, request.name.key, request.conditions, attempt);
  co_return std::move(restored);
}

async::Task<Result<ObjectInfo>> ObjectStore::Impl::try_restore(const RestoreRequest& request) {
  const SoftDeletedName& name = request.name;
  CO_TRY(check_names(name.bucket, name.key));
  store::Mutation mutation;
  mutation.placement = rows::placement(name.bucket, name.key);
  const async::KeyMutex::Guard guard = co_await keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await buckets.lock_bucket(name.bucket, name.key));
  CO_TRY_ASSIGN(const MaybeRecord current, co_await read_current(name.bucket, name.key, &mutation));
  Extras nobodys;
  CO_TRY(check_replacement(request.conditions, current, name.key, nobodys));
  CO_TRY_ASSIGN(MaybeRecord found, co_await find_soft_deleted(name, &mutation));
  ObjectRecord& record = *found;
  mutation.deletes.push_back(row_of(name));
  record.marks.soft_deleted.reset();
  if (!request.keep_acl) record.extras.acl.clear();
  CO_TRY(decide(request.conditions, current, name.key, record.extras));
  // The version's own retention has expired or was bypassed, and is left unchanged.
  if (!record.extras.retention) {
    CO_TRY(apply_lock(locked.info, clock.wall_now(), record.extras));
  }
  if (const Hierarchy* const rules = request.conditions.hierarchy.get()) {
    CO_TRY(co_await check_hierarchy(*this, *rules, name.bucket, name.key, current, record));
  }
  CO_TRY(co_await make_current(locked.info, name.key, current, record, mutation));
  const Change made{{EventKind::kUndelete, request.cause}, name.key, &record, &current};
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), made));
  co_return record.take_info(name.key);
}

async::Task<Status> ObjectStore::purge_soft_deleted(SoftDeletedName name) {
  const auto attempt = [&] { return impl_->try_purge_soft_deleted(name); };
  Status ended = co_await records::retry_on_race(attempt);
  co_return ended;
}

async::Task<Status> ObjectStore::Impl::try_purge_soft_deleted(const SoftDeletedName& name) {
  CO_TRY(check_names(name.bucket, name.key));
  const std::string placement = rows::placement(name.bucket, name.key);
  const async::KeyMutex::Guard guard = co_await keys.lock(placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await buckets.lock_bucket(name.bucket, name.key));
  store::Mutation seen;
  std::string row_key = row_of(name);
  CO_TRY_ASSIGN(const std::optional<store::Row> row,
                co_await read_row(placement, std::move(row_key), &seen));
  if (!row) co_return no_such_key(name.key);
  CO_TRY_ASSIGN(store::Mutation mutation, co_await ending(store, *row));
  for (auto& one : seen.seen) mutation.seen.push_back(std::move(one));
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), kNoChange));
  co_return Status();
}

async::Task<Status> purge_all_soft_deleted(store::Store& store, std::string bucket) {
  for (;;) {
    store::ScanRequest request = rows::with_prefix(rows::soft_deleted_prefix(bucket), kEndedAtOnce);
    CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await store.scan(std::move(request)));
    if (found.empty()) co_return Status();
    for (const store::Row& row : found) {
      CO_TRY_ASSIGN(store::Mutation mutation, co_await ending(store, row));
      CO_TRY(co_await commit_without_event(store, std::move(mutation)));
    }
  }
}

}  // namespace strata::object
