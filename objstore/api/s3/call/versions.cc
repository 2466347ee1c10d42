// Validates version ids and governance bypass, and adds version headers.
#include "objstore/api/s3/call/versions.h"

#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/records/version_id.h"

namespace strata::s3 {

namespace {

// Subresources that create a new version or address none.
bool has_no_version(std::string_view selector) {
  return selector == "uploads" || selector == "uploadId" || selector == "renameObject";
}

bool reads_or_deletes(std::string_view method) {
  return method == "GET" || method == "HEAD" || method == "DELETE";
}

}  // namespace

Result<std::optional<std::string>> version_parameter(const Query& query) {
  const std::string* id = query.find("versionId");
  if (id == nullptr) return std::optional<std::string>();
  if (id->empty()) {
    return invalid_argument("Version id cannot be the empty string")
        .with(error_value::kParameter, "versionId");
  }
  return std::optional<std::string>(*id);
}

Result<object::VersionName> named_version(const VerifiedRequest& request) {
  object::VersionName name{request.bucket(), request.key(), {}};
  TRY_ASSIGN(name.version_id, version_parameter(request.query()));
  return name;
}

Status check_version_use(const OperationInfo& operation, const VerifiedRequest& request) {
  if (operation.level != Level::kObject || !request.query().has("versionId")) return {};
  const bool refused = operation.selector.empty() ? !reads_or_deletes(operation.method)
                                                  : has_no_version(operation.selector);
  if (!refused) return {};
  return invalid_argument("This operation does not accept a version-id.")
      .with(error_value::kParameter, "versionId");
}

bool keeps_versions(const object::BucketInfo& bucket) {
  return object::versioning_of(bucket) != object::Versioning::kNever;
}

Status check_version_kept(const object::BucketInfo& bucket, const std::string* id) {
  if (id == nullptr || id->empty() || *id == object::kNullVersion) return {};
  // Azure snapshots can exist in unversioned buckets too.
  if (bucket.name.empty() || keeps_versions(bucket) || object::tick_of_snapshot(*id)) return {};
  return Error(Code::kInvalidArgument, object::reason::kInvalidVersionId,
               "Invalid version id specified")
      .with(error_value::kParameter, "versionId");
}

void add_version_header(const object::BucketInfo& bucket, const std::string& version_id,
                        const char* header, Response& response) {
  if (version_id.empty()) return;
  if (version_id == object::kNullVersion && !keeps_versions(bucket)) return;
  response.head.headers.add(header, version_id);
}

void add_new_version_header(const std::string& version_id, Response& response) {
  if (version_id.empty() || version_id == object::kNullVersion) return;
  response.head.headers.add("x-amz-version-id", version_id);
}

async::Task<Result<object::ObjectInfo>> read_version_info(const Call& call,
                                                          const object::VersionName& name) {
  CO_TRY_ASSIGN(object::ObjectInfo info, co_await call.service.store.describe(name));
  if (!info.delete_marker) co_return std::move(info);
  if (!name.version_id) {
    co_return Error(Code::kNotFound, object::reason::kDeleted, "The specified key does not exist.");
  }
  co_return Error(Code::kInvalidArgument, object::reason::kIsDeleteMarker,
                  "The specified method is not allowed against this resource.");
}

Error as_error_of_marker(Error error) {
  if (error.reason != object::reason::kDeleted) return error;
  return {Code::kInvalidArgument, object::reason::kIsDeleteMarker,
          "The specified method is not allowed against this resource."};
}

Status check_bypass_applies(const Call& call) {
  if (call.request.headers().find("x-amz-bypass-governance-retention") == nullptr ||
      call.service.checks != Checks::kStrict ||
      call.bucket.settings->find(object::BucketSetting::kObjectLock) != nullptr) {
    return {};
  }
  return invalid_argument(
             "x-amz-bypass-governance-retention is only applicable to Object Lock enabled buckets.")
      .with(error_value::kArgument, "x-amz-bypass-governance-retention");
}

Result<bool> bypasses_governance(const Call& call, std::string_view key) {
  const std::string* asked = call.request.headers().find("x-amz-bypass-governance-retention");
  if (asked == nullptr || !ascii_iequals(*asked, "true")) return false;
  TRY(require(call, "s3:BypassGovernanceRetention", key));
  return true;
}

ResponseTask explain_missing(const Call& call, object::VersionName name, Error error) {
  const bool by_id = error.reason == object::reason::kIsDeleteMarker;
  if (!by_id && error.reason != object::reason::kDeleted) co_return std::move(error);
  const Result<object::ObjectInfo> marker = co_await call.service.store.describe(std::move(name));
  // The delete marker may have been removed meanwhile.
  if (!marker.ok() || !marker->delete_marker) co_return std::move(error);
  Response response = empty_response(0);
  response.head.headers.add("x-amz-delete-marker", "true");
  response.head.headers.add("x-amz-version-id", marker->version_id);
  if (by_id) {
    response.head.headers.add("last-modified", codec::format_http_date(marker->modified));
    response.head.headers.add("allow", "DELETE");
  }
  response.error = std::move(error);
  co_return std::move(response);
}

}  // namespace strata::s3
