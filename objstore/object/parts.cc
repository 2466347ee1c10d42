// Uploads, copies and stores the parts of a multipart upload.
#include "objstore/object/parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/runtime/records/race_retry.h"
#include "objstore/object/body_ingest.h"
#include "objstore/object/body_stream.h"
#include "objstore/object/checksums.h"
#include "objstore/object/conditions.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

Result<NumberedPart> numbered_part(const store::Row& row) {
  const std::string_view name(row.key);
  const std::string_view tail = name.substr(name.size() - std::min(name.size(), sizeof(uint32_t)));
  const std::optional<uint32_t> number = rows::part_number_of_tail(tail);
  if (!number || !check_part_number(*number).ok()) {
    return Error(Code::kCorrupt, "a row among an upload's parts has no part's name");
  }
  NumberedPart part;
  part.number = *number;
  TRY_ASSIGN(part.record, decode_part(row.value));
  return part;
}

PartInfo part_info(uint32_t number, const PartRecord& record) {
  PartInfo info;
  info.number = number;
  info.size_bytes = record.size_bytes;
  info.etag = codec::to_hex(std::string_view(record.md5));
  info.modified = record.modified;
  info.checksums = record.checksums;
  return info;
}

Status check_part_number(uint32_t number) {
  if (number >= 1 && number <= kPartNumberMax) return {};
  return Error(Code::kInvalidArgument, reason::kInvalidPartNumber,
               fmt::format("part numbers go from 1 to {}", kPartNumberMax));
}

namespace {

// The checksums to keep with a part. An upload that was begun with an algorithm needs it of every
// part: computed here for a FULL_OBJECT one, asked of the client for a COMPOSITE one, as S3 does.
// Any other upload gets the default beside what the client sent.
Result<std::vector<StoredChecksum>> part_checksums(const UploadRecord& upload,
                                                   std::vector<StoredChecksum> sent,
                                                   std::vector<StoredChecksum> computed) {
  TRY(check_checksums(sent));
  if (!upload.checksum_algorithm) {
    if (find_checksum(sent, kDefaultChecksum) == nullptr) {
      for (StoredChecksum& checksum : computed) sent.push_back(std::move(checksum));
    }
    return sent;
  }
  const digest::ChecksumAlgorithm algorithm = *upload.checksum_algorithm;
  if (sent.empty()) {
    if (upload.checksum_full_object) return computed;
    return checksum_type_mismatch(algorithm, std::nullopt);
  }
  const StoredChecksum* stated = find_checksum(sent, algorithm);
  if (stated == nullptr) return checksum_type_mismatch(algorithm, sent.front().algorithm);
  if (!computed.empty() && stated->value != computed.front().value) return bad_digest(algorithm);
  return sent;
}

// The checksums to compute on a part besides MD5.
std::vector<digest::ChecksumAlgorithm> algorithms_of_part(const UploadRecord& upload) {
  if (!upload.checksum_algorithm) return {kDefaultChecksum};
  if (digest::checksum_combines(*upload.checksum_algorithm)) return {*upload.checksum_algorithm};
  return {};
}

}  // namespace

async::Task<Result<PartInfo>> ObjectStore::Impl::store_part(
    PartTarget target, PartRecord record, std::unique_ptr<store::BlobWriter> writer) {
  const std::shared_ptr<store::BlobWriter> body = std::move(writer);
  const auto attempt = [&] { return try_store_part(target, record, body); };
  Result<PartInfo> stored = co_await records::retry_on_race(attempt);
  co_return std::move(stored);
}

async::Task<Result<PartInfo>> ObjectStore::Impl::try_store_part(
    const PartTarget& target, PartRecord& record,
    const std::shared_ptr<store::BlobWriter>& writer) {
  store::Mutation mutation;
  mutation.placement = rows::placement(target.bucket, target.key);
  const async::KeyMutex::Guard guard = co_await keys.lock(mutation.placement);
  // Reread the upload: it may have been completed, aborted or deleted with its bucket while the
  // body arrived. The lock now keeps the bucket from being deleted.
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await buckets.lock_bucket(target.bucket, target.key));
  CO_TRY_ASSIGN(UploadRecord upload,
                co_await read_upload(target.bucket, target.key, target.upload_id, &mutation));
  const UploadId id = *UploadId::parse(target.upload_id);
  std::string row_key = rows::part(target.bucket, target.key, id, target.number);
  std::string placement = mutation.placement;
  CO_TRY_ASSIGN(const std::optional<store::Row> before,
                co_await read_row(std::move(placement), row_key, &mutation));
  std::optional<uint64_t> replaced_bytes;
  if (before) {
    CO_TRY_ASSIGN(const PartRecord replaced, decode_part(before->value));
    if (replaced.blob) mutation.drops.push_back(*replaced.blob);
    replaced_bytes = replaced.size_bytes;
  }
  // A part numbered by the client invalidates the progress of a resumable upload.
  const std::optional<UploadProgress> progress = std::exchange(upload.progress, std::nullopt);
  if (target.growth) {
    Result<UploadProgress> grown = target.growth(progress, replaced_bytes, record.size_bytes);
    if (!grown.ok()) CO_TRY(co_await check_seen(mutation));
    CO_TRY_ASSIGN(upload.progress, std::move(grown));
  }
  if (progress || upload.progress) {
    mutation.puts.push_back({rows::upload(target.bucket, target.key, id), encode(upload)});
  }
  record.modified = clock.wall_now();
  mutation.puts.push_back({std::move(row_key), encode(record)});
  if (store.coordinator() != nullptr) {
    // The marker is unique and written unconditionally, so servers can take parts in parallel.
    mutation.puts.push_back({rows::upload_parts_mark(target.bucket, target.key, id),
                             fmt::format("{:016x}", random_u64())});
  }
  if (writer) mutation.adopts.push_back(writer);
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), kNoChange));
  co_return part_info(target.number, record);
}

