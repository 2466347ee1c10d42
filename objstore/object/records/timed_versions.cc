// The bucket setting for timed versions, and a version's time.
#include "objstore/object/records/timed_versions.h"

#include <algorithm>
#include <chrono>

#include "objstore/object/records/version_id.h"

namespace strata::object {
namespace {

// versioning_of() reads it as kEnabled, also in older releases.
constexpr std::string_view kTimedDocument = "Timed";

using VersionTicks = std::chrono::duration<int64_t, std::ratio<1, 10'000'000>>;

}  // namespace

bool has_timed_versions(const BucketSettings& settings) noexcept {
  const std::string* const document = settings.find(BucketSetting::kVersioning);
  return document != nullptr && *document == kTimedDocument;
}

void enable_timed_versions(BucketSettings& settings) {
  settings.set(BucketSetting::kVersioning, std::string(kTimedDocument));
}

uint64_t tick_of_version(std::string_view id, WallTime modified) noexcept {
  const VersionTicks written = std::max(modified, WallTime()).time_since_epoch();
  return tick_of_version_id(id).value_or(static_cast<uint64_t>(written.count()));
}

}  // namespace strata::object
