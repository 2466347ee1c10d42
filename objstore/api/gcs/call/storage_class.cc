// The table of Google and S3 storage class names.
#include "objstore/api/gcs/call/storage_class.h"

#include <string>

#include "common/base/parse.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

struct ClassNames {
  std::string_view google;
  std::string_view stored;
};
// The first row with a stored name gives the Google name that is reported.
constexpr ClassNames kClasses[] = {
    {"STANDARD", ""},
    {"STANDARD", "STANDARD"},
    {"NEARLINE", "STANDARD_IA"},
    {"COLDLINE", "GLACIER_IR"},
    {"ARCHIVE", "DEEP_ARCHIVE"},
    {"NEARLINE", "ONEZONE_IA"},
    {"ARCHIVE", "GLACIER"},
    {"STANDARD", "INTELLIGENT_TIERING"},
    {"DURABLE_REDUCED_AVAILABILITY", "REDUCED_REDUNDANCY"},
    {"MULTI_REGIONAL", ""},
    {"REGIONAL", ""},
};

}  // namespace

Result<std::string_view> stored_class(std::string_view google) {
  for (const ClassNames& row : kClasses) {
    if (ascii_iequals(row.google, google)) return row.stored;
  }
  return invalid("Invalid argument: the storage class '" + std::string(google) + "'.");
}

std::vector<std::string_view> stored_classes(std::string_view google) {
  std::vector<std::string_view> stored;
  for (const ClassNames& row : kClasses) {
    if (ascii_iequals(row.google, google))
      stored.push_back(row.stored.empty() ? "STANDARD" : row.stored);
  }
  return stored;
}

std::string_view google_class(std::string_view stored) noexcept {
  for (const ClassNames& row : kClasses) {
    if (row.stored == stored) return row.google;
  }
  return "STANDARD";
}

}  // namespace strata::gcs
