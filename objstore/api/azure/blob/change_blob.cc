// Updates a blob's properties, metadata, tier, immutability settings and lease.
#include <algorithm>
#include <utility>

#include "common/base/parse.h"
#include "objstore/api/azure/blob/versioned_blob.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_lease.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/lease_headers.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/rehydration.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

using AttributesEdit = std::function<Status(object::Attributes&, object::Extras&)>;

// Changes a version's protection. Preconditions apply, but a lease does not block it.
async::Task<Result<object::ObjectInfo>> protect(const Call& call, AttributesEdit edit,
                                                bool bypass_governance = false) {
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  conditions.needs_lease = false;
  object::UpdateRequest update;
  update.cause = call.cause;
  CO_TRY_ASSIGN(update.name, named_version(call));
  update.conditions.decide = [&](const object::ObjectInfo* info, object::Extras&) -> Status {
    TRY_ASSIGN(const BlobState state, state_of(*info));
    return check_write(conditions, info, state, call.now());
  };
  update.edit = std::move(edit);
  update.unseen = true;
  update.bypass_governance = bypass_governance;
  Result<object::ObjectInfo> done = co_await call.service.store.update(std::move(update));
  co_return std::move(done);
}

// x-ms-sequence-number-action: max, update or increment.
Status apply_sequence(const http::Headers& headers, BlobState& state) {
  const std::string action = ascii_lower(headers.get("x-ms-sequence-number-action"));
  if (action.empty()) return {};
  if (state.type != BlobType::kPage) return refuse(code::kInvalidBlobType);
  TRY_ASSIGN(const auto number, long_header(headers, "x-ms-blob-sequence-number"));
  if (action == "increment") {
    if (number) return bad_header("x-ms-blob-sequence-number");
    if (state.sequence == uint64_t{INT64_MAX}) return refuse(code::kSequenceTooLarge);
    ++state.sequence;
    return {};
  }
  if (!number) return bad_header("x-ms-blob-sequence-number");
  if (action != "max" && action != "update") return bad_header("x-ms-sequence-number-action");
  state.sequence = action == "max" ? std::max(state.sequence, *number) : *number;
  return {};
}

// Resizes a page blob.
async::Task<Status> resize(const Call& call, BlobConditions conditions, uint64_t bytes) {
  if (bytes % kBlobPageBytes != 0) co_return bad_header("x-ms-blob-content-length");
  auto request = call.to_blob<object::ChangeBytesRequest>();
  request.kind = object::ChangeBytesRequest::Kind::kResize;
  request.size_bytes = bytes;
  StateEdit edit = [](const object::ObjectInfo*, BlobState& state) -> Status {
    return state.type == BlobType::kPage ? Status() : refuse(code::kInvalidBlobType);
  };
  request.conditions =
      conditions_of_change(std::move(conditions), call.now(), Change::kOfVersion, std::move(edit));
  CO_TRY(co_await call.service.composed.change_bytes(std::move(request), nullptr));
  co_return Status();
}

}  // namespace

ResponseTask set_blob_properties(const Call& call) {
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  if (const std::string* length = call.headers().find("x-ms-blob-content-length")) {
    const std::optional<uint64_t> bytes = parse_u64(*length);
    if (!bytes) co_return bad_header("x-ms-blob-content-length");
    CO_TRY(co_await resize(call, conditions, *bytes));
    // Resizing changes the entity tag.
    BlobConditions later;
    later.lease_id = conditions.lease_id;
    conditions = std::move(later);
  }
  object::Attributes requested;
  BlobState requested_state;
  CO_TRY(apply_content_headers(call.headers(), true, requested, requested_state));
  // A request that sets only the length or sequence number keeps the content headers.
  const bool describes =
      std::any_of(call.headers().all().begin(), call.headers().all().end(), [](const auto& field) {
        return field.first.starts_with("x-ms-blob-content-")
                   ? field.first != "x-ms-blob-content-length"
                   : field.first == "x-ms-blob-cache-control";
      });
  const bool about_pages = call.headers().find("x-ms-blob-content-length") != nullptr ||
                           call.headers().find("x-ms-sequence-number-action") != nullptr;
  if (call.headers().get("x-ms-sequence-number-action").empty()) {
    note_ignored_headers(call, {"x-ms-blob-sequence-number"});
  }
  const bool replaces = describes || !about_pages;
  const io::WallTime now = call.now();
  StateEdit edit = [&](const object::ObjectInfo*, BlobState& state) -> Status {
    if (replaces) {
      state.md5 = requested_state.md5;
      state.untyped = requested.content_type.empty();
    }
    state.changed = now;
    return apply_sequence(call.headers(), state);
  };
  auto update = update_request(call, call.current(), std::move(conditions), std::move(edit));
  update.edit = [&](object::Attributes& attributes, object::Extras&) -> Status {
    if (!replaces) return {};
    object::Attributes before = std::exchange(attributes, requested);
    attributes.storage_class = std::move(before.storage_class);
    attributes.website_redirect_location = std::move(before.website_redirect_location);
    attributes.user_metadata = std::move(before.user_metadata);
    return {};
  };
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.update(std::move(update)));
  CO_TRY_ASSIGN(const BlobState state, state_of(info));
  CO_TRY_ASSIGN(Response response, changed_response(200, info));
  if (state.type == BlobType::kPage) {
    response.head.headers.add("x-ms-blob-sequence-number", std::to_string(state.sequence));
  }
  co_return std::move(response);
}

