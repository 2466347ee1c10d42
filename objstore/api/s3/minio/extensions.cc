// Recognizes the requests for MinIO's extensions, and raises its events of reads and buckets.
#include "objstore/api/s3/minio/extensions.h"

#include <algorithm>

#include "common/gateway/ignored.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/minio_clients.h"
#include "objstore/object/outbox.h"
#include "objstore/services/notifications/event_names.h"

namespace strata::s3 {
namespace {

constexpr std::string_view kSnowballHeader = "x-amz-meta-snowball-auto-extract";
constexpr std::string_view kForceDeleteHeader = "x-minio-force-delete";
constexpr std::string_view kExtractHeader = "x-minio-extract";

// The call has succeeded, and does not fail for want of its event.
async::Task<Status> raise_call_event(const Call& call, const Response& response) {
  object::ObjectStore& store = call.service.store;
  object::BucketInfo bucket = call.bucket;
  if (bucket.name.empty()) {
    CO_TRY_ASSIGN(bucket, co_await store.bucket(call.request.bucket()));
  }
  object::ObjectInfo info;
  if (call.operation.level == Level::kObject) {
    object::VersionName name{bucket.name, call.request.key(), {}};
    const std::string* version = response.head.headers.find("x-amz-version-id");
    if (version == nullptr) version = call.request.query().find("versionId");
    if (version != nullptr) name.version_id = *version;
    CO_TRY_ASSIGN(info, co_await store.describe(std::move(name)));
  }
  Status raised = co_await store.outbox().commit_call(bucket, std::move(info), call.cause);
  co_return raised;
}

ResponseTask run_with_event(const Call& call) {
  CO_TRY_ASSIGN(Response response, co_await call.operation.handler(call));
  if (!response.error && response.head.status < 300) {
    (void)co_await raise_call_event(call, response);
  }
  co_return std::move(response);
}

ResponseTask run_with_repeated_encryption(const Call& call) {
  std::string upload_id(call.request.query().get("uploadId"));
  // Read first, since a completion removes the upload. The handler answers for a missing one.
  const Result<object::ListPartsPage> page = co_await call.service.store.list_parts(
      call.request.bucket(), call.request.key(), std::move(upload_id), 0, 0);
  CO_TRY_ASSIGN(Response response, co_await call.operation.handler(call));
  if (page.ok()) note_other_encryption(call, page->upload);
  co_return std::move(response);
}

bool names_one_version(const VerifiedRequest& request) {
  return request.query().has("versionId") ||
         std::ranges::any_of(request.headers().all(), [](const auto& header) {
           return header.first.starts_with("if-") || header.first.starts_with("x-amz-if-");
         });
}

// Null if the header has no effect on this call.
OperationFunction extension_named(const Call& call, std::string_view header) {
  const OperationFunction own = call.operation.handler;
  const Checks checks = call.service.checks;
  if (header == kSnowballHeader) {
    // AWS stores such an archive as it is.
    const bool meant =
        checks == Checks::kLenient || (checks == Checks::kUsual && is_from_minio_client(call));
    return meant && own == put_object ? unpack_snowball : nullptr;
  }
  if (header == kForceDeleteHeader) {
    if (own != delete_object) return own;  // DeleteBucket fails if it would need the header
    if (is_added_to_url(call, header)) return nullptr;
    return checks == Checks::kLenient && !names_one_version(call.request) ? purge_objects : nullptr;
  }
  const bool lists = own == list_objects_v2;
  const std::string_view name =
      lists ? call.request.query().get("prefix") : std::string_view(call.request.key());
  if (name.find(kInsideZip) == std::string_view::npos) return own;
  if (lists) return is_added_to_url(call, header) ? nullptr : list_in_zip;
  return own == get_object || own == head_object ? read_in_zip : nullptr;
}

}  // namespace

OperationFunction function_for(const Call& call) {
  for (const auto& [name, value] : call.request.headers().all()) {
    if (is_repeated_encryption(name) && call.operation.selector == "uploadId") {
      return run_with_repeated_encryption;
    }
    if (name != kSnowballHeader && name != kForceDeleteHeader && name != kExtractHeader) continue;
    if (value == "false") continue;
    const OperationFunction extension = value == "true" ? extension_named(call, name) : nullptr;
    if (extension == nullptr) {
      gateway::note_ignored(call.summary, gateway::ParameterLocation::kHeader, name);
    } else if (extension != call.operation.handler) {
      return extension;
    }
  }
  const bool has_event = call.service.checks == Checks::kLenient &&
                         call.service.store.outbox().concerns(call.bucket) &&
                         !notifications::event_of_call(call.operation.name).empty();
  return has_event ? run_with_event : call.operation.handler;
}

}  // namespace strata::s3
