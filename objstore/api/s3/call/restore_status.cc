// Writes x-amz-restore and the RestoreStatus element.
#include "objstore/api/s3/call/restore_status.h"

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "objstore/api/s3/call/ignored_values.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/object/records/archive.h"
#include "objstore/object/records/record_format.h"

namespace strata::s3 {

void add_restore_header(const Call& call, const object::ObjectInfo& info, http::Headers& headers) {
  if (!info.extras.restore) return;
  const io::WallTime now = call.service.clock.wall_now();
  const object::Restore* const copy = object::temporary_copy(info.attributes, info.extras, now);
  if (copy == nullptr) return;
  headers.add("x-amz-restore", now < copy->ready ? R"(ongoing-request="true")"
                                                 : R"(ongoing-request="false", expiry-date=")" +
                                                       codec::format_http_date(copy->until) + '"');
}

Result<RestoreStatus> RestoreStatus::asked_by(const Call& call) {
  RestoreStatus status;
  const std::string_view asked =
      trim(call.request.headers().get("x-amz-optional-object-attributes"));
  if (asked.empty()) return status;
  if (asked != "RestoreStatus") {
    if (call.service.checks != Checks::kStrict) {
      note_ignored_header(call, "x-amz-optional-object-attributes");
      return status;
    }
    return invalid_argument("Invalid attribute name specified.");
  }
  status.now_ = call.service.clock.wall_now();
  return status;
}

void RestoreStatus::write(codec::XmlWriter& xml, const object::Attributes& attributes,
                          const object::Extras& extras) const {
  const object::Restore* const copy =
      now_ ? object::temporary_copy(attributes, extras, *now_) : nullptr;
  if (copy == nullptr) return;
  const bool in_progress = *now_ < copy->ready;
  xml.open("RestoreStatus").element("IsRestoreInProgress", in_progress);
  if (!in_progress) xml.element("RestoreExpiryDate", codec::format_iso8601(copy->until));
  xml.close();
}

void RestoreStatus::write_of_record(codec::XmlWriter& xml,
                                    const object::ListedObject& listed) const {
  if (!object::is_archive_class(listed.storage_class)) return;
  const Result<object::ObjectRecord> record =
      object::decode_object(listed.record, object::ObjectDepth::kSummary);
  if (record.ok()) write(xml, record->attributes, record->extras);
}

}  // namespace strata::s3
