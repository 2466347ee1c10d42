// A bucket's soft delete retention period (BucketSetting::kSoftDelete).
#pragma once

#include <chrono>

#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::object {

inline constexpr std::chrono::seconds kSoftDeleteMax = std::chrono::days(365);

// Zero: soft delete is off. A document that cannot be parsed counts as kSoftDeleteMax.
[[nodiscard]] std::chrono::seconds soft_delete_of(const BucketSettings& settings) noexcept;

// For edit_bucket. Zero turns soft delete off; versions already soft-deleted stay until they
// expire. kInvalidArgument past kSoftDeleteMax.
[[nodiscard]] Status set_soft_delete(BucketSettings& settings, std::chrono::seconds keep);

}  // namespace strata::object
