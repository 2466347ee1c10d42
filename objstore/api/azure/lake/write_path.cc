// Path Update: append stages a piece of data, flush commits the staged pieces to the file.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_lease.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/lease_headers.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/path_headers.h"
#include "objstore/api/azure/call/transfer_body.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

// A staged block is named by its file offset, so that names sort in file order.
std::string piece_name(uint64_t position) {
  std::byte name[sizeof(uint64_t)];
  store_big(name, position);
  return std::string(as_text(name));
}

Result<uint64_t> position_of(const gateway::Parameters& query) {
  TRY_ASSIGN(const std::optional<uint64_t> position, query.number("position"));
  if (!position) return refuse(code::kMissingQuery);
  return *position;
}

Status check_takes_data(const BlobState& state) {
  if (state.directory) return refuse(code::kInvalidBlobType, "A directory holds no data.");
  if (state.type == BlobType::kPage) return refuse(code::kInvalidBlobType);
  return state.sealed ? refuse(code::kBlobIsSealed) : Status();
}

// The staged blocks that extend the file to exactly `position`. Fails if they leave a gap.
Result<std::vector<object::BlockChoice>> pieces_until(const object::BlockLists& lists,
                                                      uint64_t position) {
  uint64_t at = lists.object->size_bytes;
  const std::string first = piece_name(at);
  std::vector<object::BlockChoice> pieces;
  pieces.reserve(lists.uncommitted.size());
  for (const object::BlockInfo& piece : lists.uncommitted) {
    if (at == position) break;
    if (piece.name < first) continue;  // such as a repeated append that came late
    if (piece.name != piece_name(at)) return refuse(code::kInvalidFlush);
    pieces.push_back({piece.name, object::BlockSource::kUncommitted});
    at += piece.size_bytes;
  }
  if (at != position) return refuse(code::kInvalidFlush);
  return pieces;
}

// Applies the content headers, and replaces the metadata unless `properties` is null.
ResponseTask describe_path(const Call& call, BlobConditions conditions,
                           const Metadata* properties) {
  object::Attributes wanted;
  StateEdit edit = [&](const object::ObjectInfo* before, BlobState& state) -> Status {
    TRY(check_customer_key(call, *before));
    keep_directory(call, state);
    state.changed = call.now();
    wanted = before->attributes;
    if (properties != nullptr) wanted.user_metadata = *properties;
    return apply_path_content(call.headers(), wanted, state);
  };
  auto update = update_request(call, call.current(), std::move(conditions), std::move(edit));
  update.edit = [&wanted](object::Attributes& attributes, object::Extras&) -> Status {
    attributes = wanted;
    return {};
  };
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.update(std::move(update)));
  co_return changed_response(200, info);
}

// An append that flushes comes again if its response was lost. It then equals the file's last
// piece.
async::Task<Status> check_repeated(const Call& call, const object::BlockLists& lists,
                                   const std::string& name, const object::PartInfo& piece) {
  if (lists.committed.empty() || lists.committed.back().name != name) {
    co_return refuse(code::kInvalidFlush);
  }
  object::GetRequest get;
  get.bucket = call.bucket.name;
  get.key = call.target.blob;
  get.conditions.if_generation = lists.object->generation;
  get.range.emplace().suffix = piece.size_bytes;
  CO_TRY_ASSIGN(const object::OpenObject open, co_await call.service.store.get(std::move(get)));
  async::ByteSource& tail = *open.body;
  const std::unique_ptr<digest::Hasher> md5 = digest::make_md5();
  for (;;) {
    CO_TRY_ASSIGN(const Bytes bytes, co_await tail.next());
    if (bytes.empty()) break;
    md5->update(bytes);
  }
  const bool same = codec::to_hex(std::string_view(md5->finish())) == piece.etag;
  co_return same ? Status() : refuse(code::kInvalidFlush);
}

