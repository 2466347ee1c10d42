// Copies a version's blobs, and inserts or updates its record among the versions of another bucket.
#include "objstore/object/bucket_replicas.h"

#include <algorithm>

#include "common/runtime/records/race_retry.h"
#include "objstore/object/body_ingest.h"
#include "objstore/object/body_stream.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/store_impl.h"

namespace strata::object {
namespace {

struct CopiedVersion {
  ObjectRecord record;
  std::vector<std::shared_ptr<store::BlobWriter>> writers;
};

class CancellableSource final : public async::ByteSource {
 public:
  CancellableSource(async::ByteSource& source, const std::atomic<bool>* cancelled)
      : source_(source), cancelled_(cancelled) {}

  [[nodiscard]] async::Task<Result<Bytes>> next() override {
    if (cancelled_ != nullptr && *cancelled_) co_return Error(Code::kClosed, "it was interrupted");
    Result<Bytes> piece = co_await source_.next();
    co_return std::move(piece);
  }

 private:
  async::ByteSource& source_;
  const std::atomic<bool>* cancelled_;
};

// Small blobs stay in memory until their commit, so many of them must become one. Only the APIs of
// Google and Azure make such objects.
bool needs_one_blob(const ObjectRecord& record) {
  return record.marks.extents ||
         std::ranges::count(record.blobs(), true, &store::BlobRef::in_index) > 1;
}

// Its segments still name the source's blobs.
ObjectRecord replica_record(const ReplicaRequest& request, const ObjectRecord& source) {
  ObjectRecord record = source;
  record.attributes = request.attributes;
  record.extras = request.extras;
  record.extras.replication = ReplicationState{.is_replica = true};
  record.marks = VersionMarks();
  record.marks.delete_marker = source.marks.delete_marker;
  if (!needs_one_blob(source)) return record;
  record.parts = 0;
  record.upload_id.reset();
  record.part_checksum.reset();
  std::erase_if(record.checksums, [](const StoredChecksum& one) { return one.composite; });
  record.segments.clear();
  if (record.size_bytes != 0) record.segments.emplace_back().size_bytes = record.size_bytes;
  return record;
}

async::Task<Status> ingest_segment(ObjectStore::Impl& impl, const ReplicaRequest& request,
                                   IngestOptions plan, async::ByteSource& bytes, Segment& segment,
                                   CopiedVersion& copy) {
  plan.placement = rows::placement(request.bucket, request.source.key);
  plan.md5 = false;
  CancellableSource body(bytes, request.cancelled);
  CO_TRY_ASSIGN(IngestedBody taken,
                co_await ingest_body(impl.store, impl.md5s, std::move(plan), body));
  segment.blob = taken.blob;
  if (taken.writer) copy.writers.push_back(std::move(taken.writer));
  co_return Status();
}

async::Task<Status> copy_ciphertext(ObjectStore::Impl& impl, const ReplicaRequest& request,
                                    CopiedVersion& copy) {
  const std::string placement = rows::placement(request.source.bucket, request.source.key);
  for (Segment& segment : copy.record.segments) {
    if (!segment.blob) continue;
    IngestOptions plan;
    plan.size_bytes = plan.bytes_max = segment.blob->size_bytes;
    CO_TRY_ASSIGN(const std::unique_ptr<async::ByteSource> bytes,
                  co_await impl.store.read_blob(placement, *segment.blob, 0, plan.bytes_max));
    CO_TRY(co_await ingest_segment(impl, request, std::move(plan), *bytes, segment, copy));
  }
  co_return Status();
}

async::Task<Status> copy_plaintext(ObjectStore::Impl& impl, const ReplicaRequest& request,
                                   const ObjectRecord& source, CopiedVersion& copy) {
  const VersionName& name = request.source;
  CO_TRY_ASSIGN(const std::optional<crypto::Secret> source_key,
                co_await impl.vault.unlock(source.extras.encryption, encryption::kNoCustomerKey,
                                           name.bucket, name.key));
  IngestOptions plan;
  CO_TRY_ASSIGN(plan.sealing,
                co_await object_sealing(impl.vault, request.encryption, request.bucket, name.key,
                                        copy.record.extras.encryption));
  if (plan.sealing && copy.record.parts != 0) {
    plan.sealing->form = encryption::Form::kPart;
    plan.sealing->random = &impl.vault.random();
  }
  uint64_t first = 0;
  for (Segment& segment : copy.record.segments) {
    BodyStream bytes(impl.store, nullptr, rows::placement(name.bucket, name.key), source,
                     Extent{first, segment.size_bytes}, source_key);
    plan.size_bytes = segment.size_bytes;
    CO_TRY(co_await ingest_segment(impl, request, plan, bytes, segment, copy));
    first += segment.size_bytes;
  }
  co_return Status();
}

// The caller has held a pin since before it read the source.
async::Task<Status> copy_version(ObjectStore::Impl& impl, const ReplicaRequest& request,
                                 const ObjectRecord& source, CopiedVersion& copy) {
  copy.record = replica_record(request, source);
  if (source.marks.delete_marker) co_return Status();
  encryption::Envelope envelope;
  if (!source.extras.encryption.empty()) {
    CO_TRY_ASSIGN(envelope, encryption::decode_envelope(source.extras.encryption));
  }
  if (envelope.method != encryption::Method::kCustomer) {
    CO_TRY(co_await copy_plaintext(impl, request, source, copy));
    co_return Status();
  }
  if (needs_one_blob(source)) {
    co_return Error(Code::kUnsupported, "blocks under a customer's key cannot be replicated");
  }
  if (envelope.origin_bucket.empty()) envelope.origin_bucket = request.source.bucket;
  copy.record.extras.encryption = encryption::encode(envelope);
  CO_TRY(co_await copy_ciphertext(impl, request, copy));
  co_return Status();
}

// A version id holds the version's stamp, which is therefore also its place in the other bucket.
void add_replica_rows(const std::string& bucket, const std::string& key, MaybeRecord current,
                      ObjectRecord& record, store::Mutation& mutation) {
  if (current && current->stamp > record.stamp) {
    mutation.puts.push_back({rows::version(bucket, key, record.stamp), encode(record)});
    // Rewriting the current row makes a peer that is removing it look for older versions again.
    mutation.puts.push_back({rows::object(bucket, key), encode(*current)});
    return;
  }
  if (current) {
    record.marks.null_stamp = std::exchange(current->marks.null_stamp, std::nullopt);
    if (current->version_id == kNullVersion) record.marks.null_stamp = current->stamp;
    record.marks.snapshots = std::exchange(current->marks.snapshots, false);
    mutation.puts.push_back({rows::version(bucket, key, current->stamp), encode(*current)});
  }
  mutation.puts.push_back({rows::object(bucket, key), encode(record)});
}

async::Task<Status> try_insert_replica(ObjectStore::Impl& impl, const std::string& bucket,
                                       const std::string& key, const CopiedVersion& copy) {
  ObjectRecord record = copy.record;
  store::Mutation mutation;
  mutation.placement = rows::placement(bucket, key);
  const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked, co_await impl.buckets.lock_bucket(bucket, key));
  if (versioning_of(locked.info) != Versioning::kEnabled) {
    co_return Error(Code::kConflict, "the destination does not have versioning enabled");
  }
  if (record.extras.retention) {
    CO_TRY(require_lock(locked.info));
  } else if (!record.marks.delete_marker) {
    CO_TRY(apply_lock(locked.info, record.modified, record.extras));
  }
  CO_TRY_ASSIGN(const MaybeRecord current, co_await impl.read_current(bucket, key, &mutation));
  std::string row = rows::version(bucket, key, record.stamp);
  CO_TRY_ASSIGN(const MaybeRecord older,
                co_await impl.read_record(mutation.placement, std::move(row), &mutation));
  if (const MaybeRecord& there = older ? older : current; there && there->stamp == record.stamp) {
    if (there->version_id == record.version_id) co_return Status();
    co_return Error(Code::kConflict, "the destination has another version of the same instant");
  }
  add_replica_rows(bucket, key, current, record, mutation);
  mutation.adopts = copy.writers;
  Change made{
      {record.marks.delete_marker ? EventKind::kDeleteMarker : EventKind::kPut}, key, &record};
  if (current && current->stamp < record.stamp) made.before = &current;
  Status committed = co_await impl.buckets.commit(locked, std::move(mutation), made);
  co_return committed;
}

bool replica_takes_acl(const Extras& wanted, const Extras& replica) {
  return !wanted.acl.empty() && wanted.owner == replica.owner;
}

Status update_replica(const ReplicaRequest& request, const BucketInfo& bucket, WallTime now,
                      ObjectRecord& record) {
  const Extras& wanted = request.extras;
  Extras& extras = record.extras;
  if (wanted.retention || wanted.legal_hold) TRY(require_lock(bucket));
  // The destination's own protection stays: its default retention, or a longer one in compliance
  // mode.
  TRY_ASSIGN(const std::optional<LockConfiguration> lock, lock_of(bucket));
  const bool has_default = lock && lock->default_retention;
  if ((wanted.retention || !has_default) &&
      check_retention_change(extras.retention, wanted.retention, now, true).ok()) {
    extras.retention = wanted.retention;
  }
  if (wanted.legal_hold) extras.legal_hold = wanted.legal_hold;
  if (replica_takes_acl(wanted, extras)) extras.acl = wanted.acl;
  extras.tags = wanted.tags;
  std::string storage_class = std::move(record.attributes.storage_class);
  record.attributes = request.attributes;
  record.attributes.storage_class = std::move(storage_class);
  return {};
}

// As update_replica(), but fails if a lock protects the replica's bytes. The source may have lost
// or gained its own lock around the write, so only a lock that outlasts the update counts.
Status update_unlocked_replica(const ReplicaRequest& request, const BucketInfo& bucket,
                               WallTime now, ObjectRecord& record) {
  const bool was_unlocked = check_removable(bucket, record, now, false).ok();
  TRY(update_replica(request, bucket, now, record));
  return was_unlocked ? Status() : check_removable(bucket, record, now, false);
}

void take_copied_bytes(const ObjectRecord& copy, ObjectRecord& replica) {
  ObjectRecord before = std::exchange(replica, copy);
  replica.attributes = std::move(before.attributes);
  replica.extras = std::move(before.extras);
  replica.extras.encryption = copy.extras.encryption;
  replica.marks = before.marks;
  ++replica.marks.metageneration;
}

std::string row_of_version(const VersionName& name, const ObjectRecord& version,
                           const ObjectRecord& current) {
  return version.version_id == current.version_id ? rows::object(name.bucket, name.key)
                                                  : row_of_older(name.bucket, name.key, version);
}

// Bytes and metadata change in one commit, so that no ACL applies to bytes it was not meant for.
async::Task<Status> try_rewrite_replica(ObjectStore::Impl& impl, const ReplicaRequest& request,
                                        const VersionName& name, const CopiedVersion& copy) {
  store::Mutation mutation;
  mutation.placement = rows::placement(name.bucket, name.key);
  const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await impl.buckets.lock_bucket(name.bucket, name.key));
  CO_TRY_ASSIGN(const MaybeRecord current,
                co_await impl.read_current(name.bucket, name.key, &mutation));
  CO_TRY_ASSIGN(
      MaybeRecord replica,
      co_await impl.find_version(name.bucket, name.key, *name.version_id, current, &mutation));
  if (!replica) co_return Status();  // deleted during the copy
  CO_TRY(update_unlocked_replica(request, locked.info, impl.clock.wall_now(), *replica));
  for (const store::BlobRef& blob : replica->blobs()) mutation.drops.push_back(blob);
  take_copied_bytes(copy.record, *replica);
  mutation.puts.push_back({row_of_version(name, *replica, *current), encode(*replica)});
  if (replica->marks.shares_blobs) {
    CO_TRY(co_await keep_shared(impl.store, name.bucket, name.key, mutation));
  }
  mutation.adopts = copy.writers;
  const Change made{{EventKind::kWrite}, name.key, &*replica};
  Status committed = co_await impl.buckets.commit(locked, std::move(mutation), made);
  co_return committed;
}