namespace {

// A part with a wrong or missing SSE-C key is a bad request, not an access violation.
Error as_part_error(Error error) {
  if (error.reason == encryption::kKeyNeededReason ||
      error.reason == encryption::kKeyNotApplicableReason) {
    error.message =
        "The multipart upload initiate requested encryption. Subsequent part requests must include "
        "the appropriate encryption parameters.";
  } else if (error.reason == encryption::kWrongKeyReason) {
    return {Code::kInvalidArgument, encryption::kKeyNotApplicableReason,
            "The provided encryption parameters did not match the ones used originally."};
  }
  return error;
}

// A part uses its upload's encryption, with its own derived key.
async::Task<Result<std::optional<Sealing>>> part_sealing(
    const encryption::Vault& vault, const UploadRecord& upload,
    const std::optional<encryption::CustomerKey>& customer, std::string_view bucket,
    std::string_view key) {
  Result<std::optional<crypto::Secret>> unlocked =
      co_await vault.unlock(upload.extras.encryption, customer, bucket, key);
  if (!unlocked.ok()) co_return as_part_error(std::move(unlocked).error());
  const std::optional<crypto::Secret> data_key = std::move(*unlocked);
  if (!data_key) co_return std::optional<Sealing>();
  CO_TRY_ASSIGN(const encryption::Envelope envelope,
                encryption::decode_envelope(upload.extras.encryption));
  co_return std::optional<Sealing>(Sealing{*data_key, encryption::Form::kPart, &vault.random(),
                                           envelope.method == encryption::Method::kS3});
}

PartRecord part_record(IngestedBody& taken, std::vector<StoredChecksum> checksums, bool sealed) {
  PartRecord record;
  record.sealed = sealed;
  record.checksums = std::move(checksums);
  record.size_bytes = taken.size_bytes;
  record.md5 = std::move(taken.md5);
  record.blob = taken.blob;
  return record;
}

}  // namespace

async::Task<Result<PartInfo>> ObjectStore::upload_part(UploadPartRequest request,
                                                       async::ByteSource& body) {
  return impl_->upload_part(std::move(request), body, {});
}

async::Task<Result<PartInfo>> ObjectStore::Impl::upload_part(UploadPartRequest request,
                                                             async::ByteSource& body,
                                                             Growth growth) {
  CO_TRY(check_part_number(request.part_number));
  CO_TRY_ASSIGN(const UploadRecord upload,
                co_await read_upload(request.bucket, request.key, request.upload_id));

  IngestOptions plan;
  plan.placement = rows::placement(request.bucket, request.key);
  plan.size_bytes = request.size_bytes;
  plan.bytes_max = kPartBytesMax;
  plan.algorithms = algorithms_of_part(upload);
  CO_TRY_ASSIGN(plan.sealing, co_await part_sealing(vault, upload, request.customer_key,
                                                    request.bucket, request.key));
  const bool sealed = plan.sealing.has_value();
  CO_TRY_ASSIGN(IngestedBody taken, co_await ingest_body(store, md5s, std::move(plan), body));
  std::vector<StoredChecksum> sent;
  if (request.checksums) {
    CO_TRY_ASSIGN(sent, request.checksums());
  }
  CO_TRY_ASSIGN(std::vector<StoredChecksum> checksums,
                part_checksums(upload, std::move(sent), std::move(taken.computed)));
  PartRecord record = part_record(taken, std::move(checksums), sealed);
  PartTarget target{std::move(request.bucket), std::move(request.key), std::move(request.upload_id),
                    request.part_number, std::move(growth)};
  Result<PartInfo> done =
      co_await store_part(std::move(target), std::move(record), std::move(taken.writer));
  if (done.ok()) done->extras.encryption = upload.extras.encryption;
  co_return std::move(done);
}

