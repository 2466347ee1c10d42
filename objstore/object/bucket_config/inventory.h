// What an inventory configuration asks for, and when. inert.h checks and stores the documents.
//
// Source: Amazon S3 user guide, "Configuring Amazon S3 Inventory". Thread rule: plain data.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/codec/xml.h"
#include "objstore/object/bucket_config/lifecycle_due.h"

namespace strata::bucket_config {

struct Inventory {
  std::string id{};
  std::string prefix{};  // of the keys to list
  bool all_versions = false;
  std::vector<std::string> fields{};  // the optional ones

  std::string bucket{};   // the destination
  std::string account{};  // that must own it; empty: any
  std::string report_prefix{};
  std::string format{};  // "CSV", "ORC" or "Parquet"
  bool sse_s3 = false;
  std::optional<std::string> kms_key{};
  std::string set_by{};  // see kSetByElement
};
[[nodiscard]] Inventory inventory_of(const codec::XmlElement& configuration);

// The first report is due at the next midnight UTC, and later ones at each, or on Sundays.
void schedule_first_report(codec::XmlElement& configuration, Time now, DayLength day);
void schedule_next_report(codec::XmlElement& configuration, Time now, DayLength day);
// False for a disabled inventory, and for other kinds of configuration.
[[nodiscard]] bool is_report_due(const codec::XmlElement& configuration, Time now);

}  // namespace strata::bucket_config
