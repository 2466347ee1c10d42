// Stores, takes over and ends the intent of a change of trees.
#include "objstore/object/tree_change.h"

#include "common/base/log.h"
#include "objstore/object/ignore_settings.h"
#include "objstore/object/tree_walk.h"
#include "objstore/store/lease_wait.h"

namespace strata::object {
namespace {

constexpr std::string_view kTreeLease = "directories";

async::Task<Result<std::optional<TreeIntent>>> read_intent(Buckets& buckets, std::string name) {
  const Result<BucketInfo> bucket = co_await buckets.find(std::move(name));
  if (bucket.ok()) co_return tree_intent_of(*bucket->settings);
  if (bucket.error().reason != reason::kNoSuchBucket) co_return bucket.error();
  co_return std::optional<TreeIntent>();
}

// Whether the tree `other` has the same bytes where `tree` has this key.
async::Task<Result<bool>> has_twin(ObjectStore::Impl& impl, const TreeName& tree,
                                   const std::string& key, const ObjectRecord& record,
                                   const TreeName& other) {
  const std::string other_key = other.path + key.substr(tree.path.size());
  CO_TRY_ASSIGN(const MaybeRecord twin, co_await impl.read_current(other.bucket, other_key));
  co_return is_object(twin) && twin->etag == record.etag;
}

// An object that can never be removed this way stays, or its tree would be frozen forever.
async::Task<Status> unless_hopeless(async::Task<Status> removal, std::string key) {
  const Status removed = co_await std::move(removal);
  if (removed.ok()) co_return removed;
  const Error& error = removed.error();
  if (error.code != Code::kCorrupt && error.code != Code::kTooLarge &&
      error.reason != reason::kLocked) {
    co_return removed;
  }
  log::warning("directory.object_left", {{"key", key}, {"error", error.to_string()}});
  co_return Status();
}

}  // namespace

async::Task<Result<TreeLock>> lock_trees(ObjectStore::Impl& impl,
                                         std::vector<std::string> buckets) {
  TreeLock lock;
  lock.guard = co_await impl.trees.lock(kTreeLease);
  std::string name(kTreeLease);
  CO_TRY_ASSIGN(lock.lease, co_await store::wait_for_lease(impl.store.peers(), std::move(name)));
  for (const std::string& bucket : buckets) CO_TRY(co_await TreeChange::recover(impl, bucket));
  co_return std::move(lock);
}

// With peers, this does not queue for the lease, which one of them may take again and again for
// other trees. The lease alone also excludes this server's tasks.
async::Task<Result<Buckets::LockedBucket>> ObjectStore::Impl::lock_after_tree_change(
    std::string bucket, KeyRange keys_wanted) {
  async::KeyMutex::Guard guard;
  if (store.coordinator() == nullptr) guard = co_await trees.lock(kTreeLease);
  const std::string name(kTreeLease);
  const Deadline end = Deadline::after(store::kLeaseWaitMax);
  for (Backoff pauses = store::kLeasePauses; !end.passed(std::chrono::steady_clock::now());) {
    const Result<std::unique_ptr<store::Lease>> lease = co_await store.peers().lease(name);
    if (!lease.ok() && lease.error().code != Code::kBusy) co_return lease.error();
    if (lease.ok()) CO_TRY(co_await TreeChange::recover(*this, bucket));
    CO_TRY_ASSIGN(Buckets::LockedBucket locked, co_await buckets.lock_bucket(bucket, std::nullopt));
    if (!is_frozen(locked.info, keys_wanted)) co_return std::move(locked);
    locked.guard.release();
    co_await async::sleep_until(Deadline::after(pauses.next()));
  }
  co_return Error(Code::kBusy, "the directory is being renamed or deleted; try again");
}

TreeChange::TreeChange(ObjectStore::Impl& impl, TreeIntent intent, const CauseSource* cause)
    : impl_(impl), intent_(std::move(intent)), cause_(cause) {
  intent_.holder = impl.random_u64();
}

bool TreeChange::spans_buckets() const noexcept {
  return intent_.is_move() && intent_.destination.bucket != intent_.source.bucket;
}

Status TreeChange::check_holder(const BucketSettings& settings, Step step) const {
  TRY_ASSIGN(const std::optional<TreeIntent> stored, tree_intent_of(settings));
  if (!stored && step == Step::kBegin) return {};
  if (stored && stored->id == intent_.id &&
      (step == Step::kTakeOver || stored->holder == intent_.holder)) {
    return {};
  }
  return Error(Code::kBusy, "the change of the directory was interrupted; try again");
}

async::Task<Status> TreeChange::store_intent(const std::string& bucket, Step step) {
  BucketEdit edit = [this, step](const BucketInfo& info, BucketSettings& settings) -> Status {
    TRY(check_holder(settings, step));
    // The source's bucket has the true stage, which the last holder may have advanced just now.
    if (step == Step::kTakeOver && info.name == intent_.source.bucket) {
      TRY_ASSIGN(std::optional<TreeIntent> stored, tree_intent_of(settings));
      stored->holder = intent_.holder;
      intent_ = std::move(*stored);
    }
    settings.set(BucketSetting::kTreeIntent,
                 step == Step::kEnd ? std::nullopt : std::optional(encode(intent_)));
    return {};
  };
  Status done = co_await impl_.buckets.edit(bucket, std::move(edit));
  co_return done;
}

async::Task<Status> TreeChange::begin() {
  intent_.id = intent_.holder;
  CO_TRY(co_await store_intent(intent_.source.bucket, Step::kBegin));
  if (spans_buckets()) CO_TRY(co_await store_intent(intent_.destination.bucket, Step::kBegin));
  co_return Status();
}

async::Task<Status> TreeChange::advance(TreeIntent::Stage stage) {
  intent_.stage = stage;
  return store_intent(intent_.source.bucket, Step::kUpdate);
}

// The source's intent depends on the destination's root, so that stays frozen longer.
async::Task<Status> TreeChange::end() {
  CO_TRY(co_await store_intent(intent_.source.bucket, Step::kEnd));
  if (spans_buckets()) CO_TRY(co_await store_intent(intent_.destination.bucket, Step::kEnd));
  co_return Status();
}

async::Task<Result<Buckets::LockedBucket>> TreeChange::lock_bucket(const std::string& bucket) {
  CO_TRY_ASSIGN(Buckets::LockedBucket locked,
                co_await impl_.buckets.lock_bucket(bucket, std::nullopt));
  CO_TRY(check_holder(*locked.info.settings, Step::kUpdate));
  co_return std::move(locked);
}

async::Task<Status> TreeChange::remove_original(std::string key) {
  CO_TRY_ASSIGN(const MaybeRecord record, co_await impl_.read_current(intent_.source.bucket, key));
  if (!is_object(record)) co_return Status();
  // The intent alone deletes nothing: a restored drive can bring back one that has ended.
  bool confirmed = record->stamp.value() <= intent_.generation;
  if (intent_.is_move()) {
    CO_TRY_ASSIGN(confirmed,
                  co_await has_twin(impl_, intent_.source, key, *record, intent_.destination));
  }
  if (!confirmed) co_return Status();
  RemoveRequest request;
  request.bucket = intent_.source.bucket;
  request.key = std::move(key);
  request.owner = intent_.owner;
  request.cause = cause_;
  request.discards_blocks = true;
  CO_TRY_ASSIGN(Buckets::LockedBucket locked, co_await lock_bucket(request.bucket));
  // Retention was checked before the commit, and a policy set since then comes too late.
  ignore_settings(locked.info, {BucketSetting::kRetentionPolicy});
  if (intent_.is_move()) ignore_settings(locked.info, {BucketSetting::kSoftDelete});
  CO_TRY(co_await impl_.remove_locked(locked, request));
  co_return Status();
}

async::Task<Status> TreeChange::remove_source() {
  const TreeName& source = intent_.source;
  const KeyVisitor remove = [this](const std::string& key) {
    return unless_hopeless(remove_original(key), key);
  };
  if (intent_.recursive) CO_TRY(co_await visit_below(impl_, source, remove));
  CO_TRY(co_await remove(source.path));
  co_return Status();
}

// No client could read the copy, so nothing protects or keeps it.
async::Task<Status> TreeChange::remove_copy(std::string key) {
  RemoveRequest request;
  request.bucket = intent_.destination.bucket;
  request.key = std::move(key);
  request.cause = cause_;
  CO_TRY_ASSIGN(Buckets::LockedBucket locked, co_await lock_bucket(request.bucket));
  ignore_settings(locked.info, {BucketSetting::kRetentionPolicy, BucketSetting::kSoftDelete});
  store::Mutation mutation;
  mutation.placement = rows::placement(request.bucket, request.key);
  CO_TRY_ASSIGN(MaybeRecord copy,
                co_await impl_.read_current(request.bucket, request.key, &mutation));
  if (!is_object(copy)) co_return Status();
  CO_TRY_ASSIGN(const bool confirmed,
                co_await has_twin(impl_, intent_.destination, request.key, *copy, intent_.source));
  if (!confirmed) co_return Status();
  copy->extras.retention.reset();
  copy->extras.legal_hold.reset();
  copy->extras.event_hold.reset();
  request.version_id = copy->version_id;
  CO_TRY(co_await impl_.remove_version(locked, request, copy, std::move(mutation)));
  co_return Status();
}

async::Task<Result<bool>> TreeChange::has_new_root() {
  const TreeName& tree = intent_.destination;
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked, co_await lock_bucket(tree.bucket));
  store::Mutation mutation;
  mutation.placement = rows::placement(tree.bucket, tree.path);
  CO_TRY_ASSIGN(const MaybeRecord root,
                co_await impl_.read_current(tree.bucket, tree.path, &mutation));
  if (!is_object(root) || root->stamp.value() == intent_.generation) co_return false;
  // A failed commit may be readable without being durable, and the source is about to go.
  mutation.puts.push_back({rows::object(tree.bucket, tree.path), encode(*root)});
  // This row is never there. Its deletion admits the commit to a full drive.
  mutation.deletes.push_back(rows::version(tree.bucket, tree.path, root->stamp));
  CO_TRY(co_await impl_.buckets.commit(locked, std::move(mutation), kNoChange));
  co_return true;
}

