// ObjectStore::complete_upload: turns an upload's parts into an object in one commit.
#include <fmt/format.h>

#include "common/base/codec/text.h"
#include "common/base/error_values.h"
#include "common/runtime/records/race_retry.h"
#include "objstore/object/checksums.h"
#include "objstore/object/completion.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

static_assert(kPartNumberMax <= store::kScanRowsMax, "one scan sees every part");
static_assert(kPartNumberMax + 2 <= store::kMutationRowsMax, "one commit ends an upload");

namespace {

// Detects a retry after a lost response: the object that the upload created still exists.
bool already_done(const ObjectRecord& current, const UploadId& id,
                  const std::vector<CompletePart>& parts) {
  if (!current.upload_id || current.upload_id->raw != id.raw) return false;
  if (current.segments.size() != parts.size()) return false;
  std::vector<std::string> md5s;
  for (size_t i = 0; i < parts.size(); ++i) {
    if (current.segments[i].part_number != parts[i].number) return false;
    std::optional<std::string> md5 = codec::from_hex(parts[i].etag);
    if (!md5) return false;
    md5s.push_back(std::move(*md5));
  }
  return multipart_etag(md5s) == current.etag;
}

bool has_customer_key(const UploadRecord& upload) {
  if (upload.extras.encryption.empty()) return false;
  const Result<encryption::Envelope> envelope =
      encryption::decode_envelope(upload.extras.encryption);
  return !envelope.ok() || envelope->method == encryption::Method::kCustomer;
}

Status check_stated(const CompleteRequest& request, const UploadRecord& upload,
                    const ObjectRecord& record) {
  if (request.size_bytes && *request.size_bytes != record.size_bytes) {
    return Error(Code::kInvalidArgument, reason::kWrongTotalSize,
                 fmt::format("the object has {} bytes, but {} were stated", record.size_bytes,
                             *request.size_bytes))
        .with(error_value::kStated, *request.size_bytes)
        .with(error_value::kActual, record.size_bytes);
  }
  for (const StoredChecksum& stated : request.checksums) {
    const StoredChecksum* kept = find_checksum(record.checksums, stated.algorithm);
    if (upload.checksum_algorithm && (kept == nullptr || kept->value != stated.value)) {
      return wrong_upload_checksum(kept != nullptr ? kept->algorithm : *upload.checksum_algorithm);
    }
    if (kept == nullptr) {
      return Error(Code::kInvalidArgument, reason::kBadDigest,
                   fmt::format("the upload has no {} checksum to compare with: begin it with that "
                               "algorithm",
                               digest::checksum_name(stated.algorithm)));
    }
    if (kept->value != stated.value) return bad_digest(stated.algorithm);
  }
  return {};
}

}  // namespace

async::Task<Result<ObjectInfo>> ObjectStore::complete_upload(CompleteRequest request) {
  return impl_->complete_upload(std::move(request));
}

async::Task<Result<ObjectInfo>> ObjectStore::Impl::complete_upload(CompleteRequest request) {
  CO_TRY(check_names(request.bucket, request.key));
  CO_TRY(check_part_order(request.parts));
  const auto attempt = [&] { return try_complete_upload(request); };
  Result<ObjectInfo> completed = co_await records::retry_on_race(attempt);
  co_return std::move(completed);
}

async::Task<Result<ObjectInfo>> ObjectStore::Impl::try_complete_upload(
    const CompleteRequest& request) {
  store::Mutation mutation;
  mutation.placement = rows::placement(request.bucket, request.key);
  const async::KeyMutex::Guard guard = co_await keys.lock(mutation.placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await buckets.lock_bucket(request.bucket, request.key));

  CO_TRY_ASSIGN(MaybeRecord current, co_await read_current(request.bucket, request.key, &mutation));
  Result<UploadRecord> upload =
      co_await read_upload(request.bucket, request.key, request.upload_id, &mutation);
  if (!upload.ok()) {
    const std::optional<UploadId> ended = UploadId::parse(request.upload_id);
    if (upload.error().reason == reason::kNoSuchUpload && ended && current &&
        already_done(*current, *ended, request.parts)) {
      co_return current->take_info(request.key);
    }
    CO_TRY(co_await check_seen(mutation));
    co_return std::move(upload).error();
  }
  const UploadId id = *UploadId::parse(request.upload_id);
  // A checksum reveals something about the plaintext. As on AWS, the upload's own needs the SSE-C
  // key, and the default one is left out without it.
  const bool key_withheld = request.strict && !request.customer_key && has_customer_key(*upload);
  if (request.customer_key || (key_withheld && upload->checksum_algorithm)) {
    CO_TRY(co_await vault.unlock(upload->extras.encryption, request.customer_key, request.bucket,
                                 request.key));
  }
  Extras nobodys;
  CO_TRY(check_replacement(request.conditions, current, request.key, nobodys));

  // Read the marker before the parts, so that a later part makes the commit fail.
  std::string parts_mark = rows::upload_parts_mark(request.bucket, request.key, id);
  if (store.coordinator() != nullptr) {
    CO_TRY(co_await read_row(mutation.placement, parts_mark, &mutation));
    mutation.deletes.push_back(std::move(parts_mark));
  }
  CO_TRY_ASSIGN(std::vector<store::Row> found,
                co_await read_part_rows(request.bucket, request.key, id, 0, kPartNumberMax));
  if (request.strict) CO_TRY(check_no_gaps(*upload, request.parts));
  Result<Assembly> assembled = assemble(*upload, request.parts, found, request.any_part_size);
  if (!assembled.ok()) CO_TRY(co_await check_seen(mutation));
  CO_TRY_ASSIGN(Assembly assembly, std::move(assembled));
  ObjectRecord& record = assembly.record;
  if (key_withheld && request.checksums.empty()) record.checksums.clear();
  CO_TRY(check_checksums(request.known));
  for (const StoredChecksum& known : request.known) record.checksums.push_back(known);
  CO_TRY(check_stated(request, *upload, record));

  record.upload_id = id;
  // A date that was in the future when the upload began is kept even if it is not any more.
  if (!record.extras.retention) {
    CO_TRY(apply_lock(locked.info, clock.wall_now(), record.extras));
  }
  mutation.drops = std::move(assembly.unused);
  CO_TRY(co_await make_current(locked.info, request.key, current, record, mutation));
  mutation.deletes.push_back(rows::upload(request.bucket, request.key, id));
  for (store::Row& row : found) mutation.deletes.push_back(std::move(row.key));
  const Change made{{EventKind::kComplete, request.cause}, request.key, &record, &current};
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), made));
  co_return record.take_info(request.key);
}

}  // namespace strata::object
