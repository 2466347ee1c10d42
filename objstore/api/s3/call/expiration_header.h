// Response headers that report when a lifecycle rule will expire an object or abort an upload.
#pragma once

#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

// Adds x-amz-expiration, if a rule of the request's bucket expires the object.
void add_expiration_header(const Call& call, const object::ObjectInfo& info, Response& response);
// Adds x-amz-abort-date and x-amz-abort-rule-id, if a rule will abort the upload.
void add_abort_headers(const Call& call, const object::UploadInfo& upload, Response& response);

}  // namespace strata::s3
