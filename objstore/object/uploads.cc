// Creates, aborts and lists multipart uploads.
#include <fmt/format.h>

#include <algorithm>

#include "common/base/error_values.h"
#include "common/runtime/records/race_retry.h"
#include "objstore/object/listing_walk.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/parts.h"
#include "objstore/object/records/error_variants.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/row_keys.h"
#include "objstore/object/store_impl.h"
#include "objstore/object/upload_removal.h"
#include "objstore/object/upload_start.h"

namespace strata::object {
namespace {

UploadInfo upload_info(std::string key, const UploadId& id, UploadRecord record) {
  UploadInfo info;
  info.key = std::move(key);
  info.upload_id = id.to_text();
  info.started = record.started;
  info.attributes = std::move(record.attributes);
  info.checksum_algorithm = record.checksum_algorithm;
  info.checksum_full_object = record.checksum_full_object;
  info.extras = std::move(record.extras);
  return info;
}

// Where among the uploads' rows a page begins.
Result<std::string> uploads_start(const ListUploadsRequest& request) {
  if (request.key_marker.empty() || request.upload_id_marker.empty()) {
    return listing_start(request.prefix, request.delimiter, request.key_marker);
  }
  const std::optional<UploadId> id = UploadId::parse(request.upload_id_marker);
  if (!id) {
    return Error(Code::kInvalidArgument, "the upload-id-marker is not the id of an upload")
        .with(error_value::kVariant, variant::kBadUploadMarker)
        .with(error_value::kParameter, "upload-id-marker");
  }
  std::string start = listing_start(request.prefix, request.delimiter, request.key_marker);
  // Resume within the marker's key only if that key is itself listed.
  if (start == request.key_marker + '\x01') start = request.key_marker + '\0' + id->raw + '\0';
  return start;
}

}  // namespace

Error no_such_upload() {
  return Error(Code::kNotFound, reason::kNoSuchUpload,
               "there is no such upload: it never began, or it was completed or aborted");
}

async::Task<Result<UploadRecord>> ObjectStore::Impl::read_upload(std::string bucket,
                                                                 std::string key,
                                                                 std::string upload_id,
                                                                 store::Mutation* change) {
  CO_TRY(check_names(bucket, key));
  const std::optional<UploadId> id = UploadId::parse(upload_id);
  if (id) {
    std::string row_key = rows::upload(bucket, key, *id);
    std::string placement = rows::placement(bucket, key);
    CO_TRY_ASSIGN(const std::optional<store::Row> row,
                  co_await read_row(std::move(placement), std::move(row_key), change));
    if (row) co_return decode_upload(row->value);
  }
  CO_TRY(co_await buckets.find(std::move(bucket)));
  co_return no_such_upload();
}

async::Task<Result<std::vector<store::Row>>> ObjectStore::Impl::read_part_rows(
    std::string bucket, std::string key, UploadId id, uint32_t after_number, size_t rows_max) {
  if (after_number >= kPartNumberMax || rows_max == 0) co_return std::vector<store::Row>();
  store::ScanRequest request;
  request.from = rows::part(bucket, key, id, after_number + 1);
  request.to = rows::prefix_end(rows::parts_prefix(bucket, key, id));
  request.rows_max = rows_max;
  request.placement = rows::placement(bucket, key);
  Result<std::vector<store::Row>> found = co_await store.scan(std::move(request));
  co_return std::move(found);
}

async::Task<Result<UploadInfo>> ObjectStore::create_upload(CreateUploadRequest request) {
  Impl& impl = *impl_;
  CO_TRY(check_names(request.bucket, request.key));
  CO_TRY(check_attributes(request.attributes));
  CO_TRY(check_extras(request.extras));
  CO_TRY_ASSIGN(const BucketInfo bucket, co_await impl.buckets.find(request.bucket));
  CO_TRY(check_lock_request(bucket, impl.clock.wall_now(), request.extras));
  UploadRecord record;
  record.extras = std::move(request.extras);
  if (request.encryption) {
    CO_TRY_ASSIGN(encryption::Vault::Protection protection,
                  co_await impl.vault.protect(*request.encryption, request.bucket, request.key));
    record.extras.encryption = std::move(protection.envelope);
  }
  record.started = impl.clock.wall_now();
  record.attributes = std::move(request.attributes);
  record.checksum_algorithm = request.checksum_algorithm;
  if (request.checksum_algorithm) {
    const digest::ChecksumAlgorithm algorithm = *request.checksum_algorithm;
    if (request.checksum_full_object && !digest::checksum_combines(algorithm)) {
      co_return Error(Code::kInvalidArgument,
                      fmt::format("{} has no checksum of the full object in an upload: use "
                                  "COMPOSITE, or an algorithm of the CRC family",
                                  digest::checksum_name(algorithm)));
    }
    // S3 knows CRC64NVME of full objects only.
    record.checksum_full_object =
        request.checksum_full_object || algorithm == digest::ChecksumAlgorithm::kCrc64Nvme;
  }
  // A record that cannot be read is no reason to refuse its replacement.
  const Result<MaybeRecord> current =
      co_await impl.read_current(request.bucket, request.key, nullptr);
  const uint64_t random = random_of_upload(impl.random_u64(), current.ok() && is_object(*current));
  const UploadId id = UploadId::make(impl.store.next_stamp(), random);
  store::Mutation mutation;
  mutation.placement = rows::placement(request.bucket, request.key);
  mutation.puts.push_back({rows::upload(request.bucket, request.key, id), encode(record)});
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked,
                co_await impl.buckets.lock_bucket(request.bucket, request.key));
  CO_TRY(co_await impl.buckets.commit(locked, std::move(mutation), kNoChange));
  co_return upload_info(std::move(request.key), id, std::move(record));
}

