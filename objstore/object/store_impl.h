// What the files that implement ObjectStore share.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>

#include "common/async/key_mutex.h"
#include "common/base/mutex.h"
#include "objstore/encryption/vault.h"
#include "objstore/object/buckets.h"
#include "objstore/object/conditions.h"
#include "objstore/object/md5_bench.h"
#include "objstore/object/object_store.h"
#include "objstore/object/records/record_format.h"
#include "objstore/replica/guesses.h"

namespace strata::object {

// Order of locks: a key's, then (inside Buckets::commit) its bucket's gate. Neither is held while a
// body is read from a client.
struct ObjectStore::Impl {
  Impl(replica::Store& the_store, const io::Clock& the_clock, RandomSource& the_random,
       encryption::KeyRing* keys_or_null)
      : store(the_store),
        clock(the_clock),
        guesses(dynamic_cast<replica::Guesses*>(&the_store)),
        buckets(the_store, the_clock),
        vault(keys_or_null, the_random),
        random_(the_random) {}

  replica::Store& store;
  const io::Clock& clock;
  replica::Guesses* const guesses;  // or null
  Buckets buckets;
  encryption::Vault vault;
  Md5Bench md5s;
  ArchiveRules archives;
  // By placement: what changes a key or its uploads is done by one task at a time.
  async::KeyMutex keys;

  [[nodiscard]] uint64_t random_u64() {
    const MutexLock lock(random_mutex_);
    return random_.next_u64();
  }

  [[nodiscard]] bool needs_restore(std::string_view bucket, const ObjectRecord& record) const {
    return (record.extras.restore || is_archive_class(record.attributes.storage_class)) &&
           is_offline(record.attributes, record.extras, clock.wall_now()) &&
           archives.hold_in(bucket);
  }