// A flush without data still has its conditions and content headers.
ResponseTask flush_nothing(const Call& call, BlobConditions conditions,
                           const object::ObjectInfo& file) {
  if (has_path_content(call.headers())) {
    co_return co_await describe_path(call, std::move(conditions), nullptr);
  }
  CO_TRY_ASSIGN(const BlobState state, state_of(file));
  CO_TRY(check_write(conditions, &file, state, call.now()));
  co_return changed_response(200, file);
}

// Extends the file to `position`. appended: this request's own piece, which ends there; or null.
ResponseTask flush_until(const Call& call, BlobConditions conditions, uint64_t position,
                         const object::PartInfo* appended) {
  auto commit = call.to_blob<object::CommitBlocksRequest>();
  CO_TRY_ASSIGN(commit.keeps_unlisted, call.query.flag("retainuncommitteddata"));
  object::VersionName name = call.current();
  CO_TRY_ASSIGN(const object::BlockLists lists,
                co_await call.service.composed.list_blocks(std::move(name)));
  if (!lists.object) co_return refuse(code::kPathNotFound);
  CO_TRY_ASSIGN(commit.blocks, pieces_until(lists, position));
  if (appended != nullptr) {
    const std::string own = piece_name(position - appended->size_bytes);
    if (commit.blocks.empty()) {
      CO_TRY(co_await check_repeated(call, lists, own, *appended));
    } else if (commit.blocks.back().name != own) {
      co_return refuse(code::kInvalidFlush);
    }
  }
  if (commit.blocks.empty()) {
    CO_TRY_ASSIGN(Response response,
                  co_await flush_nothing(call, std::move(conditions), *lists.object));
    if (!commit.keeps_unlisted && !lists.uncommitted.empty()) {
      CO_TRY(co_await call.service.composed.discard_extension(commit.bucket, commit.key,
                                                              lists.object->generation));
    }
    co_return std::move(response);
  }
  commit.append_to_current = true;
  commit.attributes = lists.object->attributes;
  BlobState requested;
  CO_TRY(apply_path_content(call.headers(), commit.attributes, requested));
  StateEdit edit = [&](const object::ObjectInfo* before, BlobState& state) -> Status {
    TRY(check_takes_data(state));
    if (before->generation != lists.object->generation ||
        before->metageneration != lists.object->metageneration ||
        before->attributes.storage_class != lists.object->attributes.storage_class) {
      return refuse(code::kInvalidFlush);
    }
    state.changed.reset();
    state.md5 = requested.md5;  // an earlier one was of the shorter file
    return {};
  };
  const object::Conditions rules =
      conditions_of_change(std::move(conditions), call.now(), Change::kOfVersion, std::move(edit));
  // Tags and holds change without a new metageneration, so they are read under the key's lock.
  commit.conditions.decide = [&](const object::ObjectInfo* current, object::Extras& next) {
    if (current != nullptr) next = current->extras;
    if (next.retention && next.retention->until <= call.now()) next.retention.reset();
    return rules.decide(current, next);
  };
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.composed.commit_blocks(std::move(commit)));
  co_return changed_response(200, info);
}

ResponseTask flush(const Call& call, BlobConditions conditions) {
  CO_TRY_ASSIGN(const uint64_t position, position_of(call.query));
  note_ignored_headers(call, {"x-ms-properties"});
  co_return co_await flush_until(call, std::move(conditions), position, nullptr);
}

