// ObjectStore::remove: deletes an object or version, or adds a delete marker.
#include <fmt/format.h>

#include "common/runtime/records/race_retry.h"
#include "objstore/object/conditions.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/replication_marks.h"
#include "objstore/object/store_impl.h"
#include "objstore/object/upload_removal.h"

namespace strata::object {
namespace {

// Counts a deletion that makes an older version current, from before its commit until after.
class Promotion {
 public:
  Promotion(std::atomic<uint64_t>& started, std::atomic<uint64_t>& ended) : ended_(ended) {
    started.fetch_add(1);
  }
  Promotion(const Promotion&) = delete;
  Promotion& operator=(const Promotion&) = delete;
  ~Promotion() { ended_.fetch_add(1); }

 private:
  std::atomic<uint64_t>& ended_;
};

Status check_removal_conditions(const RemoveRequest& request, const MaybeRecord& target) {
  std::optional<Validators> validators;
  if (is_object(target)) {
    validators = validators_of(*target);
  }
  TRY(check_write_conditions(request.conditions, validators));
  Extras nobodys;
  return decide(request.conditions, target, request.key, nobodys);
}

Status check_still_current(const RemoveRequest& request, const MaybeRecord& current) {
  if (!request.if_current) return {};
  const auto [generation, metageneration] = *request.if_current;
  if (current && current->stamp.value() == generation &&
      current->marks.metageneration == metageneration) {
    return {};
  }
  return Error(Code::kConflict, fmt::format("the current version of {} has changed", request.key));
}

Error has_snapshots(std::string_view key) {
  return Error(Code::kConflict, reason::kHasSnapshots,
               fmt::format("{} has snapshots: they go first, or with it", key));
}

Change change_that_ends(const RemoveRequest& request, const ObjectRecord& record) {
  if (tick_of_snapshot(record.version_id)) return kNoChange;
  return {{EventKind::kDelete, request.cause}, request.key, &record};
}

Removal removal_of(const ObjectRecord& record) {
  return {record.version_id, record.marks.delete_marker};
}

// Removes the current version and promotes the newest older one. The rows outlive the call.
Status end_current(const RemoveRequest& request, const ObjectRecord& current,
                   const std::vector<store::Row>& next, store::Mutation& mutation) {
  const std::string row = rows::object(request.bucket, request.key);
  if (next.empty()) {
    mutation.deletes.push_back(row);
    return {};
  }
  TRY_ASSIGN(ObjectRecord promoted, decode_object(next.front().value));
  if (promoted.version_id != kNullVersion) promoted.marks.null_stamp = current.marks.null_stamp;
  promoted.marks.snapshots = current.marks.snapshots;
  mutation.puts.push_back({row, encode(promoted)});
  mutation.deletes.push_back(next.front().key);
  return {};
}

// Removes the current version and puts a delete marker in its place, unless no older object would
// become current. The marker has its time, which tells since when the next version is noncurrent.
// Its id is never "null", which an older version may have.
Status end_without_promotion(const RemoveRequest& request, const ObjectRecord& current,
                             const std::vector<store::Row>& next, std::string marker_id,
                             store::Mutation& mutation) {
  if (next.empty()) return end_current(request, current, next, mutation);
  TRY_ASSIGN(const ObjectRecord older, decode_object(next.front().value));
  if (older.marks.delete_marker) return end_current(request, current, next, mutation);
  ObjectRecord marker;
  marker.stamp = current.stamp;
  marker.modified = current.modified;
  marker.version_id = std::move(marker_id);
  marker.extras.owner = request.owner;
  marker.marks.delete_marker = true;
  marker.marks.metageneration = current.marks.metageneration + 1;  // so that if_current fails
  marker.marks.null_stamp = current.marks.null_stamp;
  marker.marks.snapshots = current.marks.snapshots;
  mutation.puts.push_back({rows::object(request.bucket, request.key), encode(marker)});
  return {};
}

// Removes a noncurrent version.
void end_older(const RemoveRequest& request, const MaybeRecord& current, const ObjectRecord& older,
               store::Mutation& mutation) {
  mutation.deletes.push_back(row_of_older(request.bucket, request.key, older));
  if (older.version_id != kNullVersion || !current) return;
  ObjectRecord without = *current;
  without.marks.null_stamp.reset();
  mutation.puts.push_back({rows::object(request.bucket, request.key), encode(without)});
}

// Stores the event for a missing key. This deletion frees nothing, so on a full disk it goes
// without its event instead of using up the reserve. The arguments outlive the task.
async::Task<Status> commit_event_alone(store::Store& store, Buckets& buckets,
                                       const Buckets::LockedBucket& locked,
                                       const RemoveRequest& request, store::Mutation mutation) {
  {
    const auto space = co_await store.create_blob(mutation.placement, request.key.size());
    if (!space.ok() && space.error().code == Code::kNoSpace) co_return Status();
  }
  const Change made{{EventKind::kDelete, request.cause}, request.key};
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), made));
  co_return Status();
}

}  // namespace

