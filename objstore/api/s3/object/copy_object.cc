// CopyObject.
#include <utility>

#include "common/base/error_values.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/expiration_header.h"
#include "objstore/api/s3/call/object_extras.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/request/claimed_checksum.h"
#include "objstore/api/s3/request/copy_source.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/conditions.h"
#include "objstore/object/records/version_id.h"

namespace strata::s3 {

namespace {

// Whether the copy gets the request's metadata or tags (REPLACE) or the source's (COPY).
Result<bool> replaces(std::string_view directive, std::string_view what) {
  if (directive.empty() || directive == "COPY") return false;
  if (directive == "REPLACE") return true;
  return invalid_argument("Unknown " + std::string(what) + " directive.")
      .with(error_value::kHeader, "x-amz-" + std::string(what) + "-directive");
}

// Storage class and redirect come from the request even if the other metadata is copied.
bool states_placement(const http::Headers& headers) {
  return headers.find("x-amz-storage-class") != nullptr ||
         headers.find("x-amz-website-redirect-location") != nullptr;
}

// Merges the source's metadata with the request's storage class and redirect. The source is then
// read with If-Match, so that metadata and data come from the same version.
async::Task<Status> merge_attributes(Service& service, const http::Headers& headers,
                                     object::CopyRequest& copy) {
  CO_TRY_ASSIGN(object::Attributes stated, parse_attributes(headers));
  object::GetRequest get;
  get.bucket = copy.source_bucket;
  get.key = copy.source_key;
  get.version_id = copy.source_version_id;
  get.conditions = copy.source_conditions;
  get.customer_key = copy.source_customer_key;
  Result<object::OpenObject> source = co_await service.store.head(std::move(get));
  if (!source.ok()) co_return object::as_source_error(std::move(source).error());
  object::Attributes merged = std::move(source->info.attributes);
  merged.storage_class = std::move(stated.storage_class);
  merged.website_redirect_location = std::move(stated.website_redirect_location);
  copy.attributes = std::move(merged);
  copy.source_conditions.if_match = quoted_etag(source->info.etag);
  co_return Status();
}

Result<object::CopyRequest> copy_request(const Call& call, CopySource source) {
  const http::Headers& headers = call.request.headers();
  object::CopyRequest copy;
  copy.cause = call.cause;
  copy.source_bucket = std::move(source.bucket);
  copy.source_key = std::move(source.key);
  copy.source_version_id = std::move(source.version_id);
  copy.bucket = call.request.bucket();
  copy.key = call.request.key();
  TRY_ASSIGN(copy.extras, parse_extras(call));
  TRY_ASSIGN(copy.replace_tags, replaces(headers.get("x-amz-tagging-directive"), "tagging"));
  TRY_ASSIGN(copy.source_conditions, copy_source_conditions(headers));
  ignore_future_date(copy.source_conditions, call.service.clock);
  TRY_ASSIGN(copy.conditions, write_conditions(headers));
  TRY_ASSIGN(copy.source_customer_key, customer_key(headers, KeyOf::kCopySource));
  const std::string* algorithm = headers.find("x-amz-checksum-algorithm");
  if (algorithm != nullptr) {
    TRY_ASSIGN(copy.checksum_algorithm, parse_checksum_algorithm(*algorithm));
  }
  return copy;
}

// In a copy of an SSE-S3 object onto itself, encryption that neither the request nor the bucket
// asked for does not count as a change. The request outlives the task.
async::Task<Status> check_not_only_encrypted_anew(const Call& call,
                                                  const object::CopyRequest& copy) {
  const bool by_bucket = call.settings.encryption && !call.settings.encryption->is_initial;
  const bool unasked = copy.encryption && !copy.encryption->customer && !by_bucket &&
                       call.request.headers().find("x-amz-server-side-encryption") == nullptr;
  if (!unasked || copy.source_bucket != copy.bucket || copy.source_key != copy.key ||
      copy.source_version_id || copy.attributes || copy.replace_tags || copy.checksum_algorithm) {
    co_return Status();
  }
  object::VersionName name{copy.bucket, copy.key, {}};
  const Result<object::ObjectInfo> source = co_await call.service.store.describe(std::move(name));
  http::Headers source_headers;
  if (source.ok()) add_encryption_headers(source_headers, source->extras, false);
  if (source_headers.get("x-amz-server-side-encryption") != "AES256") co_return Status();
  co_return Error(Code::kInvalidArgument, object::reason::kCopyToItself,
                  "copying an object to itself must change something");
}

}  // namespace

ResponseTask copy_object(const Call& call) {
  const http::Headers& headers = call.request.headers();
  CO_TRY_ASSIGN(CopySource source, parse_copy_source(headers.get("x-amz-copy-source")));
  CO_TRY_ASSIGN(const api::Bucket from, co_await require_source(call, source));
  CO_TRY_ASSIGN(object::CopyRequest copy, copy_request(call, std::move(source)));
  CO_TRY(co_await require_match(call, copy.conditions, copy.key));
  const api::Requester requester = requester_of(call);
  copy.may_copy_tags = co_await api::may_copy_tags(requester, call.rules, copy, from.rules);
  CO_TRY_ASSIGN(copy.encryption, write_encryption(call));
  CO_TRY_ASSIGN(const bool replace, replaces(headers.get("x-amz-metadata-directive"), "metadata"));
  if (replace) {
    CO_TRY_ASSIGN(copy.attributes, parse_attributes(headers));
  } else if (states_placement(headers)) {
    Status merged = co_await merge_attributes(call.service, headers, copy);
    if (!merged.ok()) co_return source_error(call, from.rules, std::move(merged).error());
  }
  CO_TRY(co_await check_not_only_encrypted_anew(call, copy));
  const bool by_version = copy.source_version_id.has_value();
  Result<object::CopyResult> copied = co_await call.service.store.copy(std::move(copy));
  if (!copied.ok()) co_return source_error(call, from.rules, std::move(copied).error());
  const object::ObjectInfo& info = copied->info;
  codec::XmlWriter xml = s3_document("CopyObjectResult");
  xml.element("LastModified", listed_time(info.modified));
  xml.element("ETag", quoted_etag(info.etag));
  write_checksums(xml, info.checksums, true);
  Response response = xml_response(200, xml.finish());
  add_encryption_headers(response.head.headers, info.extras, true);
  add_expiration_header(call, info, response);
  add_version_header(call.bucket, info.version_id, "x-amz-version-id", response);
  if (by_version || copied->source_version_id != object::kNullVersion) {
    add_version_header(from.info, copied->source_version_id, "x-amz-copy-source-version-id",
                       response);
  }
  co_return std::move(response);
}

}  // namespace strata::s3
