// Appends, page writes, clears and resizes of objects that change in place.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/codec/text.h"
#include "common/runtime/records/race_retry.h"
#include "objstore/object/body_ingest.h"
#include "objstore/object/body_stream.h"
#include "objstore/object/composed_objects.h"
#include "objstore/object/extents.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/replication_marks.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

namespace {

using ChangeKind = ChangeBytesRequest::Kind;

// A new ETag for each change. It is not an MD5.
std::string changed_etag(const std::string& before, std::string_view what, size_t extents) {
  const std::string next = digest::md5(as_bytes(before + std::string(what)));
  return fmt::format("{}-{}", codec::to_hex(std::string_view(next)), std::max<size_t>(extents, 1));
}

std::optional<Sealing> sealing_of(const std::optional<crypto::Secret>& data_key,
                                  const encryption::Vault& vault) {
  if (!data_key) return std::nullopt;
  return Sealing{*data_key, encryption::Form::kPart, &vault.random(), true};
}

Status apply(const ChangeBytesRequest& request, const IngestedBody& taken, ObjectRecord& record) {
  Segment extent;
  extent.size_bytes = request.kind == ChangeKind::kClear ? request.size_bytes : taken.size_bytes;
  extent.blob = taken.blob;
  if (request.kind == ChangeKind::kResize) {
    resize_extents(record.segments, request.size_bytes);
    record.size_bytes = request.size_bytes;
  } else if (request.kind == ChangeKind::kAppend) {
    put_extent(record.segments, record.size_bytes, std::move(extent));
    record.size_bytes += taken.size_bytes;
  } else {
    if (extent.size_bytes > record.size_bytes ||
        request.first > record.size_bytes - extent.size_bytes) {
      return Error(
          Code::kOutOfRange, reason::kInvalidRange,
          fmt::format("the range lies outside the object, which has {} bytes", record.size_bytes));
    }
    put_extent(record.segments, request.first, std::move(extent));
  }
  if (record.size_bytes > kObjectBytesMax) return entity_too_large(kObjectBytesMax);
  if (record.segments.size() > kExtentsMax) {
    return Error(Code::kConflict, reason::kTooManyBlocks,
                 fmt::format("the object would have more than {} pieces", kExtentsMax));
  }
  return {};
}

struct ByteOps {
  ObjectStore::Impl& impl;

  struct Joined {
    std::shared_ptr<store::BlobWriter> writer;  // null: no compaction was needed
    store::BlobRef blob;
  };
  // Compacts small extents into one blob, if worthwhile, before another is added.
  async::Task<Result<Joined>> join(const ChangeBytesRequest& request, ObjectRecord& record,
                                   const std::optional<crypto::Secret>& data_key,
                                   const store::Mutation& mutation) {
    std::optional<Extent> range;
    if (request.kind == ChangeKind::kAppend) range = range_to_compact_at_end(record.segments);
    if (request.kind == ChangeKind::kWrite)
      range = range_to_compact_around(record.segments, request.first);
    if (!range) co_return Joined();
    BodyStream body(impl.store, impl.store.pin(), mutation.placement, record, *range, data_key);
    IngestOptions plan;
    plan.placement = mutation.placement;
    plan.size_bytes = range->length;
    plan.sealing = sealing_of(data_key, impl.vault);
    plan.md5 = false;
    CO_TRY_ASSIGN(IngestedBody taken,
                  co_await ingest_body(impl.store, impl.md5s, std::move(plan), body));
    const bool crowded = record.segments.size() > kExtentsMax / 2;
    record.segments = joined(record.segments, *range, *taken.blob, crowded);
    co_return Joined{std::move(taken.writer), *taken.blob};
  }

  async::Task<Result<ObjectInfo>> attempt(const ChangeBytesRequest& request,
                                          const std::string& encryption, const IngestedBody& taken,
                                          const std::shared_ptr<store::BlobWriter>& writer) {
    store::Mutation mutation;
    mutation.placement = rows::placement(request.bucket, request.key);
    const async::KeyMutex::Guard guard = co_await impl.keys.lock(mutation.placement);
    CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                  co_await impl.buckets.lock_bucket(request.bucket, request.key));
    // The key's lock does not stop a peer from dropping the blobs being compacted.
    const std::unique_ptr<store::ReadPin> pin =
        impl.store.coordinator() != nullptr ? impl.store.pin() : nullptr;
    CO_TRY_ASSIGN(const MaybeRecord current,
                  co_await impl.read_current(request.bucket, request.key, &mutation));
    if (!is_object(current)) co_return no_such_key(request.key);
    if (!current->marks.extents || current->extras.encryption != encryption) {
      co_return Error(Code::kConflict, reason::kNotComposed,
                      "the object was replaced by another one meanwhile");
    }
    CO_TRY(check_removable(locked.info, *current, impl.clock.wall_now(), false));
    ObjectRecord record = *current;
    CO_TRY(check_replacement(request.conditions, current, request.key, record.extras));
    CO_TRY_ASSIGN(const std::optional<crypto::Secret> data_key,
                  co_await impl.vault.unlock(encryption, encryption::kNoCustomerKey, request.bucket,
                                             request.key));
    CO_TRY_ASSIGN(Joined joint, co_await join(request, record, data_key, mutation));
    CO_TRY(apply(request, taken, record));
    const std::vector<store::BlobRef> used = record.blobs();
    // The write may have overwritten the whole compacted blob.
    if (std::binary_search(used.begin(), used.end(), joint.blob)) {
      mutation.adopts.push_back(std::move(joint.writer));
    }
    // Two changes can start from one ETag: after a restored state, or a version that returned.
    const std::string change = fmt::format("{} {} {} {}", static_cast<int>(request.kind),
                                           request.first, request.size_bytes, taken.md5);
    record.etag = changed_etag(current->etag, change, record.segments.size());
    record.checksums.clear();
    record.later_crc32c.clear();
    record.modified = impl.clock.wall_now();
    ++record.marks.metageneration;
    const EventTrigger why{EventKind::kWrite, request.cause};
    mark_changed_version(locked.info, request.key, why, record);
    for (const store::BlobRef& blob : current->blobs()) mutation.drops.push_back(blob);
    mutation.puts.push_back({rows::object(request.bucket, request.key), encode(record)});
    if (current->marks.shares_blobs) {
      CO_TRY(co_await keep_shared(impl.store, request.bucket, request.key, mutation));
    } else {
      std::erase_if(mutation.drops, [&used](const store::BlobRef& blob) {
        return std::binary_search(used.begin(), used.end(), blob);
      });
    }
    if (writer) mutation.adopts.push_back(writer);
    const Change made{why, request.key, &record};
    CO_TRY(co_await impl.buckets.commit(locked, std::move(mutation), made));
    co_return record.take_info(request.key);
  }
};

}  // namespace