// Permanently removes one version.
async::Task<Result<Removal>> ObjectStore::Impl::remove_version(const Buckets::LockedBucket& locked,
                                                               const RemoveRequest& request,
                                                               const MaybeRecord& current,
                                                               store::Mutation mutation) {
  CO_TRY_ASSIGN(
      const MaybeRecord target,
      co_await find_version(request.bucket, request.key, *request.version_id, current, &mutation));
  CO_TRY(check_removal_conditions(request, target));
  if (!target) co_return Removal{*request.version_id, false};
  if (request.if_noncurrent && target->version_id == current->version_id) {
    co_return current_again(request.key);
  }
  CO_TRY(check_removable(locked.info, *target, clock.wall_now(), request.bypass_governance));
  if (tick_of_snapshot(target->version_id)) {
    mutation.drops = target->blobs();  // snapshots are never soft-deleted
  } else {
    CO_TRY(co_await retire_version(locked.info, request.key, *target, mutation));
  }
  const Change made = change_that_ends(request, *target);
  if (target->version_id != current->version_id) {
    end_older(request, current, *target, mutation);
    if (target->marks.shares_blobs) {
      CO_TRY(co_await keep_shared(store, request.bucket, request.key, mutation));
    }
    CO_TRY(co_await buckets.commit(locked, std::move(mutation), made));
    co_return removal_of(*target);
  }
  std::vector<store::Row> next;
  if (versioning_of(locked.info) != Versioning::kNever) {
    store::ScanRequest scan;
    // All other versions are older. Starting at the current stamp skips the deleted rows of newer
    // versions, of which there may be thousands.
    scan.from = rows::version(request.bucket, request.key, current->stamp);
    scan.to = rows::prefix_end(rows::versions_prefix(request.bucket, request.key));
    scan.rows_max = 1;
    scan.placement = mutation.placement;
    CO_TRY_ASSIGN(next, co_await store.scan(std::move(scan)));
    for (const store::Row& row : next) mutation.seen.push_back({row.key, row});
  }
  if (request.promotes_older) {
    CO_TRY(end_current(request, *current, next, mutation));
  } else {
    std::string marker_id = make_version_id(current->stamp, random_u64(), random_u64());
    CO_TRY(end_without_promotion(request, *current, next, std::move(marker_id), mutation));
  }
  if (next.empty() && current->marks.snapshots) {
    CO_TRY(co_await remove_snapshots(request.bucket, request.key, mutation));
  } else if (current->marks.shares_blobs) {
    CO_TRY(co_await keep_shared(store, request.bucket, request.key, mutation));
  }
  const Promotion promotion(promotions_started, promotions_ended);
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), made));
  co_return removal_of(*target);
}

async::Task<Result<Removal>> ObjectStore::remove(RemoveRequest request) {
  CO_TRY(check_names(request.bucket, request.key));
  const auto attempt = [&] { return impl_->try_remove(request); };
  Result<Removal> removed = co_await records::retry_on_race(attempt);
  co_return std::move(removed);
}

async::Task<Result<Removal>> ObjectStore::Impl::try_remove(const RemoveRequest& request) {
  const std::string placement = rows::placement(request.bucket, request.key);
  const async::KeyMutex::Guard guard = co_await keys.lock(placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await buckets.lock_bucket(request.bucket, request.key));
  Result<Removal> removed = co_await remove_locked(locked, request);
  co_return std::move(removed);
}

