// Snapshot Blob, Delete Blob and Undelete Blob.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/blob/versioned_blob.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/directories.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/records/soft_delete.h"

namespace strata::azure {

namespace {

constexpr std::string_view kUndeleteSource = "x-ms-undelete-source";

Result<object::Snapshots> snapshots_header(const Call& call) {
  const std::string* const text = call.headers().find("x-ms-delete-snapshots");
  if (text == nullptr || text->empty()) return object::Snapshots::kForbid;
  if (call.version.id) return bad_parameter("versionid");
  const bool of_snapshot = call.query.has("snapshot");
  if (!of_snapshot && ascii_iequals(*text, "include")) return object::Snapshots::kRemove;
  if (!of_snapshot && ascii_iequals(*text, "only")) return object::Snapshots::kOnly;
  return bad_header("x-ms-delete-snapshots");
}

// The header is "PATH?deletionid=N", with the path encoded or left out.
Result<uint64_t> deletion_in(std::string_view source, const std::string& target) {
  const std::optional<std::string> path = codec::uri_decode(take_until(source, '?'));
  const bool has_id = ascii_iequals(take_until(source, '='), "deletionid");
  const std::optional<uint64_t> id = parse_u64(source);
  if (!path || !has_id || !id) return bad_header(kUndeleteSource);
  if (!path->empty() && clean_path(with_slashes(*path)) != clean_path(with_slashes(target))) {
    return not_supported("Another path in x-ms-undelete-source");
  }
  return *id;
}

async::Task<Result<object::ListSoftDeletedPage>> first_deleted(const Call& call,
                                                               std::string_view suffix) {
  object::ListSoftDeletedRequest list;
  list.bucket = call.bucket.name;
  list.prefix = call.target.blob + std::string(suffix);
  list.versions_max = 1;
  return call.service.store.list_soft_deleted(std::move(list));
}

// The version in x-ms-undelete-source, or else the one deleted last.
async::Task<Result<object::ObjectInfo>> find_undeleted(const Call& call) {
  if (const std::string_view source = call.headers().get(kUndeleteSource); !source.empty()) {
    CO_TRY_ASSIGN(const uint64_t id, deletion_in(source, call.target.blob));
    object::SoftDeletedName name{call.bucket.name, call.target.blob, id};
    co_return co_await call.service.store.find_soft_deleted(std::move(name));
  }
  CO_TRY_ASSIGN(object::ListSoftDeletedPage page, co_await first_deleted(call, ""));
  if (page.versions.empty() || page.versions.front().key != call.target.blob) {
    co_return refuse(code::kBlobNotFound);
  }
  co_return std::move(page.versions.front());
}

// Azure restores a directory with its contents. No record says which paths went with it, so each
// stays a deletion of its own. A refusal would stop a client that restores all that is listed.
async::Task<Status> report_contents_left(const Call& call) {
  CO_TRY_ASSIGN(const object::ListSoftDeletedPage below, co_await first_deleted(call, "/"));
  if (below.versions.empty()) co_return Status();
  if (!call.headers().get(kUndeleteSource).empty()) {
    note_ignored_headers(call, {kUndeleteSource});
  } else if (call.service.account.hierarchical) {
    note_ignored_query(call, "comp");
  }
  co_return Status();
}

async::Task<Status> remove_committed(const Call& call, object::RemoveRequest remove) {
  if (call.service.account.hierarchical && !remove.version_id &&
      remove.snapshots != object::Snapshots::kOnly) {
    CO_TRY(co_await remove_path(call, std::move(remove), false));
  } else {
    CO_TRY(co_await call.service.store.remove(std::move(remove)));
  }
  co_return Status();
}

// Clients abort an upload by deleting a blob that has only uncommitted blocks.
async::Task<Status> remove_uncommitted(const Call& call) {
  auto remove = call.to_blob<object::RemoveRequest>();
  remove.discards_blocks = true;
  remove.conditions.decide = [](const object::ObjectInfo* committed, object::Extras&) {
    return committed == nullptr ? Status() : refuse(code::kBlobNotFound);
  };
  CO_TRY(co_await call.service.store.remove(std::move(remove)));
  co_return Status();
}

}  // namespace

ResponseTask snapshot_blob(const Call& call) {
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  conditions.needs_lease = false;
  CO_TRY_ASSIGN(Metadata metadata, parse_metadata(call.head));
  std::string version;
  if (has_azure_versions(call)) {
    CO_TRY_ASSIGN(const object::ObjectInfo made, co_await revise_blob(call, conditions, nullptr));
    version = version_id_of(made);
  }
  auto request = call.to_blob<object::SnapshotRequest>();
  if (!metadata.empty()) request.metadata = std::move(metadata);
  StateEdit edit = [&call](const object::ObjectInfo* before, BlobState& state) -> Status {
    TRY(check_customer_key(call, *before));
    state.lease = Lease();
    return {};
  };
  request.conditions =
      conditions_of_change(std::move(conditions), call.now(), Change::kOfState, std::move(edit));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.composed.snapshot(std::move(request)));
  CO_TRY_ASSIGN(Response response, changed_response(201, info));
  if (!version.empty()) response.head.headers.add("x-ms-version-id", version);
  response.head.headers.add("x-ms-snapshot", snapshot_time(info.version_id));
  co_return std::move(response);
}

