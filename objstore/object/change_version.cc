// In-place updates of a version (tags, ACL, retention, legal hold), and a bucket's versioning and
// object lock settings.
#include <fmt/format.h>

#include "common/runtime/records/race_retry.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/records/tags.h"
#include "objstore/object/records/timed_versions.h"
#include "objstore/object/replication_marks.h"
#include "objstore/object/store_impl.h"

namespace strata::object {
namespace {

Error marker_named() {
  return {Code::kInvalidArgument, reason::kIsDeleteMarker,
          "The specified method is not allowed against this resource."};
}

}  // namespace

async::Task<Result<ObjectInfo>> ObjectStore::Impl::change_version(VersionName name,
                                                                  RecordChange change,
                                                                  EventTrigger why,
                                                                  RewriteOptions options) {
  CO_TRY(check_names(name.bucket, name.key));
  const auto attempt = [&] { return try_change_version(name, change, why, options); };
  Result<ObjectInfo> changed = co_await records::retry_on_race(attempt);
  co_return std::move(changed);
}

async::Task<Result<ObjectInfo>> ObjectStore::Impl::try_change_version(const VersionName& name,
                                                                      const RecordChange& change,
                                                                      EventTrigger why,
                                                                      RewriteOptions options) {
  store::Mutation mutation;
  mutation.placement = rows::placement(name.bucket, name.key);
  const async::KeyMutex::Guard guard = co_await keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await buckets.lock_bucket(name.bucket, name.key));
  CO_TRY_ASSIGN(MaybeRecord current, co_await read_current(name.bucket, name.key, &mutation));
  MaybeRecord target = current;
  if (name.version_id) {
    CO_TRY_ASSIGN(
        target, co_await find_version(name.bucket, name.key, *name.version_id, current, &mutation));
    if (!target) co_return no_such_version(name.key);
    if (target->marks.delete_marker) co_return marker_named();
  }
  if (!is_object(target)) co_return no_such_key(name.key);
  const bool is_current = target->version_id == current->version_id;
  if (options.if_noncurrent && is_current) co_return current_again(name.key);
  CO_TRY(change(locked.info, *target));
  if (options.counts) ++target->marks.metageneration;
  // Azure sets tags without counting the change.
  const bool sets_tags = why.kind == EventKind::kTagsPut || why.kind == EventKind::kTagsDelete;
  if (options.counts || sets_tags) mark_changed_version(locked.info, name.key, why, *target);
  mutation.puts.push_back({is_current ? rows::object(name.bucket, name.key)
                                      : row_of_older(name.bucket, name.key, *target),
                           encode(*target)});
  const Change made{why, name.key, &*target};
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), made));
  co_return target->take_info(name.key);
}

async::Task<Result<ObjectInfo>> ObjectStore::set_tags(VersionName name, Tags tags,
                                                      const CauseSource* cause) {
  CO_TRY(check_tags(tags, kObjectTagsMax));
  Impl::RecordChange change = [&tags](const BucketInfo&, ObjectRecord& record) -> Status {
    record.extras.tags = tags;
    return {};
  };
  const EventTrigger why{tags.empty() ? EventKind::kTagsDelete : EventKind::kTagsPut, cause};
  Result<ObjectInfo> done = co_await impl_->change_version(std::move(name), std::move(change), why);
  co_return std::move(done);
}

async::Task<Result<ObjectInfo>> ObjectStore::set_acl(VersionName name, std::string acl,
                                                     const CauseSource* cause) {
  if (acl.size() > kAclBytesMax) {
    co_return Error(Code::kTooLarge,
                    fmt::format("an access control list has at most {} bytes", kAclBytesMax));
  }
  Impl::RecordChange change = [&acl](const BucketInfo&, ObjectRecord& record) -> Status {
    record.extras.acl = acl;
    return {};
  };
  const EventTrigger why{EventKind::kAclPut, cause};
  Result<ObjectInfo> done = co_await impl_->change_version(std::move(name), std::move(change), why);
  co_return std::move(done);
}

