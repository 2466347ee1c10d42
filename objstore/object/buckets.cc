// Creates, updates, deletes, lists and caches buckets.
#include "objstore/object/buckets.h"

#include <fmt/format.h>

#include <algorithm>

#include "objstore/object/bucket_config/replication.h"
#include "objstore/object/records/bucket_record.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"
#include "objstore/object/upload_removal.h"

namespace strata::object {

namespace {

// With peers, a count is used until this server has added this fraction of it, or of the space
// below the limit. That bounds both the rows read per creation and the excess over the limit.
constexpr size_t kRecountDivisor = 16;

BucketInfo info_of(std::string name, BucketRecord record) {
  return {std::move(name), record.created, std::move(record.region), std::move(record.owner),
          std::make_shared<const BucketSettings>(std::move(record.settings))};
}

// Parse subscriptions and replication before caching a bucket: its commits depend on them.
Status read_event_rules(BucketInfo& info) {
  info.replication.reset();
  if (const std::string* const stored = info.settings->find(BucketSetting::kReplication)) {
    TRY_ASSIGN(bucket_config::Replication rules, bucket_config::read_replication(*stored));
    info.replication = std::make_shared<const bucket_config::Replication>(std::move(rules));
  }
  TRY_ASSIGN(std::vector<Subscription> all, subscriptions_in(*info.settings));
  info.subscriptions.reset();
  if (all.empty()) return {};
  info.subscriptions = std::make_shared<const std::vector<Subscription>>(std::move(all));
  return {};
}

async::Task<Status> commit_alone(store::Store& store, store::Mutation mutation) {
  CO_TRY(co_await commit_without_event(store, std::move(mutation)));
  co_return Status();
}

bool has_tree_intent(const BucketInfo& bucket) noexcept {
  return bucket.settings->find(BucketSetting::kTreeIntent) != nullptr;
}

BucketRecord record_of(const BucketInfo& info) {
  return {info.created, info.region, info.owner, *info.settings};
}

async::Task<Result<std::vector<store::Row>>> bucket_rows(store::Store& store) {
  store::ScanRequest request = rows::with_prefix(rows::buckets_prefix(), store::kScanRowsMax);
  std::vector<store::Row> all;
  for (;;) {
    CO_TRY_ASSIGN(std::vector<store::Row> page, co_await store.scan(request));
    for (store::Row& row : page) all.push_back(std::move(row));
    if (page.size() < request.rows_max) co_return std::move(all);
    request.from = all.back().key + '\0';
  }
}

}  // namespace

// An intent that does not decode freezes everything, and the wait for it reports the damage.
bool is_frozen(const BucketInfo& bucket, KeyRange keys) {
  if (!has_tree_intent(bucket)) return false;
  const Result<std::optional<TreeIntent>> intent = tree_intent_of(*bucket.settings);
  return !intent.ok() || (*intent)->overlaps(bucket.name, keys);
}

Error no_such_bucket(std::string_view name) {
  return Error(Code::kNotFound, reason::kNoSuchBucket, fmt::format("there is no bucket {}", name));
}

Buckets::Buckets(store::Store& store, const io::Clock& clock, TreeWait tree_wait)
    : store_(store), clock_(clock), tree_wait_(std::move(tree_wait)), outbox_(store, clock) {
  store.peers().subscribe(std::string(kBucketTopic),
                          [this](std::string name) { return invalidate(std::move(name)); });
}

Buckets::~Buckets() {
  store_.peers().subscribe(std::string(kBucketTopic), nullptr);
}

async::Task<void> Buckets::invalidate(std::string name) {
  if (name.empty()) {
    // Broadcasts may have been missed: drain all buckets and clear the cache.
    for (AsyncSharedMutex& stripe : locks_.all()) {
      const AsyncSharedMutex::Guard guard = co_await stripe.lock_exclusive();
      for (const std::string& bucket : known_names()) {
        if (&locks_.of(bucket) == &stripe) forget(bucket);
      }
    }
    co_return;
  }
  const AsyncSharedMutex::Guard guard = co_await locks_.of(name).lock_exclusive();
  forget(name);
}

std::optional<BucketInfo> Buckets::known(const std::string& name) const {
  const ReaderLock lock(known_mutex_);
  const auto found = known_.find(name);
  if (found == known_.end()) return std::nullopt;
  return found->second;
}

bool Buckets::is_known_without_intent(const std::string& name) const {
  const ReaderLock lock(known_mutex_);
  const auto found = known_.find(name);
  return found != known_.end() && !has_tree_intent(found->second);
}

void Buckets::remember(const BucketInfo& info) {
  const MutexLock lock(known_mutex_);
  known_.insert_or_assign(info.name, info);
}

std::vector<std::string> Buckets::known_names() const {
  const ReaderLock lock(known_mutex_);
  std::vector<std::string> names;
  names.reserve(known_.size());
  for (const auto& [name, info] : known_) names.push_back(name);
  return names;
}

void Buckets::forget(const std::string& name) {
  const MutexLock lock(known_mutex_);
  known_.erase(name);
  forgotten_.fetch_add(1);
}

async::Task<Result<BucketInfo>> Buckets::find_locked(std::string name) {
  if (std::optional<BucketInfo> info = known(name)) co_return std::move(*info);
  // Check the marker first, so that the bucket's row includes any change that ends in between.
  CO_TRY(co_await check_no_change(store_, name));
  Result<BucketInfo> found = co_await find_to_change(std::move(name));
  co_return std::move(found);
}

async::Task<Result<BucketInfo>> Buckets::find_to_change(std::string name) {
  if (std::optional<BucketInfo> info = known(name)) co_return std::move(*info);
  std::string row_key = rows::bucket(name);
  CO_TRY_ASSIGN(std::optional<store::Row> row, co_await store_.get(name, std::move(row_key)));
  if (!row) co_return no_such_bucket(name);
  CO_TRY_ASSIGN(BucketRecord record, decode_bucket(row->value));
  BucketInfo info = info_of(std::move(name), std::move(record));
  CO_TRY(read_event_rules(info));
  remember(info);
  co_return std::move(info);
}

async::Task<Result<BucketInfo>> Buckets::find(std::string name) {
  CO_TRY(check_bucket_name(name));
  if (std::optional<BucketInfo> info = known(name)) co_return std::move(*info);
  CO_TRY_ASSIGN(LockedBucket locked, co_await this->lock_bucket(std::move(name), std::nullopt));
  co_return std::move(locked.info);
}

async::Task<Result<Buckets::LockedBucket>> Buckets::lock_bucket(std::string bucket,
                                                                std::optional<KeyRange> keys) {
  std::optional<ChangeWait> wait;
  while (true) {
    LockedBucket locked;
    locked.guard = co_await locks_.of(bucket).lock_shared();
    Result<BucketInfo> found = co_await find_locked(bucket);
    if (found.ok() && keys && is_frozen(*found, *keys)) {
      locked.guard.release();
      Result<LockedBucket> later = co_await tree_wait_(std::move(bucket), *keys);
      co_return std::move(later);
    }
    if (found.ok()) {
      locked.info = std::move(*found);
      co_return std::move(locked);
    }
    if (found.error().reason != kReasonBucketChanging) co_return std::move(found).error();
    locked.guard.release();
    if (!wait) wait.emplace(store_, bucket);
    CO_TRY(co_await wait->next());
  }
}

async::Task<Status> Buckets::commit(const LockedBucket& locked, store::Mutation mutation,
                                    Change change) {
  if (change.reason.kind && outbox_.concerns(locked.info)) {
    return outbox_.commit(locked.info, std::move(mutation), change);
  }
  return commit_alone(store_, std::move(mutation));
}

async::Task<Result<size_t>> Buckets::count() {
  if (count_ && store_.coordinator() == nullptr) co_return *count_;
  if (count_ && *count_ < kBucketsMax && count_uses_left_ > 0) {
    --count_uses_left_;
    co_return *count_;
  }
  CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await bucket_rows(store_));
  const size_t space = kBucketsMax - std::min(found.size(), kBucketsMax);
  count_uses_left_ = std::min(found.size(), space) / kRecountDivisor;
  count_ = found.size();
  co_return *count_;
}

