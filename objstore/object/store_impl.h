// ObjectStore::Impl: the state and internal functions shared by the object store's operations.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>

#include "common/base/mutex.h"
#include "common/runtime/async/key_mutex.h"
#include "objstore/object/buckets.h"
#include "objstore/object/conditions.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/md5_batcher.h"
#include "objstore/object/object_store.h"
#include "objstore/object/records/record_format.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/store/absence_hint.h"
#include "objstore/store/row_records.h"

namespace strata::object {

struct RewriteOptions {
  bool counts = true;          // increments the metageneration
  bool if_noncurrent = false;  // as in UpdateRequest
};

// Order of locks: a key's, the one of all trees, a bucket's. None is held while a body is read from
// a client.
struct ObjectStore::Impl {
  Impl(store::Store& the_store, const io::Clock& the_clock, RandomSource& the_random,
       encryption::KeyRing* keys_or_null)
      : store(the_store),
        clock(the_clock),
        hints(dynamic_cast<store::AbsenceHint*>(&the_store)),
        buckets(the_store, the_clock, std::bind_front(&Impl::lock_after_tree_change, this)),
        vault(keys_or_null, the_random),
        random_(the_random) {}

  store::Store& store;
  const io::Clock& clock;
  store::AbsenceHint* const hints;  // or null
  Buckets buckets;
  encryption::Vault vault;
  Md5Batcher md5s;
  ArchiveRules archives;
  // Per-key locks, by placement. They serialize changes to a key and its uploads.
  async::KeyMutex keys;
  async::KeyMutex trees{1};  // see TreeLock
  const std::unique_ptr<records::RecordStore> metadata_records =
      store::make_row_records(store, {.key_prefix = rows::metadata_record(""),
                                      .placement = std::string(rows::kMetadataPlacement)});

  [[nodiscard]] uint64_t random_u64() {
    const MutexLock lock(random_mutex_);
    return random_.next_u64();
  }

  [[nodiscard]] bool needs_restore(std::string_view bucket, const ObjectRecord& record) const {
    return (record.extras.restore || is_archive_class(record.attributes.storage_class)) &&
           is_offline(record.attributes, record.extras, clock.wall_now()) &&
           archives.applies_to(bucket);
  }