async::Task<Result<Removal>> ObjectStore::Impl::remove_locked(const Buckets::LockedBucket& locked,
                                                              const RemoveRequest& request) {
  store::Mutation mutation;
  mutation.placement = rows::placement(request.bucket, request.key);
  CO_TRY_ASSIGN(const MaybeRecord current,
                co_await read_current(request.bucket, request.key, &mutation));
  CO_TRY(check_still_current(request, current));
  if (request.version_id) {
    Result<Removal> removed =
        co_await remove_version(locked, request, current, std::move(mutation));
    co_return std::move(removed);
  }
  CO_TRY(check_removal_conditions(request, current));
  // Azure deletes a blob that has only uncommitted blocks.
  if (request.discards_blocks && !is_object(current)) {
    CO_TRY(co_await discard_blocks(store, request.bucket, request.key, mutation));
    if (mutation.deletes.empty()) co_return no_such_key(request.key);
    CO_TRY(co_await buckets.commit(locked, std::move(mutation), kNoChange));
    co_return Removal{};
  }
  const bool for_good = versioning_of(locked.info) == Versioning::kNever;
  if (for_good && !current) {
    if (request.report_missing && locked.info.subscriptions) {
      CO_TRY(co_await commit_event_alone(store, buckets, locked, request, std::move(mutation)));
    }
    co_return Removal{};
  }
  if (for_good && request.snapshots != Snapshots::kOnly) {
    CO_TRY(check_removable(locked.info, *current, clock.wall_now(), request.bypass_governance));
    mutation.deletes.push_back(rows::object(request.bucket, request.key));
    CO_TRY(co_await retire_version(locked.info, request.key, *current, mutation));
  }
  const bool with_snapshots = for_good || request.snapshots != Snapshots::kFollow;
  if (current && current->marks.snapshots && with_snapshots) {
    CO_TRY_ASSIGN(const size_t ended,
                  co_await remove_snapshots(request.bucket, request.key, mutation));
    if (ended > 0 && request.snapshots == Snapshots::kForbid) co_return has_snapshots(request.key);
  } else if (current && current->marks.shares_blobs) {
    CO_TRY(co_await keep_shared(store, request.bucket, request.key, mutation));
  }
  if (for_good || request.snapshots == Snapshots::kOnly) {
    if (request.discards_blocks && request.snapshots != Snapshots::kOnly) {
      CO_TRY(co_await discard_blocks(store, request.bucket, request.key, mutation));
    }
    const Change made =
        request.snapshots == Snapshots::kOnly ? kNoChange : change_that_ends(request, *current);
    CO_TRY(co_await buckets.commit(locked, std::move(mutation), made));
    co_return Removal{};
  }
  ObjectRecord marker;
  marker.marks.delete_marker = true;
  marker.extras.owner = request.owner;
  // Each bucket has lifecycle rules of its own, so their markers are not replicated.
  if (request.cause != lifecycle_cause()) mark_new_version(locked.info, request.key, marker);
  CO_TRY(co_await make_current(locked.info, request.key, current, marker, mutation));
  // A tree stays frozen until it has all its markers. Deleting a row that is never there admits the
  // commit to a full drive.
  if (is_frozen(locked.info, KeyRange{request.key})) {
    mutation.deletes.push_back(rows::version(request.bucket, request.key, marker.stamp));
  }
  if (request.discards_blocks) {
    CO_TRY(co_await discard_blocks(store, request.bucket, request.key, mutation));
  }
  const Change made{{EventKind::kDeleteMarker, request.cause}, request.key, &marker, &current};
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), made));
  co_return removal_of(marker);
}

async::Task<Status> ObjectStore::remove(std::string bucket, std::string key,
                                        Conditions conditions) {
  RemoveRequest request;
  request.bucket = std::move(bucket);
  request.key = std::move(key);
  request.conditions = std::move(conditions);
  CO_TRY(co_await remove(std::move(request)));
  co_return Status();
}

}  // namespace strata::object
