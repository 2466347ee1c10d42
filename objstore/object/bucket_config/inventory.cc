// Reads an InventoryConfiguration and keeps its schedule.
#include "objstore/object/bucket_config/inventory.h"

#include "common/base/codec/http_date.h"
#include "objstore/object/bucket_config/xml_schema.h"

namespace strata::bucket_config {
namespace {

void set_report_due(codec::XmlElement& configuration, Time now, DayLength day, bool on_sunday) {
  constexpr int64_t kWeekDays = 7;
  constexpr int64_t kFirstSunday = 3;  // 4 January 1970
  int64_t number = now.time_since_epoch() / day + 1;
  while (on_sunday && number % kWeekDays != kFirstSunday) ++number;
  set_child(configuration, kDueElement, codec::format_iso8601(Time(number * day)));
}

}  // namespace

Inventory inventory_of(const codec::XmlElement& configuration) {
  const std::string to = "Destination/S3BucketDestination/";
  Inventory inventory{.id = text_at(configuration, "Id"),
                      .prefix = text_at(configuration, "Filter/Prefix"),
                      .all_versions = text_at(configuration, "IncludedObjectVersions") == "All",
                      .bucket = bucket_of_arn(text_at(configuration, to + "Bucket")),
                      .account = text_at(configuration, to + "AccountId"),
                      .report_prefix = text_at(configuration, to + "Prefix"),
                      .format = text_at(configuration, to + "Format"),
                      .sse_s3 = element_at(configuration, to + "Encryption/SSE-S3") != nullptr,
                      .set_by = text_at(configuration, kSetByElement)};
  if (const auto* const key = element_at(configuration, to + "Encryption/SSE-KMS/KeyId")) {
    inventory.kms_key = key->text;
  }
  if (const auto* const fields = configuration.child("OptionalFields")) {
    for (const codec::XmlElement& field : fields->children) inventory.fields.push_back(field.text);
  }
  return inventory;
}

void schedule_first_report(codec::XmlElement& configuration, Time now, DayLength day) {
  set_report_due(configuration, now, day, false);
}

void schedule_next_report(codec::XmlElement& configuration, Time now, DayLength day) {
  set_report_due(configuration, now, day, text_at(configuration, "Schedule/Frequency") == "Weekly");
}

bool is_report_due(const codec::XmlElement& configuration, Time now) {
  const std::optional<Time> due = codec::parse_iso8601(configuration.child_text(kDueElement));
  return due && *due <= now;
}

}  // namespace strata::bucket_config
