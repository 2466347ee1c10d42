// Makes versions that share a blob's bytes, and restores soft-deleted versions.
#include "objstore/api/azure/blob/versioned_blob.h"

#include <utility>

#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/permission.h"

namespace strata::azure {

async::Task<Result<object::ObjectInfo>> revise_blob(const Call& call,
                                                    const BlobConditions& conditions,
                                                    const Metadata* metadata) {
  StateEdit edit = [&call, metadata](const object::ObjectInfo* before, BlobState& state) -> Status {
    TRY(check_customer_key(call, *before));
    keep_directory(call, state);
    if (metadata == nullptr) {
      state.kept = {etag_of(*before), modified_of(*before, state)};
    } else {
      state.kept.reset();
    }
    return {};
  };
  auto request = call.to_blob<object::ReviseRequest>();
  if (metadata != nullptr) request.metadata = *metadata;
  request.conditions =
      conditions_of_change(conditions, call.now(), Change::kOfState, std::move(edit));
  return call.service.composed.revise(std::move(request));
}

ResponseTask undelete_versions(const Call& call) {
  object::ListSoftDeletedRequest list;
  list.bucket = call.bucket.name;
  list.prefix = call.target.blob;
  for (;;) {
    CO_TRY_ASSIGN(const object::ListSoftDeletedPage page,
                  co_await call.service.store.list_soft_deleted(list));
    for (const object::ObjectInfo& version : page.versions) {
      if (version.key != call.target.blob) co_return empty_response(200);
      CO_TRY(require_of_version(call, "s3:GetObject", version));
      object::SoftDeletedName name{call.bucket.name, version.key, version.generation};
      const Status done = co_await call.service.composed.reinstate(std::move(name));
      // Of the blobs that were written without versions, only one can be a version.
      if (!done.ok() && done.error().code != Code::kNotFound &&
          done.error().code != Code::kConflict) {
        co_return done.error();
      }
    }
    if (!page.truncated) co_return empty_response(200);
    list.after_key = page.next_key;
    list.after_generation = page.next_generation;
  }
}

}  // namespace strata::azure
