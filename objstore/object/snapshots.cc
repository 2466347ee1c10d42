// Creates and lists object snapshots: read-only versions that share the object's blobs.
#include <algorithm>
#include <iterator>

#include "common/runtime/records/race_retry.h"
#include "objstore/object/composed_objects.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

namespace {

constexpr uint64_t kTicksInMillisecond = 10'000;

struct SnapshotOps {
  ObjectStore::Impl& impl;

  // Returns a tick that no snapshot of the key uses yet.
  async::Task<Result<uint64_t>> next_tick(const SnapshotRequest& request,
                                          store::Mutation& mutation) {
    const int64_t now_ms = impl.clock.wall_now().time_since_epoch().count();
    uint64_t tick = static_cast<uint64_t>(std::max<int64_t>(now_ms, 1)) * kTicksInMillisecond;
    store::ScanRequest newest = rows::with_prefix(
        rows::snapshots_prefix(request.bucket, request.key), 1, mutation.placement);
    CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await impl.store.scan(std::move(newest)));
    if (!found.empty()) {
      const std::optional<rows::RowName> name = rows::parse(found.front().key);
      if (!name) co_return Error(Code::kCorrupt, "a row among the snapshots has no such name");
      tick = std::max(tick, name->tick + 1);
    }
    // A peer may choose the same tick.
    mutation.seen.push_back({rows::snapshot(request.bucket, request.key, tick), std::nullopt});
    co_return tick;
  }

  async::Task<Result<ObjectInfo>> attempt(const SnapshotRequest& request) {
    store::Mutation mutation;
    mutation.placement = rows::placement(request.bucket, request.key);
    const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
    CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                  co_await impl.buckets.lock_bucket(request.bucket, request.key));
    CO_TRY_ASSIGN(MaybeRecord current,
                  co_await impl.read_current(request.bucket, request.key, &mutation));
    if (!is_object(current)) co_return no_such_key(request.key);
    ObjectRecord kept = *current;
    CO_TRY(check_replacement(request.conditions, current, request.key, kept.extras));
    CO_TRY_ASSIGN(const uint64_t tick, co_await next_tick(request, mutation));
    if (request.metadata) {
      kept.attributes.user_metadata = *request.metadata;
      CO_TRY(check_attributes(kept.attributes));
    }
    kept.version_id = snapshot_id(tick);
    kept.extras.replication.reset();
    kept.marks.null_stamp.reset();
    kept.marks.snapshots = false;
    kept.marks.shares_blobs = true;
    current->marks.snapshots = true;
    current->marks.shares_blobs = true;
    mutation.puts.push_back({rows::object(request.bucket, request.key), encode(*current)});
    mutation.puts.push_back({rows::snapshot(request.bucket, request.key, tick), encode(kept)});
    const Change made{{EventKind::kSnapshot, request.cause}, request.key, &kept};
    CO_TRY(co_await impl.buckets.commit(locked, std::move(mutation), made));
    co_return kept.take_info(request.key);
  }
};

}  // namespace

async::Task<Result<std::vector<store::Row>>> snapshot_rows(store::Store& store, std::string bucket,
                                                           std::string key) {
  store::ScanRequest scan = rows::with_prefix(rows::snapshots_prefix(bucket, key),
                                              store::kScanRowsMax, rows::placement(bucket, key));
  std::vector<store::Row> all;
  while (all.size() <= store::kMutationRowsMax) {
    CO_TRY_ASSIGN(std::vector<store::Row> page, co_await store.scan(scan));
    const bool last = page.size() < scan.rows_max;
    std::ranges::move(page, std::back_inserter(all));
    if (last) break;
    scan.from = all.back().key + '\0';
  }
  co_return std::move(all);
}

async::Task<Result<ObjectInfo>> ComposedObjects::snapshot(SnapshotRequest request) {
  CO_TRY(check_names(request.bucket, request.key));
  SnapshotOps ops{impl_};
  const auto attempt = [&] { return ops.attempt(request); };
  Result<ObjectInfo> made = co_await records::retry_on_race(attempt);
  co_return std::move(made);
}

async::Task<Result<std::vector<ObjectInfo>>> ComposedObjects::snapshots(std::string bucket,
                                                                        std::string key) {
  CO_TRY(check_names(bucket, key));
  CO_TRY_ASSIGN(const std::vector<store::Row> found,
                co_await snapshot_rows(impl_.store, bucket, key));
  std::vector<ObjectInfo> infos;
  infos.reserve(found.size());
  for (auto row = found.rbegin(); row != found.rend(); ++row) {
    CO_TRY_ASSIGN(ObjectRecord record, decode_object(row->value, ObjectDepth::kSummary));
    infos.push_back(record.take_info(key));
  }
  co_return std::move(infos);
}

}  // namespace strata::object
