// GCS lifecycle rules: sets of conditions that must all hold, which S3's schema cannot express. A
// bucket may have both kinds of rule.
//
// Source: Cloud Storage, "Object Lifecycle Management". Thread rule: any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "objstore/object/bucket_config/lifecycle_due.h"

namespace strata::bucket_config {

inline constexpr size_t kConditionRulesMax = 100;
inline constexpr size_t kConditionTextsMax = 1000;  // prefixes, suffixes and classes of one rule

struct ConditionRule {
  std::string id;
  std::string storage_class;  // the class to transition to; empty: delete
  std::optional<int64_t> age_days;
  std::optional<Time> created_before;
  std::optional<bool> live;
  std::optional<int64_t> newer_versions;  // minimum, including the live version
  std::optional<int64_t> noncurrent_days;
  std::optional<Time> noncurrent_before;
  std::optional<int64_t> custom_days;  // since the custom time
  std::optional<Time> custom_before;
  std::vector<std::string> prefixes;  // one entry of each list must match; empty: any
  std::vector<std::string> suffixes;
  std::vector<std::string> storage_classes;
};

struct ConditionLifecycle {
  std::vector<ConditionRule> rules;
};

[[nodiscard]] Result<ConditionLifecycle> parse_conditions(std::string_view xml);
[[nodiscard]] std::string render_conditions(const ConditionLifecycle& lifecycle);

// Like due_now for S3 rules, but times are not rounded up to midnight. Deletion wins over
// transition.
[[nodiscard]] Due due_now(const ConditionLifecycle& lifecycle, const VersionInfo& version, Time now,
                          DayLength day);

}  // namespace strata::bucket_config