async::Task<Status> Buckets::create(CreateBucketRequest request) {
  const std::string name = request.name;
  CO_TRY(check_bucket_name(name));
  if (request.region.size() > kRegionBytesMax || request.owner.size() > kAccountBytesMax) {
    co_return Error(Code::kInvalidArgument,
                    fmt::format("a region's name has at most {} bytes, an account's number {}",
                                kRegionBytesMax, kAccountBytesMax));
  }
  const AsyncSharedMutex::Guard administration = co_await administration_.lock_exclusive();
  CO_TRY_ASSIGN(const BucketChange change, co_await BucketChange::begin_new(store_));
  const AsyncSharedMutex::Guard guard = co_await locks_.of(name).lock_exclusive();
  Result<BucketInfo> existing = co_await find_to_change(name);
  if (existing.ok()) {
    if (existing->owner != request.owner) {
      co_return Error(Code::kAlreadyExists, reason::kBucketOfAnother,
                      fmt::format("the name {} is taken by another account", name));
    }
    co_return Error(Code::kAlreadyExists, reason::kBucketExists,
                    fmt::format("the bucket {} exists already and is yours", name));
  }
  if (existing.error().code != Code::kNotFound) co_return std::move(existing).error();
  CO_TRY_ASSIGN(const size_t buckets, co_await count());
  if (buckets >= kBucketsMax) {
    co_return Error(Code::kTooLarge, reason::kTooManyBuckets,
                    fmt::format("there are {} buckets already: delete one first", buckets));
  }
  BucketInfo info =
      info_of(name, BucketRecord{clock_.wall_now(), std::move(request.region),
                                 std::move(request.owner), std::move(request.settings)});
  CO_TRY(read_event_rules(info));
  store::Mutation mutation;
  mutation.placement = name;
  // The lease may have run out since the name was found free.
  mutation.seen.push_back({rows::bucket(name), std::nullopt});
  mutation.puts.push_back({rows::bucket(name), encode(record_of(info))});
  count_.reset();  // a commit that fails may still have happened: count again
  CO_TRY(co_await commit_without_event(store_, std::move(mutation)));
  count_ = buckets + 1;
  remember(info);
  co_return Status();
}