  // Reads a row. In a shared store, also adds it to the read set of `change`, which the commit
  // validates.
  [[nodiscard]] async::Task<Result<std::optional<store::Row>>> read_row(std::string placement,
                                                                        std::string row_key,
                                                                        store::Mutation* change);
  // kReasonRaced if a peer has changed the mutation's read set. Call it before returning, without a
  // commit, a result that depends on several reads.
  [[nodiscard]] async::Task<Status> check_seen(const store::Mutation& change);
  // The key's current record, which may be a delete marker or absent.
  [[nodiscard]] async::Task<Result<MaybeRecord>> read_current(std::string_view bucket,
                                                              std::string_view key,
                                                              store::Mutation* change = nullptr);
  // The same for a caller without locks: waits for a change of the key's tree. The arguments
  // outlive the task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> read_settled(const std::string& bucket,
                                                              const std::string& key);
  // See Buckets::TreeWait.
  [[nodiscard]] async::Task<Result<Buckets::LockedBucket>> lock_after_tree_change(
      std::string bucket, KeyRange keys_wanted);
  // The listings, without waiting for changes of trees. The request outlives the task.
  [[nodiscard]] async::Task<Result<ListPage>> list(const ListRequest& request);
  [[nodiscard]] async::Task<Result<ListVersionsPage>> list_versions(
      const ListVersionsRequest& request, bool has_versions);
  // The record in a row, as read_row.
  [[nodiscard]] async::Task<Result<MaybeRecord>> read_record(std::string placement,
                                                             std::string row_key,
                                                             store::Mutation* change);
  // Finds a version by id, given the key's `current` record. Absent if it does not exist;
  // kInvalidArgument/invalid_version_id for a malformed id. The record outlives the task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> find_version(std::string bucket, std::string key,
                                                              std::string version_id,
                                                              const MaybeRecord& current,
                                                              store::Mutation* change = nullptr);
  // The named version, or the current one; may be a delete marker, never empty. The arguments
  // outlive the task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> named_version(
      const std::string& bucket, const std::string& key,
      const std::optional<std::string>& version_id);
  // The same, if it is an object and the conditions of a read hold. The request outlives the task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> read_version(const GetRequest& request);
  // Checks a write's preconditions against the current version. Reads nothing if there are none.
  [[nodiscard]] async::Task<Status> check_conditions_early(std::string bucket, std::string key,
                                                           Conditions conditions);
  // Makes the record the current version, if the conditions hold for the one before it. Takes the
  // key's lock. `writer`: the finished blob of the record, if any.
  [[nodiscard]] async::Task<Result<ObjectInfo>> add_version(
      std::string bucket, std::string key, ObjectRecord record,
      std::unique_ptr<store::BlobWriter> writer, Conditions conditions, EventTrigger why,
      bool discards_blocks = false);
  // One attempt of add_version(); the arguments outlive it. With `guess`, assumes that the key is
  // new.
  [[nodiscard]] async::Task<Status> try_add_version(
      const std::string& bucket, const std::string& key, ObjectRecord& record,
      const std::shared_ptr<store::BlobWriter>& writer, const Conditions& conditions,
      EventTrigger why, bool discards_blocks, bool guess);
  // Assigns the record's stamp, time and id, and extends the mutation to make it current and to
  // keep or remove the previous version. The caller holds the key's and the bucket's locks; the
  // arguments outlive the task.
  [[nodiscard]] async::Task<Status> make_current(const BucketInfo& bucket, const std::string& key,
                                                 const MaybeRecord& current, ObjectRecord& record,
                                                 store::Mutation& mutation);

  // Adds the removal of all the key's snapshots to the mutation, and returns their number.
  [[nodiscard]] async::Task<Result<size_t>> remove_snapshots(const std::string& bucket,
                                                             const std::string& key,
                                                             store::Mutation& mutation);
  // Extends the mutation for a version that is being removed: drops its blobs, or keeps it as
  // soft-deleted. `shares`: its successor may refer to the same blobs. The arguments outlive the
  // task.
  [[nodiscard]] async::Task<Status> retire_version(const BucketInfo& bucket, const std::string& key,
                                                   const ObjectRecord& record,
                                                   store::Mutation& mutation, bool shares = false);
  // A missing version is kNotFound/no_such_key. The name outlives the task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> find_soft_deleted(const SoftDeletedName& name,
                                                                   store::Mutation* change);
  [[nodiscard]] async::Task<Result<ObjectInfo>> try_restore(const RestoreRequest& request);
  [[nodiscard]] async::Task<Status> try_purge_soft_deleted(const SoftDeletedName& name);

  // Permanently removes one version. Reference arguments outlive the task.
  [[nodiscard]] async::Task<Result<Removal>> remove_version(const Buckets::LockedBucket& locked,
                                                            const RemoveRequest& request,
                                                            const MaybeRecord& current,
                                                            store::Mutation mutation);
  [[nodiscard]] async::Task<Result<Removal>> try_remove(const RemoveRequest& request);
  // The same for a caller that has excluded other changes of the key.
  [[nodiscard]] async::Task<Result<Removal>> remove_locked(const Buckets::LockedBucket& locked,
                                                           const RemoveRequest& request);
  [[nodiscard]] async::Task<Result<ObjectInfo>> complete_upload(CompleteRequest request);
  [[nodiscard]] async::Task<Result<ObjectInfo>> try_complete_upload(const CompleteRequest& request);
  [[nodiscard]] async::Task<Status> try_abort_upload(const std::string& bucket,
                                                     const std::string& key,
                                                     const std::string& upload_id);

  using RecordChange = std::function<Status(const BucketInfo& bucket, ObjectRecord& record)>;
  // Rewrites a version in place. `change` edits the record, and runs again on each retry.
  [[nodiscard]] async::Task<Result<ObjectInfo>> change_version(VersionName name,
                                                               RecordChange change,
                                                               EventTrigger why,
                                                               RewriteOptions options = {});
  [[nodiscard]] async::Task<Result<ObjectInfo>> try_change_version(const VersionName& name,
                                                                   const RecordChange& change,
                                                                   EventTrigger why,
                                                                   RewriteOptions options);
  // The stamp after which the key marker's versions resume; absent: resume with the next key. The
  // request outlives the task.
  [[nodiscard]] async::Task<Result<std::optional<store::Sequence>>> stamp_of_marker(
      const ListVersionsRequest& request);

  // Deletions that make an older version current: between the start and the end of one, two scans
  // may miss that version.
  std::atomic<uint64_t> promotions_started{0};
  std::atomic<uint64_t> promotions_ended{0};

  // Callback of a ResumableUpload: returns the progress after a part of `bytes`, or rejects the
  // part. Called under the key's lock with the stored progress and the size of the part being
  // replaced.
  using Growth = std::function<Result<UploadProgress>(
      const std::optional<UploadProgress>& now, std::optional<uint64_t> replaced, uint64_t bytes)>;
  // Implements ObjectStore::upload_part. growth: empty if the client numbers the part.
  [[nodiscard]] async::Task<Result<PartInfo>> upload_part(UploadPartRequest request,
                                                          async::ByteSource& body, Growth growth);
  [[nodiscard]] async::Task<Result<CopyPartResult>> copy_part(CopyPartRequest request,
                                                              Growth growth);
  struct PartTarget {
    std::string bucket;
    std::string key;
    std::string upload_id;
    uint32_t number = 0;
    Growth growth;
  };
  // Stores a part, replacing any with the same number. Takes the key's lock. `writer`: as in
  // add_version.
  [[nodiscard]] async::Task<Result<PartInfo>> store_part(PartTarget target, PartRecord record,
                                                         std::unique_ptr<store::BlobWriter> writer);
  [[nodiscard]] async::Task<Result<PartInfo>> try_store_part(
      const PartTarget& target, PartRecord& record,
      const std::shared_ptr<store::BlobWriter>& writer);
  // kNotFound/no_such_upload for a malformed id or an upload that no longer exists.
  [[nodiscard]] async::Task<Result<UploadRecord>> read_upload(std::string bucket, std::string key,
                                                              std::string upload_id,
                                                              store::Mutation* change = nullptr);
  // Rows of an upload's parts with numbers above `after_number`, ascending.
  [[nodiscard]] async::Task<Result<std::vector<store::Row>>> read_part_rows(
      std::string bucket, std::string key, UploadId id, uint32_t after_number, size_t rows_max);

 private:
  RandomSource& random_ GUARDED_BY(random_mutex_);
  Mutex random_mutex_;
};

