// Derives x-amz-expiration and x-amz-abort-* from the bucket's lifecycle rules.
#include "objstore/api/s3/call/expiration_header.h"

#include "common/base/codec/http_date.h"
#include "objstore/object/bucket_config/lifecycle_due.h"

namespace strata::s3 {

void add_expiration_header(const Call& call, const object::ObjectInfo& info, Response& response) {
  if (!call.settings.lifecycle) return;
  bucket_config::VersionInfo version;
  version.key = call.request.key();
  version.size_bytes = info.size_bytes;
  version.modified = info.modified;
  version.tags = info.extras.tags;
  version.storage_class = info.attributes.storage_class;
  const std::optional<bucket_config::Expiry> expiry =
      bucket_config::expiry_of(*call.settings.lifecycle, version, call.service.lifecycle_day);
  if (expiry)
    response.head.headers.add("x-amz-expiration", bucket_config::expiration_header(*expiry));
}

void add_abort_headers(const Call& call, const object::UploadInfo& upload, Response& response) {
  if (!call.settings.lifecycle) return;
  const std::optional<bucket_config::Expiry> abort = bucket_config::upload_abort_of(
      *call.settings.lifecycle, upload.key, upload.started, call.service.lifecycle_day);
  if (!abort) return;
  response.head.headers.add("x-amz-abort-date", codec::format_http_date(abort->when));
  response.head.headers.add("x-amz-abort-rule-id", std::string(abort->rule_id));
}

}  // namespace strata::s3