async::Task<Result<bool>> Buckets::has_rows(std::string head) {
  store::ScanRequest request = rows::with_prefix(std::move(head), 1);
  CO_TRY_ASSIGN(std::vector<store::Row> found, co_await store_.scan(std::move(request)));
  co_return !found.empty();
}

async::Task<Status> Buckets::remove(std::string name, ObjectStore::Markers markers) {
  CO_TRY(check_bucket_name(name));
  constexpr KeyRange kAll{.is_prefix = true};
  CO_TRY(co_await lock_bucket(name, kAll));  // what a crash left of a removed tree is no content
  const AsyncSharedMutex::Guard administration = co_await administration_.lock_exclusive();
  CO_TRY_ASSIGN(BucketChange change, co_await BucketChange::begin(store_, name));
  const Status removed = co_await remove_locked(std::move(name), markers, change);
  if (!removed.ok()) co_await change.cancel();
  co_return removed;
}

async::Task<Result<bool>> Buckets::walk_markers(std::string head, bool end_them) {
  store::ScanRequest request;
  request.to = rows::prefix_end(head);
  request.from = std::move(head);
  for (;;) {
    CO_TRY_ASSIGN(const std::vector<store::Row> found, co_await store_.scan(request));
    for (const store::Row& row : found) {
      CO_TRY_ASSIGN(const ListedObject listed, decode_listed({}, row.value));
      if (!listed.delete_marker) co_return false;
      if (!end_them) continue;
      const std::optional<rows::RowName> name = rows::parse(row.key);
      if (!name) co_return Error(Code::kCorrupt, "a row among the objects has no object's name");
      store::Mutation mutation;
      mutation.placement = rows::placement(name->bucket, name->key);
      mutation.deletes.push_back(row.key);
      CO_TRY(co_await commit_without_event(store_, std::move(mutation)));
    }
    if (found.size() < request.rows_max) co_return true;
    request.from = found.back().key + '\0';
  }
}

async::Task<Status> Buckets::remove_markers(std::string name) {
  for (const bool end_them : {false, true}) {
    for (const auto head : {rows::objects_prefix, static_cast<std::string (*)(std::string_view)>(
                                                      rows::versions_prefix)}) {
      CO_TRY_ASSIGN(const bool only_markers, co_await walk_markers(head(name), end_them));
      if (!only_markers) co_return Status();
    }
  }
  co_return Status();
}

