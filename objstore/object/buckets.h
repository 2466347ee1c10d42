// Buckets: stores and caches bucket records, and serializes commits against bucket deletion.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/base/mutex.h"
#include "common/runtime/async/task.h"
#include "common/runtime/io/clock.h"
#include "objstore/object/bucket_change.h"
#include "objstore/object/bucket_locks.h"
#include "objstore/object/object_store.h"
#include "objstore/object/outbox.h"
#include "objstore/object/records/tree_intent.h"
#include "objstore/object/records/types.h"
#include "objstore/store/store.h"

namespace strata::object {

// Thread rule: every method from any event loop.
class Buckets {
 public:
  // A bucket under its shared lock: it cannot be deleted or reconfigured while this lives.
  struct LockedBucket {
    AsyncSharedMutex::Guard guard;
    BucketInfo info;
  };
  // Locks a bucket once none of the keys is frozen.
  using TreeWait =
      std::function<async::Task<Result<LockedBucket>>(std::string bucket, KeyRange keys)>;

  // The store and the clock outlive this.
  Buckets(store::Store& store, const io::Clock& clock, TreeWait tree_wait);
  ~Buckets();
  Buckets(const Buckets&) = delete;
  Buckets& operator=(const Buckets&) = delete;

  [[nodiscard]] async::Task<Status> create(CreateBucketRequest request);
  [[nodiscard]] async::Task<Status> remove(std::string name, ObjectStore::Markers markers);
  // See ObjectStore::set_bucket_setting.
  [[nodiscard]] async::Task<Status> set(std::string name, BucketSetting kind,
                                        std::optional<std::string> document, BucketCheck check);
  // See ObjectStore::edit_bucket.
  [[nodiscard]] async::Task<Status> edit(std::string name, BucketEdit edit);
  // See ObjectStore::set_bucket_owner.
  [[nodiscard]] async::Task<Status> set_owner(std::string name, std::string owner);
  // kNotFound/no_such_bucket, or kInvalidArgument for what cannot be a bucket's name.
  [[nodiscard]] async::Task<Result<BucketInfo>> find(std::string name);
  // See ObjectStore::wipe.
  [[nodiscard]] async::Task<Status> wipe(const WipeRequest& request);
  // Sorted by name.
  [[nodiscard]] async::Task<Result<std::vector<BucketInfo>>> list();

  // While it holds the result, a task may read and commit but must not wait for another lock.
  // With keys, which outlive the task, this waits while a frozen tree has one of them.
  [[nodiscard]] async::Task<Result<LockedBucket>> lock_bucket(std::string bucket,
                                                              std::optional<KeyRange> keys);
  [[nodiscard]] async::Task<Result<LockedBucket>> lock_bucket(std::string bucket,
                                                              const std::string& key) {
    return lock_bucket(std::move(bucket), KeyRange{key});
  }
  // Runs `read`, perhaps twice, so that it sees no unfinished change of a tree. It returns a task
  // that takes no lock and reads only these keys. The arguments outlive the task.
  template <typename Read>
  auto read_settled(const std::string& bucket, KeyRange keys, Read read) -> decltype(read()) {
    const uint64_t before = forgotten_.load();
    if (is_known_without_intent(bucket)) {
      auto outcome = co_await read();
      if (forgotten_.load() == before) co_return std::move(outcome);
    }
    CO_TRY(check_bucket_name(bucket));
    CO_TRY_ASSIGN(const LockedBucket locked, co_await lock_bucket(bucket, keys));
    auto settled = co_await read();
    co_return std::move(settled);
  }
  // Commits the mutation together with the change's events: see Outbox::commit. Every commit inside
  // a bucket goes through here, so that a bucket found empty stays empty while it is deleted.
  [[nodiscard]] async::Task<Status> commit(const LockedBucket& locked, store::Mutation mutation,
                                           Change change);
  [[nodiscard]] Outbox& outbox() noexcept { return outbox_; }

 private:
  [[nodiscard]] std::optional<BucketInfo> known(const std::string& name) const;
  [[nodiscard]] bool is_known_without_intent(const std::string& name) const;
  void remember(const BucketInfo& info);
  void forget(const std::string& name);
  [[nodiscard]] std::vector<std::string> known_names() const;
  // Looks in the cache, then in the store. The caller holds the bucket's lock; on
  // kReasonBucketChanging it must unlock, wait and retry.
  [[nodiscard]] async::Task<Result<BucketInfo>> find_locked(std::string name);
  // The same, for the task that is changing or creating the bucket.
  [[nodiscard]] async::Task<Result<BucketInfo>> find_to_change(std::string name);
  // Called when a peer changes the bucket: waits for local operations in it and drops it from the
  // cache. An empty name means all buckets.
  [[nodiscard]] async::Task<void> invalidate(std::string name);
  [[nodiscard]] async::Task<Status> remove_locked(std::string name, ObjectStore::Markers markers,
                                                  const BucketChange& change);
  // Removes all delete markers, if the bucket holds nothing else. The caller holds its lock
  // exclusively.
  [[nodiscard]] async::Task<Status> remove_markers(std::string name);
  // Walks the version rows with the prefix `head`. False if any is not a delete marker.
  [[nodiscard]] async::Task<Result<bool>> walk_markers(std::string head, bool end_them);
  using InfoChange = std::function<Status(BucketInfo& info)>;
  [[nodiscard]] async::Task<Status> change(std::string name, const InfoChange& edit);
  [[nodiscard]] async::Task<Status> change_locked(std::string name, const InfoChange& edit,
                                                  const BucketChange& change);
  [[nodiscard]] async::Task<Result<bool>> has_rows(std::string head);
  // The number of buckets, for one creation. It may lack recent changes by peers, but not if it is
  // at the limit. The caller holds administration_.
  [[nodiscard]] async::Task<Result<size_t>> count();

  store::Store& store_;
  const io::Clock& clock_;
  const TreeWait tree_wait_;
  Outbox outbox_;
  BucketLocks locks_;
  // Serializes creation and deletion, to enforce the limit on buckets; in a shared store, all
  // bucket changes. Taken before a bucket's own lock.
  AsyncSharedMutex administration_;
  std::optional<size_t> count_;  // guarded by administration_; absent: must be recounted
  size_t count_uses_left_ = 0;   // likewise; with peers, the creations until the next recount

  // Buckets that exist. Entries change only under the bucket's lock, so that none outlives its
  // bucket; about kBucketsMax at most.
  mutable SharedMutex known_mutex_;
  std::unordered_map<std::string, BucketInfo> known_ GUARDED_BY(known_mutex_);
  std::atomic<uint64_t> forgotten_{0};  // counts removals from known_, which precede each change
};

// Whether one of the keys is in a tree that is being changed.
[[nodiscard]] bool is_frozen(const BucketInfo& bucket, KeyRange keys);

[[nodiscard]] Error no_such_bucket(std::string_view name);

}  // namespace strata::object