ResponseTask set_blob_metadata(const Call& call) {
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  CO_TRY_ASSIGN(const Metadata metadata, parse_metadata(call.head));
  if (has_azure_versions(call)) {
    CO_TRY_ASSIGN(const object::ObjectInfo made, co_await revise_blob(call, conditions, &metadata));
    co_return changed_response(200, made);
  }
  const io::WallTime now = call.now();
  StateEdit edit = [&call, now](const object::ObjectInfo* before, BlobState& state) -> Status {
    TRY(check_customer_key(call, *before));
    keep_directory(call, state);
    state.changed = now;
    return {};
  };
  auto update = update_request(call, call.current(), std::move(conditions), std::move(edit));
  update.edit = [&metadata](object::Attributes& attributes, object::Extras&) -> Status {
    attributes.user_metadata = metadata;
    return {};
  };
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.update(std::move(update)));
  co_return changed_response(200, info);
}

ResponseTask set_blob_tier(const Call& call) {
  const std::string_view tier = call.headers().get("x-ms-access-tier");
  if (tier.empty()) co_return missing_header("x-ms-access-tier");
  CO_TRY_ASSIGN(object::VersionName name, named_version(call));
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  object::Attributes wanted;
  std::optional<object::Restore> restore;
  StateEdit edit = [&](const object::ObjectInfo* before, BlobState& state) -> Status {
    if (state.type == BlobType::kAppend) return refuse(code::kInvalidBlobType);
    wanted = before->attributes;
    TRY(apply_tier(tier, call.now(), wanted, state));
    TRY_ASSIGN(restore, restore_after_tier(call, *before, wanted.storage_class));
    return {};
  };
  auto update = update_request(call, std::move(name), std::move(conditions), std::move(edit));
  update.edit = [&](object::Attributes& attributes, object::Extras& extras) -> Status {
    attributes.storage_class = wanted.storage_class;
    extras.restore = restore;
    return {};
  };
  update.unseen = true;
  update.from_archive = true;
  CO_TRY(co_await call.service.store.update(std::move(update)));
  co_return empty_response(restore ? 202 : 200);
}

ResponseTask set_immutability(const Call& call) {
  object::Extras requested;
  CO_TRY(apply_protection_headers(call.headers(), requested));
  if (!requested.retention) co_return missing_header("x-ms-immutability-policy-until-date");
  const object::Retention retention = *requested.retention;
  AttributesEdit edit = [retention](object::Attributes&, object::Extras& extras) -> Status {
    extras.retention = retention;
    return {};
  };
  CO_TRY(co_await protect(call, std::move(edit)));
  Response response = empty_response(200);
  add_retention_headers(retention, response.head.headers);
  co_return std::move(response);
}

ResponseTask delete_immutability(const Call& call) {
  CO_TRY_ASSIGN(const object::VersionName name, named_version(call));
  CO_TRY(co_await require(call, "s3:BypassGovernanceRetention", name));
  AttributesEdit edit = [](object::Attributes&, object::Extras& extras) -> Status {
    extras.retention.reset();
    return {};
  };
  CO_TRY(co_await protect(call, std::move(edit), true));
  co_return empty_response(200);
}

ResponseTask set_legal_hold(const Call& call) {
  const std::string_view hold = call.headers().get("x-ms-legal-hold");
  const bool on = ascii_iequals(hold, "true");
  if (!on && !ascii_iequals(hold, "false")) co_return bad_header("x-ms-legal-hold");
  if (call.bucket.settings->find(object::BucketSetting::kObjectLock) == nullptr) {
    co_return Error(Code::kInvalidArgument, object::reason::kBucketNotLockable, "a legal hold");
  }
  AttributesEdit edit = [on](object::Attributes&, object::Extras& extras) -> Status {
    extras.legal_hold = on;
    return {};
  };
  CO_TRY(co_await protect(call, std::move(edit)));
  Response response = empty_response(200);
  response.head.headers.add("x-ms-legal-hold", on ? "true" : "false");
  co_return std::move(response);
}

ResponseTask lease_blob(const Call& call) {
  CO_TRY_ASSIGN(const LeaseRequest request, parse_lease_request(call.headers()));
  CO_TRY_ASSIGN(BlobConditions conditions, parse_conditions(call));
  CO_TRY_ASSIGN(const LeasedBlob done, co_await change_lease(call, request, std::move(conditions)));
  CO_TRY_ASSIGN(Response response, changed_response(done.outcome.status, done.info));
  add_lease_outcome(done.outcome, done.lease, response.head.headers);
  co_return std::move(response);
}

}  // namespace strata::azure
