// DeleteObject and DeleteObjects.
#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/error_values.h"
#include "common/base/log.h"
#include "common/runtime/async/when_all.h"
#include "objstore/api/s3/call/object_extras.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/call/xml_bodies.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/object/records/version_id.h"

namespace strata::s3 {

namespace {

using Outcome = Result<object::Removal>;

// In DeleteObjects, a malformed version id counts as a missing version.
Error not_a_version() {
  return {Code::kNotFound, object::reason::kNoSuchVersion, "The specified version does not exist."};
}

// AWS tells a made-up version id from that of a deleted version. `remove` outlives the task.
async::Task<bool> is_made_up(const Call& call, const object::RemoveRequest& remove) {
  if (!object::stamp_of_version_id(*remove.version_id) ||
      object::has_version_check(*remove.version_id)) {
    co_return false;
  }
  object::VersionName name{remove.bucket, remove.key, remove.version_id};
  const Result<object::ObjectInfo> older = co_await call.service.store.describe(std::move(name));
  co_return !older.ok() && older.error().code == Code::kNotFound;
}

// The call and the entry outlive the task: its caller waits for all of them.
async::Task<Outcome> delete_one(const Call& call, const DeleteEntry& entry) {
  const std::string& bucket = call.request.bucket();
  api::ConditionValues stated;
  if (entry.if_match) stated.add("if-match", &*entry.if_match);
  CO_TRY(api::require_of(requester_of(call),
                         {call.rules, "s3:DeleteObject", entry.key, entry.version_id, &stated},
                         nullptr));
  if (entry.version_id && entry.version_id->empty()) {
    co_return invalid_argument("Version id cannot be the empty string")
        .with(error_value::kParameter, "versionId");
  }
  object::RemoveRequest remove;
  remove.cause = call.cause;
  remove.report_missing = true;
  remove.bucket = bucket;
  remove.key = entry.key;
  remove.version_id = entry.version_id;
  remove.conditions.if_match = entry.if_match;
  remove.conditions.if_match_modified = entry.if_match_modified;
  remove.conditions.if_match_size_bytes = entry.if_match_size_bytes;
  remove.owner = owner_of_new(call);
  CO_TRY(co_await require_match(call, remove.conditions, entry.key));
  CO_TRY_ASSIGN(remove.bypass_governance, bypasses_governance(call, entry.key));
  if (call.service.checks == Checks::kStrict &&
      !check_version_kept(call.bucket, entry.version_id ? &*entry.version_id : nullptr).ok()) {
    co_return not_a_version();
  }
  if (remove.version_id && call.service.checks == Checks::kStrict) {
    const bool made_up = co_await is_made_up(call, remove);
    if (made_up) co_return not_a_version();
  }
  Outcome removed = co_await call.service.store.remove(std::move(remove));
  if (!removed.ok() && removed.error().reason == object::reason::kInvalidVersionId) {
    co_return not_a_version();
  }
  co_return std::move(removed);
}

void write_refusal(codec::XmlWriter& xml, const DeleteEntry& entry, const ApiError& api_error) {
  xml.open("Error").element("Key", entry.key);
  if (entry.version_id) xml.element("VersionId", *entry.version_id);
  xml.element("Code", api_error.code).element("Message", api_error.message).close();
}

void write_outcome(codec::XmlWriter& xml, const DeleteEntry& entry, const Outcome& outcome,
                   bool quiet) {
  if (outcome.ok()) {
    if (quiet) return;
    xml.open("Deleted").element("Key", entry.key);
    if (entry.version_id) xml.element("VersionId", *entry.version_id);
    if (outcome->delete_marker) {
      xml.element("DeleteMarker", true).element("DeleteMarkerVersionId", outcome->version_id);
    }
    xml.close();
    return;
  }
  const ApiError api_error = to_api_error(outcome.error());
  if (api_error.status >= 500 && api_error.status != 501) {
    log::error("s3.delete_failed", {{"error", outcome.error().to_string()}});
  }
  write_refusal(xml, entry, api_error);
}

}  // namespace

ResponseTask delete_object(const Call& call) {
  CO_TRY(check_bypass_applies(call));
  object::RemoveRequest remove;
  remove.cause = call.cause;
  remove.report_missing = true;
  remove.bucket = call.request.bucket();
  remove.key = call.request.key();
  CO_TRY_ASSIGN(remove.version_id, version_parameter(call.request.query()));
  CO_TRY_ASSIGN(remove.conditions, removal_conditions(call.request.headers()));
  CO_TRY(co_await require_match(call, remove.conditions, remove.key));
  CO_TRY_ASSIGN(remove.bypass_governance, bypasses_governance(call, remove.key));
  remove.owner = owner_of_new(call);
  if (remove.version_id && call.service.checks == Checks::kStrict) {
    const bool made_up = co_await is_made_up(call, remove);
    if (made_up) {
      co_return invalid_argument("Invalid version id specified")
          .with(error_value::kParameter, "versionId");
    }
  }
  CO_TRY_ASSIGN(const object::Removal removal,
                co_await call.service.store.remove(std::move(remove)));
  Response response = empty_response(204);
  add_version_header(call.bucket, removal.version_id, "x-amz-version-id", response);
  if (removal.delete_marker) response.head.headers.add("x-amz-delete-marker", "true");
  co_return std::move(response);
}

ResponseTask delete_objects(const Call& call) {
  // Reveal the lack of object lock only to callers who may delete; others are denied per key.
  if (const Status applies = check_bypass_applies(call);
      !applies.ok() && require(call, "s3:DeleteObject", "*").ok()) {
    co_return applies.error();
  }
  CO_TRY_ASSIGN(const std::string document,
                co_await read_document(call, kDeleteXmlBytesMax, Integrity::kRequired));
  CO_TRY_ASSIGN(const DeleteList list, parse_delete(document));

  codec::XmlWriter xml = s3_document("DeleteResult");
  for (size_t begin = 0; begin < list.entries.size(); begin += kDeletesAtOnce) {
    const size_t end = std::min(begin + kDeletesAtOnce, list.entries.size());
    std::vector<async::Task<Outcome>> tasks;
    std::vector<const DeleteEntry*> tried;
    for (size_t i = begin; i < end; ++i) {
      const DeleteEntry& entry = list.entries[i];
      const std::optional<ApiError> fault =
          call.fault_plan != nullptr ? call.fault_plan->error_of_key(entry.key) : std::nullopt;
      if (fault) {
        write_refusal(xml, entry, *fault);
        continue;
      }
      tried.push_back(&entry);
      tasks.push_back(delete_one(call, entry));
    }
    const std::vector<Outcome> outcomes = co_await async::when_all(std::move(tasks));
    for (size_t i = 0; i < tried.size(); ++i)
      write_outcome(xml, *tried[i], outcomes[i], list.quiet);
  }
  co_return xml_response(200, xml.finish());
}

}  // namespace strata::s3
