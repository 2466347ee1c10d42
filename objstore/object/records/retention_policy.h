// A bucket's retention policy (BucketSetting::kRetentionPolicy): the age before which no API may
// remove a version, and whether new versions start with an event-based hold.
//
// Source: Cloud Storage, "Bucket Lock". Thread rule: plain data.
#pragma once

#include <chrono>
#include <optional>

#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::object {

inline constexpr std::chrono::seconds kRetentionPeriodMax{3'155'760'000};  // 100 years

struct RetentionPolicy {
  std::chrono::seconds period{};  // zero: there is no policy
  WallTime effective{};           // since when
  bool locked = false;            // it may only become longer
  bool holds_new = false;         // versions begin with an event-based hold
};

// kCorrupt for a document that cannot be parsed: then nothing may be removed.
[[nodiscard]] Result<RetentionPolicy> retention_policy_of(const BucketSettings& settings);

// For edit_bucket. kPermissionDenied/object_locked for a locked policy that would become shorter or
// end; kInvalidArgument past kRetentionPeriodMax.
[[nodiscard]] Status set_retention_period(BucketSettings& settings, std::chrono::seconds period,
                                          WallTime now);
// Irreversible. kInvalidArgument without a policy.
[[nodiscard]] Status lock_retention_policy(BucketSettings& settings);
[[nodiscard]] Status set_holds_new(BucketSettings& settings, bool holds_new);

// Until when the policy keeps a version: it counts from its time, or from the end of its hold.
// Absent: it is not retained, or an active hold leaves the date open.
[[nodiscard]] std::optional<WallTime> policy_keeps_until(const RetentionPolicy& policy,
                                                         const Extras& extras,
                                                         WallTime modified) noexcept;

}  // namespace strata::object
