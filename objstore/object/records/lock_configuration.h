// A bucket's object lock configuration and default retention.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::object {

// Applied to versions that are written without a retention of their own.
struct DefaultRetention {
  RetentionMode mode = RetentionMode::kGovernance;
  uint32_t days = 0;   // 1 to kRetentionDaysMax, or
  uint32_t years = 0;  // 1 to kRetentionYearsMax; one of them is 0
  friend bool operator==(const DefaultRetention&, const DefaultRetention&) = default;
};
struct LockConfiguration {
  std::optional<DefaultRetention> default_retention;
};

// The document of BucketSetting::kObjectLock: one line of words.
[[nodiscard]] std::string lock_document(const LockConfiguration& configuration);
// Absent: the bucket has no object lock. kCorrupt for a document of another form.
[[nodiscard]] Result<std::optional<LockConfiguration>> lock_of(const BucketInfo& bucket);

}  // namespace strata::object
