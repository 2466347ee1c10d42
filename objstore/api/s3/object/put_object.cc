// PutObject.
#include <utility>

#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/expiration_header.h"
#include "objstore/api/s3/call/object_extras.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/request/upload_body.h"

namespace strata::s3 {

ResponseTask put_object(const Call& call) {
  CO_TRY_ASSIGN(const std::unique_ptr<UploadBody> upload,
                UploadBody::open(call.request, call.body, object::kSinglePutBytesMax));
  object::PutRequest put;
  put.cause = call.cause;
  put.by_form = call.operation.is(Trait::kForm);
  put.bucket = call.request.bucket();
  put.key = call.request.key();
  CO_TRY_ASSIGN(put.attributes, parse_attributes(call.request.headers()));
  CO_TRY_ASSIGN(put.extras, parse_extras(call));
  CO_TRY(check_lock_integrity(call, *upload, put.extras));
  CO_TRY_ASSIGN(put.conditions, write_conditions(call.request.headers()));
  CO_TRY(co_await require_match(call, put.conditions, put.key));
  CO_TRY_ASSIGN(put.encryption, write_encryption(call));
  put.size_bytes = upload->size_bytes();
  upload->add_default_checksum();
  put.checksums = upload->checksums_at_end();
  CO_TRY_ASSIGN(const object::ObjectInfo& info,
                co_await call.service.store.put(std::move(put), *upload));
  Response response = empty_response(200);
  response.head.headers.add("etag", quoted_etag(info.etag));
  add_checksum_headers(response.head.headers, info.checksums);
  add_encryption_headers(response.head.headers, info.extras, true);
  add_expiration_header(call, info, response);
  add_new_version_header(info.version_id, response);
  co_return std::move(response);
}

}  // namespace strata::s3