async::Task<Result<ObjectInfo>> ComposedObjects::create_sparse(CreateSparseRequest request) {
  CO_TRY(check_names(request.bucket, request.key));
  CO_TRY(check_attributes(request.attributes));
  CO_TRY(check_extras(request.extras));
  if (request.size_bytes > kObjectBytesMax) co_return entity_too_large(kObjectBytesMax);
  ObjectRecord record;
  record.marks.extents = true;
  record.attributes = std::move(request.attributes);
  record.extras = std::move(request.extras);
  record.size_bytes = request.size_bytes;
  resize_extents(record.segments, request.size_bytes);
  record.etag = changed_etag({}, std::to_string(impl_.random_u64()), 1);
  if (request.encryption) {
    CO_TRY_ASSIGN(encryption::Vault::Protection protection,
                  co_await impl_.vault.protect(*request.encryption, request.bucket, request.key));
    record.extras.encryption = std::move(protection.envelope);
  }
  const EventTrigger why{EventKind::kPut, request.cause};
  Result<ObjectInfo> made = co_await impl_.add_version(
      std::move(request.bucket), std::move(request.key), std::move(record), nullptr,
      std::move(request.conditions), why, request.discards_blocks);
  co_return std::move(made);
}

async::Task<Result<ObjectInfo>> ComposedObjects::change_bytes(ChangeBytesRequest request,
                                                              async::ByteSource* body) {
  CO_TRY(check_names(request.bucket, request.key));
  CO_TRY_ASSIGN(const MaybeRecord before, co_await impl_.read_settled(request.bucket, request.key));
  if (!is_object(before)) co_return no_such_key(request.key);
  if (!before->marks.extents) {
    co_return Error(Code::kConflict, reason::kNotComposed,
                    "the object was uploaded as a whole: its bytes do not change");
  }
  Extras nobodys = before->extras;
  CO_TRY(check_replacement(request.conditions, before, request.key, nobodys));
  const std::string encryption = before->extras.encryption;
  IngestedBody taken;
  if (body != nullptr) {
    CO_TRY_ASSIGN(const std::optional<crypto::Secret> data_key,
                  co_await impl_.vault.unlock(encryption, encryption::kNoCustomerKey,
                                              request.bucket, request.key));
    IngestOptions plan;
    plan.placement = rows::placement(request.bucket, request.key);
    plan.size_bytes = request.body_bytes;
    plan.bytes_max = kPartBytesMax;
    plan.sealing = sealing_of(data_key, impl_.vault);
    CO_TRY_ASSIGN(taken, co_await ingest_body(impl_.store, impl_.md5s, std::move(plan), *body));
  } else {
    taken.md5 = std::to_string(impl_.random_u64());
  }
  const std::shared_ptr<store::BlobWriter> writer = std::move(taken.writer);
  ByteOps ops{impl_};
  const auto attempt = [&] { return ops.attempt(request, encryption, taken, writer); };
  Result<ObjectInfo> changed = co_await records::retry_on_race(attempt);
  co_return std::move(changed);
}

async::Task<Result<ComposedObjects::Written>> ComposedObjects::written(
    VersionName name, std::optional<ByteRange> range, std::optional<std::string> since_version) {
  CO_TRY_ASSIGN(MaybeRecord found,
                co_await impl_.named_version(name.bucket, name.key, name.version_id));
  if (!is_object(found)) co_return no_such_key(name.key);
  Extent within{0, found->size_bytes};
  if (range) {
    CO_TRY_ASSIGN(within, resolve_range(*range, found->size_bytes));
  }
  Written written;
  if (since_version) {
    CO_TRY_ASSIGN(const MaybeRecord older,
                  co_await impl_.named_version(name.bucket, name.key, since_version));
    written.changes = changed_runs(older->segments, found->segments, within);
  } else {
    written.runs = written_runs(found->segments, within);
  }
  written.info = found->take_info(std::move(name.key));
  co_return std::move(written);
}

}  // namespace strata::object