async::Task<Status> TreeChange::finish_or_undo() {
  using Stage = TreeIntent::Stage;
  if (intent_.stage == Stage::kCopying) {
    CO_TRY_ASSIGN(const bool committed, co_await has_new_root());
    // The decision is stored first: a root whose commit failed may still show up later.
    CO_TRY(co_await advance(committed ? Stage::kRemoving : Stage::kUndoing));
  }
  if (intent_.stage == Stage::kRemoving) CO_TRY(co_await remove_source());
  if (intent_.stage == Stage::kUndoing && intent_.recursive) {
    const KeyVisitor remove = [this](const std::string& key) {
      return unless_hopeless(remove_copy(key), key);
    };
    CO_TRY(co_await visit_below(impl_, intent_.destination, remove));
  }
  co_return Status();
}

async::Task<Result<bool>> TreeChange::take_over(const std::string& bucket) {
  CO_TRY_ASSIGN(const std::optional<TreeIntent> stored,
                co_await read_intent(impl_.buckets, bucket));
  if (!stored || stored->id != intent_.id) co_return false;
  CO_TRY(co_await store_intent(bucket, Step::kTakeOver));
  co_return true;
}

async::Task<Status> TreeChange::recover(ObjectStore::Impl& impl, std::string bucket,
                                        const CauseSource* cause) {
  CO_TRY_ASSIGN(const std::optional<TreeIntent> found, co_await read_intent(impl.buckets, bucket));
  if (!found) co_return Status();
  TreeChange change(impl, *found, cause);
  CO_TRY_ASSIGN(const bool has_source, co_await change.take_over(found->source.bucket));
  bool has_destination = has_source;
  if (change.spans_buckets()) {
    CO_TRY_ASSIGN(has_destination, co_await change.take_over(found->destination.bucket));
  }
  if (has_source) {
    // A destination without the intent was never frozen, or its bucket was deleted while empty.
    if (has_destination) CO_TRY(co_await change.finish_or_undo());
    CO_TRY(co_await change.store_intent(found->source.bucket, Step::kEnd));
  }
  if (has_destination && change.spans_buckets()) {
    CO_TRY(co_await change.store_intent(found->destination.bucket, Step::kEnd));
  }
  co_return Status();
}

}  // namespace strata::object