// Checks the preconditions of a write that replaces `current`. If-Match without an object is
// kNotFound/no_such_key, as in S3; other failures are kPreconditionFailed. next: the new version's
// extras.
[[nodiscard]] Status check_replacement(const Conditions& conditions, const MaybeRecord& current,
                                       const std::string& key, Extras& next);
// Runs the API's own precondition: see Conditions::decide.
[[nodiscard]] Status decide(const Conditions& conditions, const MaybeRecord& current,
                            const std::string& key, Extras& next);

// The row of a version that is not current, or of a snapshot.
[[nodiscard]] std::string row_of_older(std::string_view bucket, std::string_view key,
                                       const ObjectRecord& record);

// The rows of a key's snapshots, newest first. It stops once it has more than kMutationRowsMax, so
// a commit that would remove only some of them is refused.
[[nodiscard]] async::Task<Result<std::vector<store::Row>>> snapshot_rows(store::Store& store,
                                                                         std::string bucket,
                                                                         std::string key);

// Removes from the mutation's drops the blobs that another version or snapshot of the key refers
// to. The key is locked; the mutation outlives the task.
[[nodiscard]] async::Task<Status> keep_shared(store::Store& store, std::string bucket,
                                              std::string key, store::Mutation& mutation);

// Purges all soft-deleted versions of a bucket, each in a commit of its own. The caller holds the
// bucket's lock exclusively.
[[nodiscard]] async::Task<Status> purge_all_soft_deleted(store::Store& store, std::string bucket);

[[nodiscard]] Validators validators_of(const ObjectRecord& record) noexcept;

// False for an absent record or a delete marker.
[[nodiscard]] bool is_object(const MaybeRecord& record) noexcept;
[[nodiscard]] Error no_such_key(std::string_view key);
[[nodiscard]] Error no_such_version(std::string_view key);
[[nodiscard]] Error current_again(std::string_view key);
[[nodiscard]] Error invalid_version_id();
[[nodiscard]] Error no_such_upload();

}  // namespace strata::object
