// Operations for APIs with generation numbers: lookup by generation and conditional metadata
// updates.

#include <utility>

#include "objstore/object/object_lock.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/record_extras.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

async::Task<Result<ObjectInfo>> ObjectStore::find_generation(std::string bucket, std::string key,
                                                             uint64_t generation) {
  Impl& impl = *impl_;
  CO_TRY(check_names(bucket, key));
  // A version replaced between the two reads is found by the second.
  CO_TRY_ASSIGN(MaybeRecord found, co_await impl.read_settled(bucket, key));
  if (found && found->stamp.value() != generation) {
    std::string row_key = rows::version(bucket, key, store::Sequence(generation));
    std::string placement = rows::placement(bucket, key);
    CO_TRY_ASSIGN(const std::optional<store::Row> row,
                  co_await impl.store.get(std::move(placement), std::move(row_key)));
    found = MaybeRecord();
    if (row) {
      CO_TRY_ASSIGN(ObjectRecord record, decode_object(row->value, ObjectDepth::kSummary));
      found = MaybeRecord(std::move(record));
    }
  }
  if (is_object(found)) co_return found->take_info(std::move(key));
  co_return no_such_key(key);
}

async::Task<Result<ObjectInfo>> ObjectStore::find_by_upload(std::string bucket, std::string key,
                                                            std::string upload_id) {
  CO_TRY(check_names(bucket, key));
  const std::optional<UploadId> id = UploadId::parse(upload_id);
  CO_TRY_ASSIGN(MaybeRecord found, co_await impl_->read_current(std::move(bucket), key));
  if (!id || !is_object(found) || !found->upload_id || found->upload_id->raw != id->raw) {
    co_return no_such_upload();
  }
  co_return found->take_info(std::move(key));
}

async::Task<Result<ObjectInfo>> ObjectStore::update(UpdateRequest request) {
  const WallTime now = impl_->clock.wall_now();
  Impl::RecordChange change = [this, &request, now](const BucketInfo& bucket,
                                                    ObjectRecord& record) -> Status {
    TRY(check_write_conditions(request.conditions, validators_of(record)));
    const std::optional<Retention> before = record.extras.retention;
    if (request.conditions.decide) {
      ObjectRecord copy = record;
      const ObjectInfo info = copy.take_info(request.name.key);
      TRY(request.conditions.decide(&info, record.extras));
    }
    const bool held = record.extras.event_hold && record.extras.event_hold->on;
    std::optional<Error> archived;
    if (!request.from_archive && impl_->needs_restore(bucket.name, record)) {
      archived = offline_error(record.attributes);
    }
    TRY(request.edit(record.attributes, record.extras));
    if (archived && !is_offline(record.attributes, record.extras, now)) return *archived;
    TRY(check_attributes(record.attributes));
    TRY(check_extras(record.extras));
    if (held && record.extras.event_hold && !record.extras.event_hold->on) {
      record.extras.event_hold->released = now;
    }
    const std::optional<Retention>& after = record.extras.retention;
    if (after == before) return {};
    TRY(require_lock(bucket));
    return check_retention_change(before, after, now, request.bypass_governance);
  };
  VersionName name = request.name;
  const EventTrigger why{request.event, request.cause};
  const RewriteOptions options{.counts = !request.unseen, .if_noncurrent = request.if_noncurrent};
  Result<ObjectInfo> done =
      co_await impl_->change_version(std::move(name), std::move(change), why, options);
  co_return std::move(done);
}

async::Task<Status> ObjectStore::edit_bucket(std::string bucket, BucketEdit edit) {
  return impl_->buckets.edit(std::move(bucket), std::move(edit));
}

async::Task<Status> Buckets::edit(std::string name, BucketEdit edit) {
  CO_TRY(check_bucket_name(name));
  const InfoChange change_info = [&edit](BucketInfo& info) -> Status {
    auto settings = std::make_shared<BucketSettings>(*info.settings);
    TRY(edit(info, *settings));
    info.settings = std::move(settings);
    return {};
  };
  Status done = co_await change(std::move(name), change_info);
  co_return done;
}

}  // namespace strata::object
