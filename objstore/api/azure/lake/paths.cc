// Path Create, Get Properties and Delete.
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/lease_headers.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/path_headers.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/lake/agent.h"
#include "objstore/api/azure/lake/directory.h"
#include "objstore/api/azure/lake/expiry.h"
#include "objstore/api/azure/lake/mode.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

ResponseTask create_path(const Call& call) {
  const std::string_view resource = call.query.get("resource");
  const bool directory = ascii_iequals(resource, "directory");
  if (!directory && !ascii_iequals(resource, "file")) co_return bad_parameter("resource");
  CO_TRY_ASSIGN(LeaseRequest lease, parse_lease_request(call.headers(), "acquire"));
  lease.duration_seconds = lease.duration_seconds.value_or(-1);
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  auto create = call.to_blob<object::CreateSparseRequest>();
  create.extras.owner = owner_of_new(call);
  create.discards_blocks = true;  // or a flush would commit what was appended to the old file
  note_ignored_headers(call, {"x-ms-source-"});
  BlobState requested;
  CO_TRY(apply_path_content(call.headers(), create.attributes, requested));
  CO_TRY_ASSIGN(create.attributes.user_metadata,
                parse_properties(call.headers().get("x-ms-properties")));
  CO_TRY_ASSIGN(create.encryption, encryption_of_new(call));
  CO_TRY(co_await prepare_expiry(call));
  CO_TRY_ASSIGN(const BlobState parent, co_await parent_state(call));
  StateEdit edit = [&](const object::ObjectInfo* before, BlobState& state) -> Status {
    if (before != nullptr) {
      TRY_ASSIGN(const BlobState older, state_of(*before));
      // An existing directory may be created again, but a path cannot change its kind.
      if (older.directory != directory) return refuse(object::kReasonPathConflict);
      if (!directory || call.service.account.hierarchical) TRY(authorize_overwrite(call));
    }
    state.directory = directory;
    if (!lease.proposed.empty()) TRY(act_on_lease(lease, call.now(), {}, state.lease));
    TRY(apply_expiry_headers(call, state));
    TRY(apply_transaction_id(call.headers(), state));
    TRY(apply_encryption_context(call.headers(), state));
    return apply_access_headers(call, parent, state);
  };
  create.conditions =
      conditions_of_change(std::move(conditions), call.now(), Change::kNewVersion, std::move(edit));
  create.conditions.hierarchy = hierarchy_of(call);
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.composed.create_sparse(std::move(create)));
  co_return changed_response(201, info);
}

ResponseTask get_path_properties(const Call& call) {
  CO_TRY(co_await check_agent_reaches(call, call.target.blob));
  CO_TRY_ASSIGN(Path path, co_await find_path(call, call.target.blob));
  CO_TRY(check_agent_action(call, path.state));
  CO_TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call));
  Response response = empty_response(200);
  http::Headers& headers = response.head.headers;
  if (path.info) {
    CO_TRY(check_read(conditions, *path.info, path.state, call.now()));
    api::redact_for(requester_of(call), call.rules, api::Seen::kRead, *path.info);
    // Status and permissions need neither the key nor the right to read; the metadata does.
    if (!check_customer_key(call, *path.info).ok() || !may_read_path(call, path.state)) {
      path.info->attributes.user_metadata.clear();
    }
    add_blob_headers(*path.info, path.state, call.now(), false, headers);
    headers.add("x-ms-properties", properties_text(path.info->attributes.user_metadata));
  } else {
    const object::ObjectInfo implied = implied_directory({}, call.bucket.created);
    CO_TRY(check_read(conditions, implied, path.state, call.now()));
    headers.add("etag", "\"" + std::string(kEtagOfPrefix) + "\"");
    headers.add("last-modified", codec::format_http_date(call.bucket.created));
  }
  headers.add("x-ms-resource-type", path.directory ? "directory" : "file");
  add_access_headers(path.state, path.directory, headers);
  add_transaction_id(path.state, headers);
  response.length = path.info ? path.info->size_bytes : 0;
  co_return std::move(response);
}

ResponseTask delete_path(const Call& call) {
  CO_TRY_ASSIGN(const bool recursive, call.query.flag("recursive"));
  auto remove = call.to_blob<object::RemoveRequest>();
  remove.owner = call.service.owner_in_record(call.identity.caller.account);
  remove.discards_blocks = true;
  CO_TRY_ASSIGN(const uint64_t generation,
                co_await remove_path(call, std::move(remove), recursive));
  Response response = empty_response(200);
  add_deletion_id(call, generation, response.head.headers);
  co_return std::move(response);
}

}  // namespace strata::azure
