#include "objstore/object/bucket_config/lifecycle_conditions.h"

#include <gtest/gtest.h>

namespace strata::bucket_config {
namespace {

constexpr DayLength kDay = kRealDay;
const Time kNow = Time(kDay * 1000);

VersionInfo facts(std::string_view key = "logs/a.txt") {
  VersionInfo version;
  version.key = key;
  version.modified = kNow - kDay * 10;
  return version;
}

DueAction action(const ConditionRule& rule, const VersionInfo& version) {
  const ConditionLifecycle lifecycle{{rule}};
  // As it is after it was kept.
  const auto kept = parse_conditions(render_conditions(lifecycle));
  EXPECT_TRUE(kept.ok());
  return kept.ok() ? due_now(*kept, version, kNow, kDay).action : DueAction::kNothing;
}

TEST(LifecycleConditions, all_of_a_rule_must_hold) {
  ConditionRule rule;
  rule.age_days = 10;
  EXPECT_EQ(action(rule, facts()), DueAction::kExpire);
  rule.suffixes = {".gz", ".txt"};
  EXPECT_EQ(action(rule, facts()), DueAction::kExpire);
  EXPECT_EQ(action(rule, facts("logs/a")), DueAction::kNothing);
  rule.created_before = kNow - kDay * 10;
  EXPECT_EQ(action(rule, facts()), DueAction::kNothing) << "created at that time, not before";
  rule.created_before = kNow;
  EXPECT_EQ(action(rule, facts()), DueAction::kExpire);
  rule.age_days = 11;
  EXPECT_EQ(action(rule, facts()), DueAction::kNothing);
}

TEST(LifecycleConditions, of_older_versions) {
  VersionInfo old = facts();
  old.current = false;
  old.noncurrent_since = kNow - kDay * 3;
  old.newer_objects = 2;
  ConditionRule rule;
  rule.newer_versions = 2;
  EXPECT_EQ(action(rule, old), DueAction::kDelete);
  EXPECT_EQ(action(rule, facts()), DueAction::kNothing);
  rule.newer_versions = 3;
  EXPECT_EQ(action(rule, old), DueAction::kNothing);
  rule = {};
  rule.noncurrent_days = 3;
  EXPECT_EQ(action(rule, old), DueAction::kDelete);
  EXPECT_EQ(action(rule, facts()), DueAction::kNothing);
  rule.noncurrent_before = kNow - kDay * 3;
  EXPECT_EQ(action(rule, old), DueAction::kNothing);
  rule = {};
  rule.live = true;
  EXPECT_EQ(action(rule, old), DueAction::kNothing);
}

TEST(LifecycleConditions, the_custom_time_counts_only_where_there_is_one) {
  ConditionRule rule;
  rule.custom_days = 5;
  VersionInfo version = facts();
  EXPECT_EQ(action(rule, version), DueAction::kNothing);
  version.custom_time = kNow - kDay * 4;
  EXPECT_EQ(action(rule, version), DueAction::kNothing);
  version.custom_time = kNow - kDay * 5;
  EXPECT_EQ(action(rule, version), DueAction::kExpire);
}

TEST(LifecycleConditions, objects_move_to_the_colder_and_never_back) {
  ConditionRule rule;
  rule.age_days = 1;
  rule.storage_class = "GLACIER_IR";
  VersionInfo version = facts();
  EXPECT_EQ(action(rule, version), DueAction::kTransition) << "however small";
  version.storage_class = "DEEP_ARCHIVE";
  EXPECT_EQ(action(rule, version), DueAction::kNothing);
  rule.storage_classes = {"STANDARD"};
  version.storage_class = "";
  EXPECT_EQ(action(rule, version), DueAction::kTransition);
}

TEST(LifecycleConditions, a_marker_that_hides_nothing_goes) {
  VersionInfo marker = facts();
  marker.delete_marker = true;
  ConditionRule rule;
  rule.age_days = 100;
  EXPECT_EQ(action(rule, marker), DueAction::kNothing);
  marker.only_version = true;
  EXPECT_EQ(action(rule, marker), DueAction::kRemoveMarker);
}

TEST(LifecycleConditions, other_documents_are_refused) {
  for (const char* bad :
       {"", "<A/>", "<LifecycleConditions><Rule><What/></Rule></LifecycleConditions>",
        "<LifecycleConditions><Rule><AgeDays>x</AgeDays></Rule></LifecycleConditions>",
        "<LifecycleConditions><Rule><CustomBefore>x</CustomBefore></Rule>"
        "</LifecycleConditions>"}) {
    EXPECT_FALSE(parse_conditions(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace strata::bucket_config