// name, replica: the version in the destination. The record is used as scratch space.
async::Task<Status> follow_source(ObjectStore::Impl& impl, const ReplicaRequest& request,
                                  const ObjectRecord& source, const VersionName& name,
                                  ObjectRecord& replica) {
  if (request.only_update || replica.etag == source.etag) {
    const ObjectStore::Impl::RecordChange update = [&](const BucketInfo& bucket,
                                                       ObjectRecord& record) {
      return update_replica(request, bucket, impl.clock.wall_now(), record);
    };
    // Without an event, the change is not replicated back.
    CO_TRY(co_await impl.change_version(name, update, kNoChange.reason));
    co_return Status();
  }
  // The commit checks this again; here it spares a locked replica the copy.
  CO_TRY_ASSIGN(const BucketInfo destination, co_await impl.buckets.find(name.bucket));
  CO_TRY(update_unlocked_replica(request, destination, impl.clock.wall_now(), replica));
  CopiedVersion copy;
  CO_TRY(co_await copy_version(impl, request, source, copy));
  const auto attempt = [&] { return try_rewrite_replica(impl, request, name, copy); };
  Status rewritten = co_await records::retry_on_race(attempt);
  co_return rewritten;
}

// A replica that falls behind must lose the access that its source has lost. It gets no new grant:
// it may hold bytes that the source has overwritten.
async::Task<Status> restrict_replica(ObjectStore::Impl& impl, const VersionName& name,
                                     const Extras& wanted) {
  const ObjectStore::Impl::RecordChange change = [&wanted](const BucketInfo& /*bucket*/,
                                                           ObjectRecord& replica) {
    Extras& extras = replica.extras;
    if (replica_takes_acl(wanted, extras) && extras.acl != wanted.acl) extras.acl.clear();
    extras.tags = wanted.tags;
    return Status();
  };
  CO_TRY(co_await impl.change_version(name, change, kNoChange.reason));
  co_return Status();
}