async::Task<Result<ObjectInfo>> ObjectStore::set_retention(VersionName name,
                                                           std::optional<Retention> retention,
                                                           bool bypass_governance,
                                                           const CauseSource* cause) {
  const WallTime now = impl_->clock.wall_now();
  Impl::RecordChange change = [&retention, now, bypass_governance](const BucketInfo& bucket,
                                                                   ObjectRecord& record) -> Status {
    TRY(require_lock(bucket));
    TRY(check_retention_change(record.extras.retention, retention, now, bypass_governance));
    record.extras.retention = retention;
    return {};
  };
  const EventTrigger why{EventKind::kRetention, cause};
  Result<ObjectInfo> done = co_await impl_->change_version(std::move(name), std::move(change), why);
  co_return std::move(done);
}

async::Task<Result<ObjectInfo>> ObjectStore::set_legal_hold(VersionName name, bool hold,
                                                            const CauseSource* cause) {
  Impl::RecordChange change = [hold](const BucketInfo& bucket, ObjectRecord& record) -> Status {
    TRY(require_lock(bucket));
    record.extras.legal_hold = hold;
    return {};
  };
  const EventTrigger why{EventKind::kLegalHold, cause};
  Result<ObjectInfo> done = co_await impl_->change_version(std::move(name), std::move(change), why);
  co_return std::move(done);
}

async::Task<Status> ObjectStore::keep_crc32c(std::string bucket, const ObjectInfo& read,
                                             std::string value) {
  Impl::RecordChange change = [&read, &value](const BucketInfo&, ObjectRecord& record) -> Status {
    if (record.stamp.value() != read.generation || record.etag != read.etag ||
        record.size_bytes != read.size_bytes || record.modified != read.modified) {
      return Error(Code::kPreconditionFailed, "the object changed while it was read");
    }
    if (record.checksums.size() >= kChecksumsMax) {
      return Error(Code::kTooLarge, "the object has as many checksums as it may have");
    }
    record.later_crc32c = value;
    return {};
  };
  VersionName name{std::move(bucket), read.key, read.version_id};
  const RewriteOptions unseen{.counts = false};
  CO_TRY(
      co_await impl_->change_version(std::move(name), std::move(change), kNoChange.reason, unseen));
  co_return Status();
}

async::Task<Result<ObjectInfo>> ObjectStore::describe(VersionName name) {
  CO_TRY_ASSIGN(MaybeRecord record,
                co_await impl_->named_version(name.bucket, name.key, name.version_id));
  co_return record->take_info(std::move(name.key));
}

async::Task<Status> ObjectStore::set_versioning(std::string bucket, Versioning versioning) {
  CO_TRY_ASSIGN(const BucketInfo before, co_await impl_->buckets.find(bucket));
  if (versioning == Versioning::kEnabled && has_timed_versions(*before.settings))
    co_return Status();
  BucketCheck check = [versioning](const BucketInfo& info) -> Status {
    if (versioning == Versioning::kEnabled) return {};
    if (info.settings->find(BucketSetting::kReplication) != nullptr) {
      return Error(Code::kConflict, reason::kInvalidBucketState,
                   "A replication configuration is present on this bucket, so you cannot change "
                   "the versioning state. To change the versioning state, first delete the "
                   "replication configuration.");
    }
    if (info.settings->find(BucketSetting::kObjectLock) == nullptr) return {};
    return Error(Code::kConflict, reason::kInvalidBucketState,
                 "An Object Lock configuration is present on this bucket, so the versioning state "
                 "cannot be changed.");
  };
  std::optional<std::string> document(versioning_document(versioning));
  Status done = co_await impl_->buckets.set(std::move(bucket), BucketSetting::kVersioning,
                                            std::move(document), std::move(check));
  co_return done;
}

async::Task<Status> ObjectStore::set_object_lock(std::string bucket,
                                                 LockConfiguration configuration) {
  std::string document = lock_document(configuration);
  BucketCheck check = [configuration](const BucketInfo& info) {
    return check_lock_configuration(info, configuration);
  };
  return impl_->buckets.set(std::move(bucket), BucketSetting::kObjectLock, std::move(document),
                            std::move(check));
}

}  // namespace strata::object
