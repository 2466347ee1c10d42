// Copy Blob, with and without x-ms-requires-sync. A copy completes before its response is sent, so
// none is ever pending.
#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "objstore/api/azure/blob/new_blob.h"
#include "objstore/api/azure/call/copy_source.h"
#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/rehydration.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/object_lock.h"
#include "objstore/object/records/retention_policy.h"
#include "objstore/object/records/version_id.h"
#include "objstore/object/records/versioning.h"

namespace strata::azure {

namespace {

constexpr uint64_t kBytesAtOnce = object::kSinglePutBytesMax;
constexpr uint64_t kPieceBytes = kGiB;

// Takes the source's attributes unless the request overrides them.
Result<NewBlob> copied_blob(const Call& call, const Source& source, const std::string& copy_id) {
  TRY_ASSIGN(NewBlob blob, new_blob(call, ContentType::kOfBlob));
  Metadata metadata = std::move(blob.attributes.user_metadata);
  blob.attributes = source.info.attributes;
  show_directory_mark(source.state, blob.attributes);
  if (!metadata.empty()) blob.attributes.user_metadata = std::move(metadata);
  blob.attributes.storage_class.clear();
  blob.attributes.website_redirect_location.clear();
  blob.state = BlobState();
  blob.state.type = source.state.type;
  blob.state.sequence = source.state.sequence;
  blob.state.appended = source.state.appended;
  blob.state.untyped = source.state.untyped;
  if (source.state.type != BlobType::kAppend) note_ignored_headers(call, {"x-ms-seal-blob"});
  const std::string_view seal = call.headers().get("x-ms-seal-blob");
  blob.state.sealed = seal.empty() ? source.state.sealed : ascii_iequals(seal, "true");
  const std::string md5 = md5_of(source.info, source.state);
  if (!md5.empty()) blob.state.md5 = md5;
  blob.state.copy = CopyInfo{copy_id, source.url, call.now()};
  if (!source.tags.empty()) blob.extras.tags = source.tags;
  TRY(apply_tier(call.headers().get("x-ms-access-tier"), call.now(), blob.attributes, blob.state));
  TRY_ASSIGN(blob.extras.restore, restore_of_copy(call, source.bucket, source.info));
  return blob;
}

async::Task<Result<object::ObjectInfo>> copy_at_once(const Call& call, const Source& source,
                                                     const NewBlob& blob) {
  const object::GetRequest read = source.read();
  auto copy = write_request<object::CopyRequest>(call, blob);
  copy.source_bucket = read.bucket;
  copy.source_key = read.key;
  copy.source_version_id = read.version_id;
  copy.source_conditions = read.conditions;
  copy.replace_tags = true;
  copy.from_archive = true;  // the copy waits for its rehydration
  CO_TRY_ASSIGN(copy.encryption, encryption_of_new(call));
  CO_TRY_ASSIGN(object::CopyResult done, co_await call.service.store.copy(std::move(copy)));
  co_return std::move(done.info);
}

async::Task<Result<object::OpenObject>> open_range(const Call& call, const Source& source,
                                                   object::Extent range) {
  object::ByteRange bytes;
  bytes.first = range.first;
  bytes.last = range.first + range.length - 1;
  object::GetRequest get = source.read(bytes);
  get.from_archive = true;  // the copy waits for its rehydration
  return call.service.store.get(std::move(get));
}

// For a source too large for a single copy: copies blocks, then commits them together.
async::Task<Result<object::ObjectInfo>> copy_in_blocks(const Call& call, const Source& source,
                                                       const NewBlob& blob) {
  auto commit = write_request<object::CommitBlocksRequest>(call, blob);
  for (uint64_t at = 0; at < source.info.size_bytes; at += kPieceBytes) {
    const object::Extent piece{at, std::min(kPieceBytes, source.info.size_bytes - at)};
    CO_TRY_ASSIGN(const object::OpenObject open, co_await open_range(call, source, piece));
    object::PutBlockRequest put;
    put.bucket = commit.bucket;
    put.key = commit.key;
    put.size_bytes = piece.length;
    std::byte name[sizeof(uint64_t)];
    store_big(name, at);
    put.name = as_text(name);
    CO_TRY_ASSIGN(put.encryption, encryption_of_new(call));
    commit.blocks.push_back({put.name, object::BlockSource::kUncommitted});
    CO_TRY(co_await call.service.composed.put_block(std::move(put), *open.body));
  }
  Result<object::ObjectInfo> done = co_await call.service.composed.commit_blocks(std::move(commit));
  co_return std::move(done);
}

// A new blob that is locked, or has a customer-provided key, takes no bytes after its creation.
Status check_can_be_filled(const Call& call, const object::CreateSparseRequest& create) {
  if (create.encryption && create.encryption->customer) {
    return not_supported("A customer-provided key in the copy of an append or page blob");
  }
  object::ObjectRecord record;
  record.extras = create.extras;
  record.modified = call.now();
  TRY(object::apply_lock(call.bucket, record.modified, record.extras));
  TRY_ASSIGN(const object::RetentionPolicy policy,
             object::retention_policy_of(*call.bucket.settings));
  if (policy.holds_new ||
      !object::check_removable(call.bucket, record, record.modified, false).ok()) {
    return not_supported("A hold or retention for the copy of an append or page blob");
  }
  return {};
}

// Copies only the written ranges. As on Azure, the destination exists from the start.
async::Task<Result<object::ObjectInfo>> copy_sparse(const Call& call, const Source& source,
                                                    const NewBlob& blob) {
  object::VersionName name{source.bucket, source.info.key, source.info.version_id};
  CO_TRY_ASSIGN(const object::ComposedObjects::Written written,
                co_await call.service.composed.written(std::move(name)));
  auto create = write_request<object::CreateSparseRequest>(call, blob);
  create.size_bytes = source.info.size_bytes;
  CO_TRY_ASSIGN(create.encryption, encryption_of_new(call));
  if (!written.runs.empty()) CO_TRY(check_can_be_filled(call, create));
  CO_TRY_ASSIGN(object::ObjectInfo info,
                co_await call.service.composed.create_sparse(std::move(create)));
  for (const object::Extent& run : written.runs) {
    for (uint64_t at = 0; at < run.length; at += kPieceBytes) {
      const object::Extent piece{run.first + at, std::min(kPieceBytes, run.length - at)};
      CO_TRY_ASSIGN(const object::OpenObject open, co_await open_range(call, source, piece));
      auto change = call.to_blob<object::ChangeBytesRequest>();
      change.kind = object::ChangeBytesRequest::Kind::kWrite;
      change.first = piece.first;
      change.body_bytes = piece.length;
      change.conditions.if_generation = info.generation;  // not into a blob that replaced the copy
      CO_TRY_ASSIGN(
          info, co_await call.service.composed.change_bytes(std::move(change), open.body.get()));
    }
  }
  co_return std::move(info);
}

// Whether a write to the call's blob would remove the source's bytes.
bool replaces_source(const Call& call, const Source& source) {
  return source.bucket == call.bucket.name && source.info.key == call.target.blob &&
         source.info.version_id == object::kNullVersion &&
         object::versioning_of(call.bucket) != object::Versioning::kEnabled;
}

// Copies a blob onto itself: the bytes stay where they are.
async::Task<Result<object::ObjectInfo>> copy_in_place(const Call& call, const Source& source,
                                                      const NewBlob& blob) {
  CO_TRY(check_customer_key(call, source.info));
  NewBlob changed = blob;
  changed.state.changed = call.now();
  object::UpdateRequest update;
  update.cause = call.cause;
  update.name = call.current();
  update.conditions = conditions_of(call, changed);
  update.conditions.if_generation = source.info.generation;
  update.conditions.if_metageneration = source.info.metageneration;
  update.edit = [&blob](object::Attributes& attributes, object::Extras& extras) -> Status {
    if (blob.extras.legal_hold) return not_supported("A legal hold in a copy onto its source");
    attributes = blob.attributes;
    extras.tags = blob.extras.tags;
    extras.retention = blob.extras.retention;
    return {};
  };
  co_return co_await call.service.store.update(std::move(update));
}

// If the request declares the source's checksum, verifies it before anything is written. Returns
// the headers that confirm it.
async::Task<Result<http::Headers>> verify_source(const Call& call, const Source& source) {
  http::Headers confirmed;
  CO_TRY_ASSIGN(ExpectedBody stated, expected_source(call.headers()));
  if (stated.md5.empty() && stated.crc64.empty()) co_return std::move(confirmed);
  object::GetRequest get = source.read();
  CO_TRY_ASSIGN(const object::OpenObject open, co_await call.service.store.get(std::move(get)));
  TransferBody body(*open.body, std::move(stated));
  for (;;) {
    CO_TRY_ASSIGN(const Bytes piece, co_await body.next());
    if (piece.empty()) break;
  }
  body.add_headers(confirmed);
  co_return std::move(confirmed);
}

}  // namespace

ResponseTask copy_blob(const Call& call) {
  CO_TRY_ASSIGN(const Source source, co_await find_source(call, Archived::kFound));
  CO_TRY(check_rehydration(call, source.state));
  CO_TRY_ASSIGN(const http::Headers confirmed, co_await verify_source(call, source));
  const std::string copy_id = codec::make_uuid(call.service.random);
  CO_TRY_ASSIGN(NewBlob blob, copied_blob(call, source, copy_id));
  CO_TRY(co_await inherit_as_blob(call, blob, source.info.size_bytes == 0));
  auto* copy = source.info.size_bytes > kBytesAtOnce ? copy_in_blocks : copy_at_once;
  if (source.state.type != BlobType::kBlock) {
    copy = replaces_source(call, source) ? copy_in_place : copy_sparse;
  }
  CO_TRY_ASSIGN(const object::ObjectInfo info, co_await copy(call, source, blob));
  CO_TRY_ASSIGN(Response response, changed_response(202, info));
  for (const auto& [name, value] : confirmed.all()) response.head.headers.add(name, value);
  response.head.headers.add("x-ms-copy-id", copy_id);
  response.head.headers.add("x-ms-copy-status", "success");
  co_return std::move(response);
}

ResponseTask abort_copy(const Call& call) {
  object::VersionName name = call.current();
  CO_TRY(co_await call.service.store.describe(std::move(name)));
  co_return refuse(code::kNoPendingCopy);
}

}  // namespace strata::azure
