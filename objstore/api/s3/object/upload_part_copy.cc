// UploadPartCopy.
#include <utility>

#include "common/base/error_values.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/request/copy_source.h"
#include "objstore/api/s3/request/errors.h"

namespace strata::s3 {

namespace {

// Accepts only "bytes=FIRST-LAST". Unlike in a read, an invalid range is an error.
Result<object::ByteRange> parse_copy_range(std::string_view header) {
  const std::optional<object::ByteRange> range = parse_range(header);
  if (header.starts_with("bytes=") && range && range->first && range->last) return *range;
  return invalid_argument(
             "The x-amz-copy-source-range value must be of the form bytes=first-last where first "
             "and last are the zero-based offsets of the first and last bytes to copy")
      .with(error_value::kHeader, "x-amz-copy-source-range");
}

Result<object::CopyPartRequest> copy_part_request(const Call& call, CopySource source) {
  const http::Headers& headers = call.request.headers();
  object::CopyPartRequest copy;
  copy.source_bucket = std::move(source.bucket);
  copy.source_key = std::move(source.key);
  copy.source_version_id = std::move(source.version_id);
  TRY_ASSIGN(copy.source_conditions, copy_source_conditions(headers));
  ignore_future_date(copy.source_conditions, call.service.clock);
  const std::string* range = headers.find("x-amz-copy-source-range");
  if (range != nullptr) {
    TRY_ASSIGN(copy.range, parse_copy_range(*range));
  }
  TRY_ASSIGN(copy.source_customer_key, customer_key(headers, KeyOf::kCopySource));
  TRY_ASSIGN(copy.customer_key, customer_key(headers));
  TRY(check_not_blocked(call));
  copy.bucket = call.request.bucket();
  copy.key = call.request.key();
  copy.upload_id = call.request.query().get("uploadId");
  TRY_ASSIGN(copy.part_number, part_number_parameter(call.request.query()));
  return copy;
}

}  // namespace

ResponseTask upload_part_copy(const Call& call) {
  CO_TRY(co_await check_conditions_now(call));
  CO_TRY_ASSIGN(CopySource source,
                parse_copy_source(call.request.headers().get("x-amz-copy-source")));
  CO_TRY_ASSIGN(const api::Bucket from, co_await require_source(call, source));
  CO_TRY_ASSIGN(object::CopyPartRequest copy, copy_part_request(call, std::move(source)));
  Result<object::CopyPartResult> done = co_await call.service.store.copy_part(std::move(copy));
  if (!done.ok()) co_return source_error(call, from.rules, std::move(done).error());
  codec::XmlWriter xml = s3_document("CopyPartResult");
  xml.element("LastModified", listed_time(done->part.modified));
  xml.element("ETag", quoted_etag(done->part.etag));
  write_checksums(xml, done->part.checksums, false);
  Response response = xml_response(200, xml.finish());
  add_encryption_headers(response.head.headers, done->part.extras, false);
  add_version_header(from.info, done->source_version_id, "x-amz-copy-source-version-id", response);
  co_return std::move(response);
}

}  // namespace strata::s3