ResponseTask delete_blob(const Call& call) {
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  CO_TRY_ASSIGN(const object::VersionName name, named_version(call));
  auto remove = call.to_blob<object::RemoveRequest>();
  remove.version_id = name.version_id;
  remove.owner = call.service.owner_in_record(call.identity.caller.account);
  CO_TRY_ASSIGN(remove.snapshots, snapshots_header(call));
  remove.if_noncurrent = call.version.id && has_azure_versions(call);
  if (remove.if_noncurrent && call.version.current)
    co_return refuse("OperationNotAllowedOnRootBlob");
  if (remove.snapshots != object::Snapshots::kForbid) {
    CO_TRY_ASSIGN(const std::vector<object::ObjectInfo> snapshots,
                  co_await call.service.composed.snapshots(name.bucket, name.key));
    for (const object::ObjectInfo& snapshot : snapshots) {
      CO_TRY(require_of_version(call, "s3:DeleteObject", snapshot));
    }
  }
  const bool fits_uncommitted = !name.version_id && remove.snapshots != object::Snapshots::kOnly &&
                                !conditions.if_match && !conditions.tags &&
                                conditions.lease_id.empty();
  remove.conditions = conditions_of_change(std::move(conditions), call.now(), Change::kOfVersion);
  remove.discards_blocks = true;
  const Status removed = co_await remove_committed(call, std::move(remove));
  if (!removed.ok()) {
    if (!fits_uncommitted || removed.error().reason != code::kBlobNotFound)
      co_return removed.error();
    CO_TRY(co_await remove_uncommitted(call));
  }
  Response response = empty_response(202);
  const bool kept = removed.ok() && object::soft_delete_of(*call.bucket.settings).count() > 0;
  response.head.headers.add("x-ms-delete-type-permanent", kept ? "false" : "true");
  co_return std::move(response);
}

ResponseTask undelete_blob(const Call& call) {
  object::VersionName name = call.current();
  const Result<object::ObjectInfo> there = co_await call.service.store.describe(std::move(name));
  if (!there.ok() && there.error().code != Code::kNotFound) co_return there.error();
  if (there.ok() && has_azure_versions(call) && call.headers().get(kUndeleteSource).empty()) {
    co_return co_await undelete_versions(call);
  }
  const bool exists = there.ok() && !there->delete_marker;
  // Undeleting a live blob does nothing, but a named deletion cannot be restored over it.
  if (exists && call.headers().get(kUndeleteSource).empty()) co_return empty_response(200);
  if (exists) co_return refuse(code::kBlobExists);
  CO_TRY_ASSIGN(const object::ObjectInfo deleted, co_await find_undeleted(call));
  CO_TRY(require_of_version(call, "s3:GetObject", deleted));
  CO_TRY_ASSIGN(BlobState state, state_of(deleted));
  if (state.directory) CO_TRY(co_await report_contents_left(call));
  object::RestoreRequest restore;
  restore.cause = call.cause;
  restore.conditions.if_generation = 0;  // not over a blob that was written meanwhile
  restore.conditions.hierarchy = hierarchy_of(call);
  state.lease = Lease();  // it ended with the blob
  if (state.expires && *state.expires <= call.now()) state.expires.reset();  // or it would go again
  restore.conditions.decide = [&state](const object::ObjectInfo*, object::Extras& next) {
    next.azure = encode(state);
    return Status();
  };
  restore.name = {call.bucket.name, call.target.blob, deleted.generation};
  CO_TRY(co_await call.service.store.restore(std::move(restore)));
  Response response = empty_response(200);
  response.head.headers.add("x-ms-resource-type", state.directory ? "directory" : "file");
  co_return std::move(response);
}

}  // namespace strata::azure