namespace {

// Unlike the range of a read this one must lie inside the source.
Result<Extent> copied_extent(const CopyPartRequest& request, uint64_t size_bytes) {
  if (!request.range) return Extent{0, size_bytes};
  const ByteRange& range = *request.range;
  if (range.first && *range.first >= size_bytes && *range.first > 0) {
    return Error(Code::kInvalidArgument, "InvalidRequest",
                 "The specified copy range is invalid for the source object size");
  }
  if (!range.first || !range.last || *range.last < *range.first || *range.last >= size_bytes) {
    return Error(
        Code::kInvalidArgument, reason::kInvalidCopyRange,
        fmt::format("Range specified is not valid for source object of size: {}", size_bytes));
  }
  return Extent{*range.first, *range.last - *range.first + 1};
}

}  // namespace

async::Task<Result<CopyPartResult>> ObjectStore::copy_part(CopyPartRequest request) {
  return impl_->copy_part(std::move(request), {});
}

async::Task<Result<CopyPartResult>> ObjectStore::Impl::copy_part(CopyPartRequest request,
                                                                 Growth growth) {
  CO_TRY(check_part_number(request.part_number));
  CO_TRY_ASSIGN(const UploadRecord upload,
                co_await read_upload(request.bucket, request.key, request.upload_id));
  GetRequest source_request;
  source_request.bucket = request.source_bucket;
  source_request.key = request.source_key;
  source_request.version_id = request.source_version_id;
  source_request.conditions = request.source_conditions;
  std::unique_ptr<store::ReadPin> pin = store.pin();
  Result<MaybeRecord> read = co_await read_version(source_request);
  if (!read.ok()) co_return as_source_error(std::move(read).error());
  MaybeRecord& source = *read;
  if (needs_restore(request.source_bucket, *source)) {
    co_return as_source_error(offline_error(source->attributes));
  }
  CO_TRY_ASSIGN(const Extent extent, copied_extent(request, source->size_bytes));
  CO_TRY_ASSIGN(std::optional<crypto::Secret> source_key,
                co_await vault.unlock(source->extras.encryption, request.source_customer_key,
                                      request.source_bucket, request.source_key));

  IngestOptions plan;
  plan.placement = rows::placement(request.bucket, request.key);
  plan.size_bytes = extent.length;
  plan.bytes_max = kPartBytesMax;
  CO_TRY_ASSIGN(plan.sealing, co_await part_sealing(vault, upload, request.customer_key,
                                                    request.bucket, request.key));
  const bool sealed = plan.sealing.has_value();
  plan.algorithms.push_back(upload.checksum_algorithm.value_or(kDefaultChecksum));
  BodyStream body(store, std::move(pin), rows::placement(request.source_bucket, request.source_key),
                  *source, extent, std::move(source_key));
  CO_TRY_ASSIGN(IngestedBody taken, co_await ingest_body(store, md5s, std::move(plan), body));
  PartRecord record = part_record(taken, std::move(taken.computed), sealed);
  PartTarget target{std::move(request.bucket), std::move(request.key), std::move(request.upload_id),
                    request.part_number, std::move(growth)};
  CopyPartResult result;
  result.source_version_id = std::move(source->version_id);
  CO_TRY_ASSIGN(result.part,
                co_await store_part(std::move(target), std::move(record), std::move(taken.writer)));
  // The default checksum is internal. If returned, clients would send it back at completion.
  if (!upload.checksum_algorithm) result.part.checksums.clear();
  result.part.extras.encryption = upload.extras.encryption;
  co_return std::move(result);
}

async::Task<Result<ObjectPartsPage>> ObjectStore::object_parts(ObjectPartsRequest request) {
  GetRequest get;
  get.bucket = request.name.bucket;
  get.key = request.name.key;
  get.version_id = request.name.version_id;
  CO_TRY_ASSIGN(MaybeRecord found, co_await impl_->read_version(get));
  ObjectRecord& record = *found;
  CO_TRY(co_await impl_->vault.unlock(record.extras.encryption, request.customer_key, get.bucket,
                                      get.key));
  ObjectPartsPage page;
  for (Segment& segment : record.segments) {
    if (record.parts == 0) break;
    if (segment.part_number <= request.after_number) continue;
    if (page.parts.size() == request.parts_max) {
      page.truncated = true;
      break;
    }
    page.next_part_number = segment.part_number;
    ObjectPart part{segment.part_number, segment.size_bytes, {}};
    if (record.part_checksum) {
      part.checksum = StoredChecksum{*record.part_checksum, std::move(segment.checksum)};
    }
    page.parts.push_back(std::move(part));
  }
  page.info = record.take_info(std::move(request.name.key));
  co_return std::move(page);
}

}  // namespace strata::object
