// Builds a NewBlob from request headers, and its write conditions.
#include "objstore/api/azure/blob/new_blob.h"

#include <utility>

#include "objstore/api/azure/call/directories.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/path_access.h"
#include "objstore/api/azure/call/permission.h"

namespace strata::azure {

Result<NewBlob> new_blob(const Call& call, ContentType type) {
  const http::Headers& headers = call.headers();
  NewBlob blob;
  TRY(apply_content_headers(headers, type == ContentType::kOfBlob, blob.attributes, blob.state));
  TRY_ASSIGN(blob.attributes.user_metadata, parse_metadata(call.head));
  TRY_ASSIGN(blob.extras.tags, parse_tags_header(headers));
  TRY(apply_protection_headers(headers, blob.extras));
  blob.extras.owner = owner_of_new(call);
  TRY_ASSIGN(blob.conditions, parse_conditions(headers));
  return blob;
}

async::Task<Status> inherit_as_blob(const Call& call, NewBlob& blob, bool is_empty) {
  if (!call.service.account.hierarchical) co_return Status();
  blob.state.directory =
      is_empty && blob.state.type == BlobType::kBlock && has_directory_mark(blob.attributes);
  CO_TRY_ASSIGN(const BlobState parent, co_await parent_state(call));
  inherit_access(parent, {.owner = creator_of(call.identity)}, blob.state);
  co_return Status();
}

object::Conditions conditions_of(const Call& call, const NewBlob& blob) {
  StateEdit edit = [&call, &blob](const object::ObjectInfo* before, BlobState& state) -> Status {
    if (before != nullptr) TRY(authorize_overwrite(call));
    const Lease lease = state.lease;
    const std::optional<io::WallTime> created = state.created;
    state = blob.state;
    state.lease = lease;
    state.created = created;
    return {};
  };
  object::Conditions conditions =
      conditions_of_change(blob.conditions, call.now(), Change::kNewVersion, std::move(edit));
  conditions.hierarchy = hierarchy_of(call);
  return conditions;
}

}  // namespace strata::azure