  // A row. What a change decides by is noted in its mutation, for a store that others change too.
  [[nodiscard]] async::Task<Result<std::optional<replica::Row>>> read_row(
      std::string placement, std::string row_key, replica::Mutation* change);
  // kReasonRaced if another process has changed what the mutation has seen. Before an answer
  // without a commit that follows from several reads, which may not be of one moment.
  [[nodiscard]] async::Task<Status> check_seen(const replica::Mutation& change);
  // What stands in the place of the current version: a record, that of a delete marker too, or
  // nothing.
  [[nodiscard]] async::Task<Result<MaybeRecord>> read_current(std::string_view bucket,
                                                              std::string_view key,
                                                              replica::Mutation* change = nullptr);
  // The record in a row, as read_row.
  [[nodiscard]] async::Task<Result<MaybeRecord>> read_record(std::string placement,
                                                             std::string row_key,
                                                             replica::Mutation* change);
  // The named one among the versions of a key whose current one is `current`. Absent: it is not
  // there. kInvalidArgument/invalid_version_id for what cannot be an id. The record outlives the
  // task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> find_version(std::string bucket, std::string key,
                                                              std::string version_id,
                                                              const MaybeRecord& current,
                                                              replica::Mutation* change = nullptr);
  // The version that a read or a change in place means, a delete marker too; never none. The names
  // outlive the task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> named_version(
      const std::string& bucket, const std::string& key,
      const std::optional<std::string>& version_id);
  // The same, if it is an object and the conditions of a read hold. The request outlives the task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> read_version(const GetRequest& request);
  // The conditions of a write, against the current version as it is now. Without conditions
  // nothing is read.
  [[nodiscard]] async::Task<Status> check_conditions_early(std::string bucket, std::string key,
                                                           Conditions conditions);
  // Makes the record the current version, if the conditions hold for the one before it. Takes the
  // key's lock. `writer`: the finished blob of the record, if any.
  [[nodiscard]] async::Task<Result<ObjectInfo>> add_version(
      std::string bucket, std::string key, ObjectRecord record,
      std::unique_ptr<replica::BlobWriter> writer, Conditions conditions, Reason why);
  // One attempt at that; what it is given outlives it. `guess`: it supposes that the key is new.
  [[nodiscard]] async::Task<Status> try_add_version(
      const std::string& bucket, const std::string& key, ObjectRecord& record,
      const std::shared_ptr<replica::BlobWriter>& writer, const Conditions& conditions, Reason why,
      bool guess);
  // Gives the record its stamp, time and id, and puts into the mutation what makes it the current
  // version and what becomes of the one before: kept as an old version, or removed. The caller has
  // the key's lock and a visit of the bucket; what is passed outlives the task.
  [[nodiscard]] async::Task<Status> make_current(const BucketInfo& bucket, const std::string& key,
                                                 const MaybeRecord& current, ObjectRecord& record,
                                                 replica::Mutation& mutation);

  // Adds the end of all snapshots of the key to the mutation; how many there are.
  [[nodiscard]] async::Task<Result<size_t>> end_snapshots(const std::string& bucket,
                                                          const std::string& key,
                                                          replica::Mutation& mutation);
  // Puts into the mutation what becomes of a version that goes for good: its bytes are dropped, or
  // it is kept as a soft-deleted one. shares: the version that takes its place may refer to the
  // same blobs. What is passed outlives the task.
  [[nodiscard]] async::Task<Status> let_go(const BucketInfo& bucket, const std::string& key,
                                           const ObjectRecord& record, replica::Mutation& mutation,
                                           bool shares = false);
  // Never none: kNotFound/no_such_key. The name outlives the task.
  [[nodiscard]] async::Task<Result<MaybeRecord>> find_soft_deleted(const SoftDeletedName& name,
                                                                   replica::Mutation* change);
  [[nodiscard]] async::Task<Result<ObjectInfo>> try_restore(const RestoreRequest& request);
  [[nodiscard]] async::Task<Status> try_end_soft_deleted(const SoftDeletedName& name);

  // One version goes for good. What is passed by reference outlives the task.
  [[nodiscard]] async::Task<Result<Removal>> remove_version(const Buckets::Visit& visit,
                                                            const RemoveRequest& request,
                                                            const MaybeRecord& current,
                                                            replica::Mutation mutation);
  [[nodiscard]] async::Task<Result<Removal>> try_remove(const RemoveRequest& request);
  [[nodiscard]] async::Task<Result<ObjectInfo>> complete_upload(CompleteRequest request);
  [[nodiscard]] async::Task<Result<ObjectInfo>> try_complete_upload(const CompleteRequest& request);
  [[nodiscard]] async::Task<Status> try_abort_upload(const std::string& bucket,
                                                     const std::string& key,
                                                     const std::string& upload_id);

  using RecordChange = std::function<Status(const BucketInfo& bucket, ObjectRecord& record)>;
  // Writes a version anew, in its place, with what `change` makes of its record: perhaps several
  // times, before one is kept.
  // counts: the metageneration tells of it.
  [[nodiscard]] async::Task<Result<ObjectInfo>> change_version(VersionName name,
                                                               RecordChange change, Reason why,
                                                               bool counts = true);
  [[nodiscard]] async::Task<Result<ObjectInfo>> try_change_version(const VersionName& name,
                                                                   const RecordChange& change,
                                                                   Reason why, bool counts);
  // Where versions of the key marker go on; absent: with the next key. The request outlives the
  // task.
  [[nodiscard]] async::Task<Result<std::optional<replica::Sequence>>> stamp_of_marker(
      const ListVersionsRequest& request);

  // Deletions that make an older version current: between the start and the end of one, two scans
  // may miss that version.
  std::atomic<uint64_t> promotions_started{0};
  std::atomic<uint64_t> promotions_ended{0};

  // Of a GrowingUpload: its progress with a part of so many bytes, or why that does not count.
  // Asked under the key's lock, of the progress and the size of the part that are there now.
  using Growth = std::function<Result<UploadProgress>(
      const std::optional<UploadProgress>& now, std::optional<uint64_t> replaced, uint64_t bytes)>;
  // As ObjectStore's. growth: empty for a part that its client numbers.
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
  // Puts a part in the place of the one before. Takes the key's lock. `writer`: as in add_version.
  [[nodiscard]] async::Task<Result<PartInfo>> store_part(
      PartTarget target, PartRecord record, std::unique_ptr<replica::BlobWriter> writer);
  [[nodiscard]] async::Task<Result<PartInfo>> try_store_part(
      const PartTarget& target, PartRecord& record,
      const std::shared_ptr<replica::BlobWriter>& writer);
  // kNotFound/no_such_upload for what is no upload's name or is not there any more.
  [[nodiscard]] async::Task<Result<UploadRecord>> read_upload(std::string bucket, std::string key,
                                                              std::string upload_id,
                                                              replica::Mutation* change = nullptr);
  // Rows of an upload's parts with numbers above `after_number`, ascending.
  [[nodiscard]] async::Task<Result<std::vector<replica::Row>>> read_part_rows(
      std::string bucket, std::string key, UploadId id, uint32_t after_number, size_t rows_max);

 private:
  RandomSource& random_ GUARDED_BY(random_mutex_);
  Mutex random_mutex_;
};

// The conditions of a write that replaces `current`. If-Match where there is nothing to match is
// kNotFound/no_such_key, as S3 has it; the rest is kPreconditionFailed. next: what the new version
// carries.
[[nodiscard]] Status check_replacement(const Conditions& conditions, const MaybeRecord& current,
                                       const std::string& key, Extras& next);
// What only the wire knows to ask: see Conditions::decide.
[[nodiscard]] Status decide(const Conditions& conditions, const MaybeRecord& current,
                            const std::string& key, Extras& next);

// The row of a version that is not current, or of a snapshot.
[[nodiscard]] std::string row_of_older(std::string_view bucket, std::string_view key,
                                       const ObjectRecord& record);

// Takes off the mutation's drops what another version or snapshot of the key refers to. The key is
// locked; the mutation outlives the task.
[[nodiscard]] async::Task<Status> keep_shared(replica::Store& store, std::string bucket,
                                              std::string key, replica::Mutation& mutation);

// Ends all soft-deleted versions of a bucket, each in a commit of its own. The caller is alone in
// the bucket.
[[nodiscard]] async::Task<Status> end_all_soft_deleted(replica::Store& store, std::string bucket);

[[nodiscard]] Validators validators_of(const ObjectRecord& record) noexcept;

// A current delete marker is nothing there.
[[nodiscard]] bool is_object(const MaybeRecord& record) noexcept;
[[nodiscard]] Error no_such_key(std::string_view key);
[[nodiscard]] Error no_such_version(std::string_view key);
[[nodiscard]] Error invalid_version_id();
[[nodiscard]] Error no_such_upload();

}  // namespace strata::object