// Unlike change_version(), this also takes a delete marker.
async::Task<Status> try_record_outcome(ObjectStore::Impl& impl, const VersionName& name,
                                       const ReplicaProgress& outcome) {
  store::Mutation mutation;
  mutation.placement = rows::placement(name.bucket, name.key);
  const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await impl.buckets.lock_bucket(name.bucket, name.key));
  CO_TRY_ASSIGN(const MaybeRecord current,
                co_await impl.read_current(name.bucket, name.key, &mutation));
  CO_TRY_ASSIGN(
      MaybeRecord version,
      co_await impl.find_version(name.bucket, name.key, *name.version_id, current, &mutation));
  if (!version || !version->extras.replication) co_return Status();
  std::vector<ReplicaProgress>& all = version->extras.replication->destinations;
  const auto progress = std::ranges::find(all, outcome.bucket, &ReplicaProgress::bucket);
  if (progress == all.end() || progress->round > outcome.round) co_return Status();
  progress->stage = outcome.stage;
  mutation.puts.push_back({row_of_version(name, *version, *current), encode(*version)});
  Status committed = co_await impl.buckets.commit(locked, std::move(mutation), kNoChange);
  co_return committed;
}

}  // namespace

async::Task<Status> BucketReplicas::write(const ReplicaRequest& request) {
  const VersionName name{request.bucket, request.source.key, request.source.version_id};
  const std::unique_ptr<store::ReadPin> pin = impl_.store.pin();
  CO_TRY_ASSIGN(const MaybeRecord source,
                co_await impl_.named_version(request.source.bucket, name.key, name.version_id));
  if (source->etag != request.etag) {
    co_return Error(Code::kBusy, records::kReasonRaced, "the version has changed meanwhile");
  }
  Result<MaybeRecord> there = co_await impl_.named_version(name.bucket, name.key, name.version_id);
  if (there.ok()) {
    if (source->marks.delete_marker) co_return Status();
    Status followed = co_await follow_source(impl_, request, *source, name, **there);
    if (!followed.ok()) {
      CO_TRY(co_await restrict_replica(impl_, name, request.extras));
    }
    co_return followed;
  }
  if (there.error().reason != reason::kNoSuchVersion) co_return there.error();
  if (request.only_update) co_return Status();
  CopiedVersion copy;
  CO_TRY(co_await copy_version(impl_, request, *source, copy));
  const auto attempt = [&] { return try_insert_replica(impl_, name.bucket, name.key, copy); };
  Status inserted = co_await records::retry_on_race(attempt);
  co_return inserted;
}

async::Task<Status> BucketReplicas::record(const VersionName& source,
                                           const ReplicaProgress& outcome) {
  const auto attempt = [&] { return try_record_outcome(impl_, source, outcome); };
  const Status recorded = co_await records::retry_on_race(attempt);
  co_return !recorded.ok() && recorded.error().reason == reason::kNoSuchBucket ? Status()
                                                                               : recorded;
}

}  // namespace strata::object