async::Task<Status> ObjectStore::abort_upload(std::string bucket, std::string key,
                                              std::string upload_id) {
  CO_TRY(check_names(bucket, key));
  const auto attempt = [&] { return impl_->try_abort_upload(bucket, key, upload_id); };
  Status aborted = co_await records::retry_on_race(attempt);
  co_return aborted;
}

async::Task<Status> ObjectStore::Impl::try_abort_upload(const std::string& bucket,
                                                        const std::string& key,
                                                        const std::string& upload_id) {
  std::string placement = rows::placement(bucket, key);
  const async::KeyMutex::Guard guard = co_await keys.lock(placement);
  CO_TRY_ASSIGN(const Buckets::LockedBucket locked, co_await buckets.lock_bucket(bucket, key));
  store::Mutation read;
  CO_TRY(co_await read_upload(bucket, key, upload_id, &read));
  const UploadId id = *UploadId::parse(upload_id);
  CO_TRY_ASSIGN(store::Mutation mutation,
                co_await upload_removal(store, bucket, key, id, std::move(read.seen)));
  CO_TRY(co_await buckets.commit(locked, std::move(mutation), kNoChange));
  co_return Status();
}

async::Task<Result<ListUploadsPage>> ObjectStore::list_uploads(ListUploadsRequest request) {
  Impl& impl = *impl_;
  CO_TRY(co_await impl.buckets.find(request.bucket));
  CO_TRY_ASSIGN(const std::string start, uploads_start(request));
  const size_t entries_max = std::min(request.uploads_max, kListKeysMax);
  ListUploadsPage page;
  if (entries_max == 0) co_return std::move(page);

  ListingWalk walk(impl.store, rows::uploads_prefix(request.bucket), std::move(request.prefix),
                   std::move(request.delimiter), start, entries_max + 1);
  std::string last_key;
  std::string last_id;
  while (true) {
    CO_TRY_ASSIGN(std::optional<ListingWalk::Entry> entry, co_await walk.next());
    if (!entry) break;
    if (page.uploads.size() + page.common_prefixes.size() == entries_max) {
      page.truncated = true;
      page.next_key_marker = std::move(last_key);
      page.next_upload_id_marker = std::move(last_id);
      break;
    }
    last_key = entry->name;
    last_id.clear();
    if (entry->is_common_prefix) {
      page.common_prefixes.push_back(std::move(entry->name));
      continue;
    }
    const std::optional<UploadId> id = rows::upload_id_of_tail(walk.tail(entry->row));
    if (!id) co_return Error(Code::kCorrupt, "a row among the uploads has no upload's name");
    CO_TRY_ASSIGN(UploadRecord record, decode_upload(entry->row.value));
    last_id = id->to_text();
    page.uploads.push_back(upload_info(std::move(entry->name), *id, std::move(record)));
  }
  co_return std::move(page);
}

async::Task<Result<ListPartsPage>> ObjectStore::list_parts(std::string bucket, std::string key,
                                                           std::string upload_id,
                                                           uint32_t after_number,
                                                           size_t parts_max) {
  Impl& impl = *impl_;
  CO_TRY(check_names(bucket, key));
  const std::optional<UploadId> id = UploadId::parse(upload_id);
  parts_max = std::min(parts_max, kListPartsMax);
  std::vector<store::Row> found;
  if (id && parts_max > 0) {
    CO_TRY_ASSIGN(found,
                  co_await impl.read_part_rows(bucket, key, *id, after_number, parts_max + 1));
  }
  // Read the upload row last: if it still exists, no part was removed during the scan.
  CO_TRY_ASSIGN(UploadRecord record, co_await impl.read_upload(bucket, key, upload_id));
  ListPartsPage page;
  page.upload = upload_info(key, *id, std::move(record));
  for (const store::Row& row : found) {
    if (page.parts.size() == parts_max) {
      page.truncated = true;
      page.next_part_number = page.parts.back().number;
      break;
    }
    CO_TRY_ASSIGN(NumberedPart part, numbered_part(row));
    page.parts.push_back(part_info(part.number, part.record));
  }
  co_return std::move(page);
}

}  // namespace strata::object
