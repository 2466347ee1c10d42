// Create Container, Delete Container, its properties, metadata and lease.
#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/runtime/async/when_all.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/lease_headers.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/path_headers.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/container/public_access.h"
#include "objstore/api/azure/container/service_document.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/records/soft_delete.h"
#include "objstore/object/records/timed_versions.h"
#include "objstore/object/records/versioning.h"

namespace strata::azure {

namespace {

constexpr size_t kDeletedAtOnce = 32;

// Authorizes permanently deleting each version. If the bucket was never versioned, s3:DeleteObject
// is enough.
Status require_removal(const Call& call, const object::ListVersionsPage& page) {
  const api::Requester requester = requester_of(call);
  for (const object::ListedVersion& version : page.versions) {
    api::AccessQuery access_query{call.rules, "s3:DeleteObject", version.info.key};
    if (object::versioning_of(call.bucket) != object::Versioning::kNever)
      access_query.version = version.info.version_id;
    TRY(api::require_of(requester, access_query, &version.info.extras));
  }
  return {};
}

// Authorizes all deletions up front, so that a denial leaves the container intact.
async::Task<Status> require_removal_of_all(const Call& call) {
  if (api::owns(requester_of(call), call.rules)) co_return Status();
  object::ListVersionsRequest list;
  list.bucket = call.bucket.name;
  for (;;) {
    CO_TRY_ASSIGN(const object::ListVersionsPage page,
                  co_await call.service.store.list_versions(list));
    CO_TRY(require_removal(call, page));
    if (!page.truncated) co_return Status();
    list.key_marker = page.next_key_marker;
    list.version_id_marker = page.next_version_id_marker;
  }
}

// Deletes the versions one by one, because Delete Container also deletes the contents.
async::Task<Status> delete_versions(const Call& call) {
  for (;;) {
    object::ListVersionsRequest list;
    list.bucket = call.bucket.name;
    CO_TRY_ASSIGN(const object::ListVersionsPage page,
                  co_await call.service.store.list_versions(std::move(list)));
    if (page.versions.empty()) co_return Status();
    CO_TRY(require_removal(call, page));
    for (size_t at = 0; at < page.versions.size(); at += kDeletedAtOnce) {
      const size_t end = std::min(at + kDeletedAtOnce, page.versions.size());
      std::vector<async::Task<Result<object::Removal>>> removals;
      removals.reserve(end - at);
      for (size_t i = at; i < end; ++i) {
        const object::ObjectInfo& info = page.versions[i].info;
        object::RemoveRequest remove;
        remove.cause = call.cause;
        remove.bucket = call.bucket.name;
        remove.key = info.key;
        remove.version_id = info.version_id;
        removals.push_back(call.service.store.remove(std::move(remove)));
      }
      std::vector<Result<object::Removal>> removed = co_await async::when_all(std::move(removals));
      for (Result<object::Removal>& one : removed) CO_TRY(std::move(one));
    }
  }
}

}  // namespace

ResponseTask create_container(const Call& call) {
  const Status named = check_container_name(call.target.container);
  if (!named.ok()) {
    // Another API may have made it, and "create unless it exists" must work for it too.
    const Result<object::BucketInfo> found =
        co_await call.service.store.bucket(call.target.container);
    if (!found.ok()) co_return named.error();
    co_return Error(Code::kAlreadyExists, object::reason::kBucketExists, "the container exists");
  }
  ContainerState state;
  CO_TRY_ASSIGN(state.metadata, parse_metadata(call.head));
  const std::string_view properties = call.headers().get("x-ms-properties");
  if (call.operation.of_data_lake && !properties.empty()) {
    CO_TRY_ASSIGN(state.metadata, parse_properties(properties));
  }
  CO_TRY_ASSIGN(state.public_access, public_access_header(call));
  object::CreateBucketRequest create;
  create.name = bucket_of_container(call.target.container);
  create.region = call.service.region;
  create.owner = call.service.owner_in_record(call.identity.caller.account);
  create.settings.set(object::BucketSetting::kAzure, encode(state));
  CO_TRY(set_public_access(create.name, state.public_access, create.settings));
  CO_TRY_ASSIGN(const ServiceDocument service, co_await read_service_document(call.service.store));
  CO_TRY(object::set_soft_delete(create.settings, service.keep_deleted));
  if (call.service.account.versioning) object::enable_timed_versions(create.settings);
  const std::string name = create.name;
  CO_TRY(co_await call.service.store.create_bucket(std::move(create)));
  CO_TRY_ASSIGN(const object::BucketInfo bucket, co_await call.service.store.bucket(name));
  co_return container_response(201, bucket, state);
}

ResponseTask delete_container(const Call& call) {
  CO_TRY_ASSIGN(const ContainerState state, decode_container(*call.bucket.settings));
  CO_TRY(check_dates(call.headers(), call.bucket, state));
  CO_TRY(check_container_delete(call, state));
  CO_TRY(co_await require_removal_of_all(call));
  for (;;) {
    CO_TRY(co_await delete_versions(call));
    const Status deleted = co_await call.service.store.delete_bucket(call.bucket.name);
    if (deleted.ok()) co_return empty_response(202);
    // Retry only if a concurrent write made the bucket non-empty again.
    if (deleted.error().reason != object::reason::kBucketNotEmpty) co_return deleted.error();
  }
}

ResponseTask get_container_properties(const Call& call) {
  CO_TRY_ASSIGN(const ContainerState state, decode_container(*call.bucket.settings));
  CO_TRY(check_container_lease(call, state));
  Response response = container_response(200, call.bucket, state);
  http::Headers& headers = response.head.headers;
  add_metadata(state.metadata, headers);
  if (!state.public_access.empty()) headers.add("x-ms-blob-public-access", state.public_access);
  add_lease_headers(state.lease, call.now(), headers);
  const bool lock = call.bucket.settings->find(object::BucketSetting::kObjectLock) != nullptr;
  headers.add("x-ms-has-immutability-policy", "false");
  headers.add("x-ms-has-legal-hold", "false");
  headers.add("x-ms-immutable-storage-with-versioning-enabled", lock ? "true" : "false");
  headers.add("x-ms-default-encryption-scope", "$account-encryption-key");
  headers.add("x-ms-deny-encryption-scope-override", "false");
  response.length = 0;
  co_return std::move(response);
}

ResponseTask set_container_metadata(const Call& call) {
  CO_TRY_ASSIGN(const Metadata metadata, parse_metadata(call.head));
  ContainerEdit edit = [&](ContainerState& state, object::BucketSettings&) -> Status {
    TRY(check_container_lease(call, state));
    state.metadata = metadata;
    state.changed = call.now();
    return {};
  };
  CO_TRY_ASSIGN(const ContainerState state, co_await change_container(call, std::move(edit)));
  co_return container_response(200, call.bucket, state);
}

ResponseTask lease_container(const Call& call) {
  CO_TRY_ASSIGN(const LeaseRequest request, parse_lease_request(call.headers()));
  const std::string new_id = codec::make_uuid(call.service.random);
  LeaseOutcome outcome;
  ContainerEdit edit = [&](ContainerState& state, object::BucketSettings&) -> Status {
    TRY_ASSIGN(outcome, act_on_lease(request, call.now(), new_id, state.lease));
    return {};
  };
  CO_TRY_ASSIGN(const ContainerState state, co_await change_container(call, std::move(edit)));
  Response response = container_response(outcome.status, call.bucket, state);
  add_lease_outcome(outcome, state.lease, response.head.headers);
  co_return std::move(response);
}

}  // namespace strata::azure