ResponseTask append_piece(const Call& call, BlobConditions conditions) {
  CO_TRY_ASSIGN(const bool also_flush, call.query.flag("flush"));
  CO_TRY_ASSIGN(const uint64_t position, position_of(call.query));
  CO_TRY_ASSIGN(ExpectedBody stated, expected_body(call.head));
  note_ignored_headers(call, {"x-ms-properties"});
  object::PutBlockRequest put;
  put.bucket = call.bucket.name;
  put.key = call.target.blob;
  put.name = piece_name(position);
  put.size_bytes = stated.bytes;
  put.extends_current = true;
  bool within_file = false;
  StateEdit look = [&within_file, position](const object::ObjectInfo* before, BlobState& state) {
    within_file = position < before->size_bytes;
    return check_takes_data(state);
  };
  put.conditions =
      conditions_of_change(conditions, call.now(), Change::kOfVersion, std::move(look));
  CO_TRY_ASSIGN(put.encryption, encryption_of_new(call));
  TransferBody body(call.body, std::move(stated));
  CO_TRY_ASSIGN(const object::PartInfo piece,
                co_await call.service.composed.put_block(std::move(put), body));
  Response response = empty_response(202);
  if (also_flush) {
    CO_TRY_ASSIGN(Response flushed, co_await flush_until(call, std::move(conditions),
                                                         position + piece.size_bytes, &piece));
    response.head.headers = std::move(flushed.head.headers);
  } else {
    if (within_file) note_ignored_query(call, "position");  // no flush will take this piece
    note_ignored_headers(call,
                         {"x-ms-cache-control", "x-ms-content-disposition", "x-ms-content-encoding",
                          "x-ms-content-language", "x-ms-content-md5", "x-ms-content-type"});
    response.head.headers.add("x-ms-request-server-encrypted", "true");
  }
  body.add_headers(response.head.headers);
  co_return std::move(response);
}

ResponseTask set_properties(const Call& call, BlobConditions conditions) {
  CO_TRY_ASSIGN(const Metadata properties, parse_properties(call.headers().get("x-ms-properties")));
  co_return co_await describe_path(call, std::move(conditions), &properties);
}

using PathUpdate = ResponseTask (*)(const Call& call, BlobConditions conditions);

PathUpdate update_named(std::string_view action) {
  if (ascii_iequals(action, "append")) return &append_piece;
  if (ascii_iequals(action, "flush")) return &flush;
  if (ascii_iequals(action, "setProperties")) return &set_properties;
  return nullptr;
}

// x-ms-lease-action: acquires or renews the lease before the update, or releases it afterwards.
ResponseTask update_with_lease(const Call& call, PathUpdate update, BlobConditions conditions) {
  CO_TRY_ASSIGN(LeaseRequest lease, parse_lease_request(call.headers()));
  const bool acquires = lease.action == "acquire" || lease.action == "acquire-release";
  const bool releases = lease.action == "release" || lease.action == "acquire-release";
  const bool renews = lease.action == "auto-renew";
  if (!acquires && !releases && !renews) co_return bad_header("x-ms-lease-action");
  if (acquires) lease.id = lease.proposed;
  if (lease.id.empty()) {
    co_return missing_header(acquires ? "x-ms-proposed-lease-id" : "x-ms-lease-id");
  }
  bool is_new = false;
  if (acquires || renews) {
    lease.action = acquires ? "acquire" : "renew";
    if (acquires) lease.duration_seconds = lease.duration_seconds.value_or(-1);
    CO_TRY_ASSIGN(const LeasedBlob held, co_await change_lease(call, lease, conditions));
    is_new = acquires && !held.was_locked;
  }
  conditions.lease_id = lease.id;
  Result<Response> done = co_await update(call, std::move(conditions));
  // A failed update neither takes a lease nor gives one up.
  if (done.ok() ? releases : is_new) {
    const LeaseRequest release{.action = "release", .id = lease.id};
    const BlobConditions none;
    const Result<LeasedBlob> released = co_await change_lease(call, release, none);
    if (done.ok() && !released.ok()) co_return released.error();
  }
  if (renews && done.ok()) done->head.headers.add("x-ms-lease-renewed", "true");
  co_return std::move(done);
}

}  // namespace

ResponseTask update_path(const Call& call) {
  const std::string_view action = call.query.get("action");
  const PathUpdate update = update_named(action);
  if (update == nullptr) co_return not_supported("The action " + std::string(action));
  CO_TRY(refuse_headers(call, {"x-ms-owner", "x-ms-group", "x-ms-acl"}));
  note_ignored_headers(call, {"x-ms-permissions"});
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  if (call.headers().get("x-ms-lease-action").empty()) {
    co_return co_await update(call, std::move(conditions));
  }
  co_return co_await update_with_lease(call, update, std::move(conditions));
}

}  // namespace strata::azure
