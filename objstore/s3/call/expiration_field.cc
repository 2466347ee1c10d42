// Derives x-amz-expiration and x-amz-abort-* from the bucket's lifecycle rules.
#include "objstore/s3/call/expiration_field.h"

#include "common/codec/http_date.h"
#include "objstore/settings/lifecycle_due.h"

namespace strata::s3 {

void add_expiration_field(const Call& call, const object::ObjectInfo& info, Answer& answer) {
  if (!call.settings.lifecycle) return;
  settings::VersionFacts facts;
  facts.key = call.request.key();
  facts.size_bytes = info.size_bytes;
  facts.modified = info.modified;
  facts.tags = info.extras.tags;
  facts.storage_class = info.attributes.storage_class;
  const std::optional<settings::Expiry> expiry =
      settings::expiry_of(*call.settings.lifecycle, facts, call.service.lifecycle_day);
  if (expiry) answer.head.fields.add("x-amz-expiration", settings::expiration_header(*expiry));
}

void add_abort_fields(const Call& call, const object::UploadInfo& upload, Answer& answer) {
  if (!call.settings.lifecycle) return;
  const std::optional<settings::Expiry> abort = settings::upload_abort_of(
      *call.settings.lifecycle, upload.key, upload.started, call.service.lifecycle_day);
  if (!abort) return;
  answer.head.fields.add("x-amz-abort-date", codec::format_http_date(abort->when));
  answer.head.fields.add("x-amz-abort-rule-id", std::string(abort->rule_id));
}

}  // namespace strata::s3
