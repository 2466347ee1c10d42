// Parses a new object version's owner, ACL, tags and object lock settings from its request.
#pragma once

#include <string_view>

#include "common/base/result.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/request/upload_body.h"

namespace strata::s3 {

// Parses percent-encoded "key=value&key=value". kInvalidArgument/InvalidArgument if malformed;
// objstore/object's errors for invalid tags.
[[nodiscard]] Result<object::Tags> parse_tagging_header(std::string_view header);

// GOVERNANCE or COMPLIANCE; kInvalidArgument otherwise.
[[nodiscard]] Result<object::RetentionMode> parse_retention_mode(std::string_view text);
[[nodiscard]] std::string_view retention_mode_text(object::RetentionMode mode) noexcept;

// The stored owner of a new version: the caller, or the bucket owner if ownership is enforced.
[[nodiscard]] std::string owner_of_new(const Call& call);

// S3 requires Content-MD5 or a checksum for a version that is locked by the request or the bucket's
// default. `stated`: the retention and legal hold of the request or its multipart upload.
[[nodiscard]] Status check_lock_integrity(const Call& call, const UploadBody& body,
                                          const object::Extras& stated);

// Parses owner, ACL, tags, retention and legal hold. Authorizes s3:PutObjectAcl,
// s3:PutObjectTagging, s3:PutObjectRetention and s3:PutObjectLegalHold on the object as needed.
[[nodiscard]] Result<object::Extras> parse_extras(const Call& call);

}  // namespace strata::s3
