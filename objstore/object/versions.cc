// Looks up the versions of a key and installs a new current version.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/error_values.h"
#include "objstore/object/conditions.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/parents.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/retention_policy.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/timed_versions.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/replication_marks.h"
#include "objstore/object/store_impl.h"
#include "objstore/object/upload_removal.h"

namespace strata::object {
namespace {

// The id for `record`, which has its stamp and time and is to replace `current`.
std::string next_version_id(ObjectStore::Impl& impl, const BucketInfo& bucket,
                            const MaybeRecord& current, const ObjectRecord& record) {
  if (versioning_of(bucket) != Versioning::kEnabled) return std::string(kNullVersion);
  if (!has_timed_versions(*bucket.settings)) {
    return make_version_id(record.stamp, impl.random_u64(), impl.random_u64());
  }
  uint64_t tick = tick_of_version(kNullVersion, record.modified);
  if (current) tick = std::max(tick, tick_of_version(current->version_id, current->modified) + 1);
  return make_timed_version_id(record.stamp, tick, impl.random_u64());
}

}  // namespace

bool is_object(const MaybeRecord& record) noexcept {
  return record && !record->marks.delete_marker;
}

Status check_replacement(const Conditions& conditions, const MaybeRecord& current,
                         const std::string& key, Extras& next) {
  if (is_object(current)) {
    TRY(check_write_conditions(conditions, validators_of(*current)));
  } else {
    if (conditions.if_match && !conditions.has_generations()) return no_such_key(key);
    TRY(check_write_conditions(conditions, std::nullopt));
  }
  return decide(conditions, current, key, next);
}

Status decide(const Conditions& conditions, const MaybeRecord& current, const std::string& key,
              Extras& next) {
  if (!conditions.decide) return {};
  if (!is_object(current)) return conditions.decide(nullptr, next);
  ObjectRecord copy = *current;
  const ObjectInfo info = copy.take_info(key);
  return conditions.decide(&info, next);
}

std::string row_of_older(std::string_view bucket, std::string_view key,
                         const ObjectRecord& record) {
  const std::optional<uint64_t> tick = tick_of_snapshot(record.version_id);
  return tick ? rows::snapshot(bucket, key, *tick) : rows::version(bucket, key, record.stamp);
}

Validators validators_of(const ObjectRecord& record) noexcept {
  return {record.etag, record.modified, record.size_bytes, record.stamp.value(),
          record.marks.metageneration};
}

Error no_such_key(std::string_view key) {
  return Error(Code::kNotFound, reason::kNoSuchKey, fmt::format("there is no object {}", key));
}

Error no_such_version(std::string_view key) {
  return Error(Code::kNotFound, reason::kNoSuchVersion,
               fmt::format("there is no such version of {}", key));
}

Error current_again(std::string_view key) {
  return Error(Code::kConflict, fmt::format("this version of {} is current again", key));
}

Error invalid_version_id() {
  return Error(Code::kInvalidArgument, reason::kInvalidVersionId, "Invalid version id specified")
      .with(error_value::kParameter, "versionId");
}

async::Task<Result<std::optional<store::Row>>> ObjectStore::Impl::read_row(
    std::string placement, std::string row_key, store::Mutation* change) {
  const bool track_read = change != nullptr && store.coordinator() != nullptr;
  std::string tracked_key = track_read ? row_key : std::string();
  CO_TRY_ASSIGN(std::optional<store::Row> row,
                co_await store.get(std::move(placement), std::move(row_key)));
  if (track_read) change->seen.push_back({std::move(tracked_key), row});
  co_return std::move(row);
}

async::Task<Status> ObjectStore::Impl::check_seen(const store::Mutation& change) {
  if (store.coordinator() == nullptr) co_return Status();
  for (const store::Mutation::Seen& seen : change.seen) {
    CO_TRY_ASSIGN(const std::optional<store::Row> row,
                  co_await store.get(change.placement, seen.key));
    const bool same = row && seen.row
                          ? row->sequence == seen.row->sequence && row->value == seen.row->value
                          : !row && !seen.row;
    if (!same)
      co_return Error(Code::kBusy, store::kReasonRaced, "another server has changed the key");
  }
  co_return Status();
}

async::Task<Result<MaybeRecord>> ObjectStore::Impl::read_record(std::string placement,
                                                                std::string row_key,
                                                                store::Mutation* change) {
  auto reading = change != nullptr && store.coordinator() != nullptr
                     ? read_row(std::move(placement), std::move(row_key), change)
                     : store.get(std::move(placement), std::move(row_key));
  CO_TRY_ASSIGN(const std::optional<store::Row>& row, co_await std::move(reading));
  MaybeRecord record;
  if (row) CO_TRY(decode_object(row->value, ObjectDepth::kWhole, record.emplace()));
  co_return std::move(record);
}

async::Task<Result<MaybeRecord>> ObjectStore::Impl::read_current(std::string_view bucket,
                                                                 std::string_view key,
                                                                 store::Mutation* change) {
  return read_record(rows::placement(bucket, key), rows::object(bucket, key), change);
}

async::Task<Result<MaybeRecord>> ObjectStore::Impl::read_settled(const std::string& bucket,
                                                                 const std::string& key) {
  return buckets.read_settled(bucket, KeyRange{key},
                              [this, &bucket, &key] { return read_current(bucket, key); });
}

async::Task<Result<MaybeRecord>> ObjectStore::Impl::find_version(std::string bucket,
                                                                 std::string key,
                                                                 std::string version_id,
                                                                 const MaybeRecord& current,
                                                                 store::Mutation* change) {
  const bool null_version = version_id == kNullVersion;
  const std::optional<uint64_t> tick = tick_of_snapshot(version_id);
  std::optional<store::Sequence> stamp;
  if (!null_version && !tick) {
    stamp = stamp_of_version_id(version_id);
    if (!stamp) co_return invalid_version_id();
  }
  if (!current) co_return MaybeRecord();
  if (current->version_id == version_id) co_return current;
  if (null_version) stamp = current->marks.null_stamp;
  if (!stamp && !tick) co_return MaybeRecord();
  std::string row_key =
      tick ? rows::snapshot(bucket, key, *tick) : rows::version(bucket, key, *stamp);
  std::string placement = rows::placement(bucket, key);
  CO_TRY_ASSIGN(MaybeRecord record,
                co_await read_record(std::move(placement), std::move(row_key), change));
  // A peer may have promoted the version since `current` was read.
  if (!record && change != nullptr) CO_TRY(co_await check_seen(*change));
  // A different id may decode to the same stamp by chance.
  if (record && record->version_id != version_id) co_return MaybeRecord();
  co_return std::move(record);
}

async::Task<Result<MaybeRecord>> ObjectStore::Impl::named_version(
    const std::string& bucket, const std::string& key,
    const std::optional<std::string>& version_id) {
  CO_TRY(check_names(bucket, key));
  CO_TRY_ASSIGN(MaybeRecord found, co_await read_settled(bucket, key));
  // Try twice: a concurrent write may move the version to another row during the lookup.
  for (int attempt = 0; version_id && attempt < 2; ++attempt) {
    CO_TRY_ASSIGN(MaybeRecord version, co_await find_version(bucket, key, *version_id, found));
    if (version) co_return std::move(version);
    CO_TRY_ASSIGN(found, co_await read_settled(bucket, key));
  }
  if (found && !version_id) co_return std::move(found);
  co_return version_id ? no_such_version(key) : no_such_key(key);
}

async::Task<Status> ObjectStore::Impl::check_conditions_early(std::string bucket, std::string key,
                                                              Conditions conditions) {
  if (conditions.empty()) co_return Status();
  CO_TRY_ASSIGN(const MaybeRecord current, co_await read_settled(bucket, key));
  Extras nobodys;
  co_return check_replacement(conditions, current, key, nobodys);
}

async::Task<Status> ObjectStore::Impl::make_current(const BucketInfo& bucket,
                                                    const std::string& key,
                                                    const MaybeRecord& current,
                                                    ObjectRecord& record,
                                                    store::Mutation& mutation) {
  const Versioning versioning = versioning_of(bucket);
  record.stamp = store.next_stamp();
  // The current stamp may be ahead if it came from a peer's clock or from a migrated store.
  if (current && current->stamp >= record.stamp) {
    record.stamp = store::Sequence(current->stamp.value() + 1);
  }
  record.modified = clock.wall_now();
  record.version_id = next_version_id(*this, bucket, current, record);
  record.marks.null_stamp.reset();
  record.marks.metageneration = 1;
  if (!record.marks.delete_marker) mark_new_version(bucket, key, record);
  record.marks.snapshots = current && current->marks.snapshots;
  const bool shares = record.marks.shares_blobs || (current && current->marks.shares_blobs);
  if (!record.marks.delete_marker && !record.extras.event_hold) {
    CO_TRY_ASSIGN(const RetentionPolicy policy, retention_policy_of(*bucket.settings));
    if (policy.holds_new) record.extras.event_hold.emplace();
  }
  if (current) {
    const bool current_is_null = current->version_id == kNullVersion;
    const bool keep = versioning == Versioning::kEnabled || !current_is_null;
    if (keep) {
      ObjectRecord kept = *current;
      kept.marks.null_stamp.reset();
      kept.marks.snapshots = false;
      kept.marks.shares_blobs = shares;
      mutation.puts.push_back({rows::version(bucket.name, key, kept.stamp), encode(kept)});
      record.marks.null_stamp = current_is_null ? current->stamp : current->marks.null_stamp;
    } else {
      CO_TRY(check_removable(bucket, *current, record.modified, false));
      CO_TRY(co_await retire_version(bucket, key, *current, mutation, shares));
    }
    if (versioning != Versioning::kEnabled && record.marks.null_stamp) {
      // There is one version "null": this one replaces the older.
      CO_TRY_ASSIGN(
          const MaybeRecord older,
          co_await find_version(bucket.name, key, std::string(kNullVersion), current, &mutation));
      if (!older) co_return Error(Code::kCorrupt, "the version \"null\" is not where it should be");
      CO_TRY(check_removable(bucket, *older, record.modified, false));
      CO_TRY(co_await retire_version(bucket, key, *older, mutation, shares));
      mutation.deletes.push_back(rows::version(bucket.name, key, older->stamp));
      record.marks.null_stamp.reset();
    }
  }
  mutation.puts.push_back({rows::object(bucket.name, key), encode(record)});
  if (shares) CO_TRY(co_await keep_shared(store, bucket.name, key, mutation));
  co_return Status();
}

async::Task<Result<ObjectInfo>> ObjectStore::Impl::add_version(
    std::string bucket, std::string key, ObjectRecord record,
    std::unique_ptr<store::BlobWriter> writer, Conditions conditions, EventTrigger why,
    bool discards_blocks) {
  const std::shared_ptr<store::BlobWriter> body = std::move(writer);
  if (hints != nullptr && conditions.empty() && hints->probably_new()) {
    Status guessed =
        co_await try_add_version(bucket, key, record, body, conditions, why, discards_blocks, true);
    const bool raced = !guessed.ok() && guessed.error().reason == store::kReasonRaced;
    if (guessed.ok() || raced) hints->learn(!raced);
    if (guessed.ok()) co_return record.take_info(std::move(key));
    if (!raced) co_return std::move(guessed).error();
  }
  const auto attempt = [&] {
    return try_add_version(bucket, key, record, body, conditions, why, discards_blocks, false);
  };
  CO_TRY(co_await retry_with_parents(*this, bucket, key, conditions, attempt));
  co_return record.take_info(std::move(key));
}

async::Task<Status> ObjectStore::Impl::try_add_version(
    const std::string& bucket, const std::string& key, ObjectRecord& record,
    const std::shared_ptr<store::BlobWriter>& writer, const Conditions& conditions,
    EventTrigger why, bool discards_blocks, bool guess) {
  store::Mutation mutation;
  mutation.placement = rows::placement(bucket, key);
  const async::KeyMutex::Guard guard = co_await keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket& locked, co_await buckets.lock_bucket(bucket, key));
  MaybeRecord current;
  if (guess) {
    mutation.seen.push_back({rows::object(bucket, key), std::nullopt});
  } else {
    CO_TRY_ASSIGN(current, co_await read_current(bucket, key, &mutation));
  }
  CO_TRY(check_replacement(conditions, current, key, record.extras));
  CO_TRY(apply_lock(locked.info, clock.wall_now(), record.extras));
  if (conditions.hierarchy) {
    CO_TRY(co_await check_hierarchy(*this, *conditions.hierarchy, bucket, key, current, record));
  }
  CO_TRY(co_await make_current(locked.info, key, current, record, mutation));
  if (discards_blocks) CO_TRY(co_await discard_blocks(store, bucket, key, mutation));
  if (writer) mutation.adopts.push_back(writer);
  const Change made{why, key, &record, &current};
  Status committed = co_await buckets.commit(locked, std::move(mutation), made);
  co_return committed;
}

}  // namespace strata::object