async::Task<Status> Buckets::remove_locked(std::string name, ObjectStore::Markers markers,
                                           const BucketChange& change) {
  const AsyncSharedMutex::Guard guard = co_await locks_.of(name).lock_exclusive();
  CO_TRY(co_await find_to_change(name));
  if (markers == ObjectStore::Markers::kRemove) CO_TRY(co_await remove_markers(name));
  std::string objects = rows::objects_prefix(name);
  CO_TRY_ASSIGN(const bool has_objects, co_await has_rows(std::move(objects)));
  std::string versions = rows::versions_prefix(name);
  CO_TRY_ASSIGN(const bool has_versions, co_await has_rows(std::move(versions)));
  std::string snapshots = rows::snapshots_prefix(name);
  CO_TRY_ASSIGN(const bool has_snapshots, co_await has_rows(std::move(snapshots)));
  if (has_objects || has_versions || has_snapshots) {
    co_return Error(Code::kConflict, reason::kBucketNotEmpty,
                    fmt::format("the bucket {} still holds objects, versions of objects or delete "
                                "markers: delete them first",
                                name));
  }
  // Remove these first, so that a later bucket of the same name cannot inherit them.
  CO_TRY(co_await remove_all_uploads(store_, name));
  CO_TRY(co_await purge_all_soft_deleted(store_, name));
  store::Mutation mutation;
  mutation.placement = name;
  mutation.deletes.push_back(rows::bucket(name));
  change.end_with(mutation);
  const std::optional<size_t> before = count_;
  count_.reset();
  forget(name);
  CO_TRY(co_await commit_without_event(store_, std::move(mutation)));
  if (before && *before > 0) count_ = *before - 1;
  co_return Status();
}

async::Task<Status> Buckets::set(std::string name, BucketSetting kind,
                                 std::optional<std::string> document, BucketCheck check) {
  CO_TRY(check_bucket_name(name));
  if (document && document->size() > kBucketSettingBytesMax) {
    co_return Error(Code::kTooLarge,
                    fmt::format("a bucket's {} document has at most {} bytes",
                                bucket_setting_name(kind), kBucketSettingBytesMax));
  }
  BucketEdit set_one = [&](const BucketInfo& info, BucketSettings& settings) -> Status {
    if (check) TRY(check(info));
    settings.set(kind, std::move(document));
    return {};
  };
  Status done = co_await edit(std::move(name), std::move(set_one));
  co_return done;
}

async::Task<Status> Buckets::change(std::string name, const InfoChange& edit) {
  AsyncSharedMutex::Guard administration;
  if (store_.coordinator() != nullptr) administration = co_await administration_.lock_exclusive();
  CO_TRY_ASSIGN(BucketChange change, co_await BucketChange::begin(store_, name));
  const Status done = co_await change_locked(std::move(name), edit, change);
  if (!done.ok()) co_await change.cancel();
  co_return done;
}

async::Task<Status> Buckets::change_locked(std::string name, const InfoChange& edit,
                                           const BucketChange& change) {
  const AsyncSharedMutex::Guard guard = co_await locks_.of(name).lock_exclusive();
  CO_TRY_ASSIGN(BucketInfo info, co_await find_to_change(std::move(name)));
  const bool had_intent = has_tree_intent(info);
  CO_TRY(edit(info));
  CO_TRY(read_event_rules(info));
  store::Mutation mutation;
  mutation.placement = info.name;
  mutation.puts.push_back({rows::bucket(info.name), encode(record_of(info))});
  change.end_with(mutation);
  // A full drive takes only commits that delete a row, even a missing one. Removing a tree must
  // work.
  if (mutation.deletes.empty() && (had_intent || has_tree_intent(info))) {
    mutation.deletes.push_back(rows::bucket_change(info.name));
  }
  // A failed commit may still have been applied, so drop the cached record first.
  forget(info.name);
  CO_TRY(co_await commit_without_event(store_, std::move(mutation)));
  remember(info);
  co_return Status();
}

async::Task<Status> Buckets::set_owner(std::string name, std::string owner) {
  CO_TRY(check_bucket_name(name));
  if (owner.size() > kAccountBytesMax) {
    co_return Error(Code::kInvalidArgument, "that is no account's number");
  }
  const InfoChange edit = [&owner](BucketInfo& info) -> Status {
    info.owner = std::move(owner);
    return {};
  };
  Status done = co_await change(std::move(name), edit);
  co_return done;
}

async::Task<Result<std::vector<BucketInfo>>> Buckets::list() {
  CO_TRY_ASSIGN(std::vector<store::Row> found, co_await bucket_rows(store_));
  std::vector<BucketInfo> buckets;
  buckets.reserve(found.size());
  for (store::Row& row : found) {
    CO_TRY_ASSIGN(BucketRecord record, decode_bucket(row.value));
    buckets.push_back(info_of(row.key.substr(rows::buckets_prefix().size()), std::move(record)));
    CO_TRY(read_event_rules(buckets.back()));
  }
  co_return std::move(buckets);
}

}  // namespace strata::object
