// Translates between Google's lifecycle JSON, S3 rules and condition rules.
#include "objstore/api/gcs/call/lifecycle_rules.h"

#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "objstore/api/gcs/call/json_members.h"
#include "objstore/api/gcs/call/storage_class.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/bucket_config/lifecycle.h"
#include "objstore/object/bucket_config/lifecycle_conditions.h"

namespace strata::gcs {

namespace {

using bucket_config::ConditionRule;
using bucket_config::LifecycleRule;
using object::BucketSetting;

constexpr std::string_view kIdHead = "gcs-";
// Google's "age" also applies to noncurrent versions, unlike S3's expiration. A second rule covers
// those. Its id ends in this character, and clients see the pair as one rule.
constexpr char kNoncurrentSuffix = '+';

template <typename T>
struct ConditionName {
  const char* name;
  T ConditionRule::* member;
};
using NumberName = ConditionName<std::optional<int64_t>>;
using DateName = ConditionName<std::optional<bucket_config::Time>>;
using ListName = ConditionName<std::vector<std::string>>;
constexpr NumberName kNumbers[] = {{"age", &ConditionRule::age_days},
                                   {"numNewerVersions", &ConditionRule::newer_versions},
                                   {"daysSinceNoncurrentTime", &ConditionRule::noncurrent_days},
                                   {"daysSinceCustomTime", &ConditionRule::custom_days}};
constexpr DateName kDates[] = {{"createdBefore", &ConditionRule::created_before},
                               {"noncurrentTimeBefore", &ConditionRule::noncurrent_before},
                               {"customTimeBefore", &ConditionRule::custom_before}};
constexpr ListName kListNames[] = {{"matchesPrefix", &ConditionRule::prefixes},
                                   {"matchesSuffix", &ConditionRule::suffixes},
                                   {"matchesStorageClass", &ConditionRule::storage_classes}};

template <typename Names>
bool is_named(const Names& names, std::string_view name) {
  return std::ranges::any_of(names, [name](const auto& row) { return row.name == name; });
}

Result<ConditionRule> conditions_in(const Json& condition) {
  for (const auto& [name, value] : condition.items()) {
    const bool known = name == "isLive" || is_named(kNumbers, name) || is_named(kDates, name) ||
                       is_named(kListNames, name);
    if (!known) return invalid("Invalid lifecycle condition: '" + name + "'.");
  }
  ConditionRule rule;
  for (const NumberName& row : kNumbers) {
    TRY_ASSIGN(rule.*(row.member), number_in(condition, row.name));
  }
  for (const DateName& row : kDates) {
    if (member_in(condition, row.name).is_null()) continue;
    rule.*(row.member) = codec::parse_iso8601(text_in(condition, row.name) + "T00:00:00Z");
    if (!(rule.*(row.member))) {
      return invalid("Invalid value for " + std::string(row.name) + ": it is a date.");
    }
  }
  for (const ListName& row : kListNames) {
    TRY_ASSIGN(rule.*(row.member), texts_in(condition, row.name));
  }
  TRY_ASSIGN(rule.live, flag_in(condition, "isLive"));
  std::vector<std::string> stored;
  for (const std::string& name : rule.storage_classes) {
    TRY(stored_class(name));
    for (const std::string_view one : stored_classes(name)) stored.emplace_back(one);
  }
  rule.storage_classes = std::move(stored);
  return rule;
}

bool is_anything_but(const ConditionRule& rule, std::optional<int64_t> ConditionRule::* allowed) {
  const bool number = std::ranges::any_of(
      kNumbers, [&](const auto& row) { return row.member != allowed && rule.*(row.member); });
  const bool date = std::ranges::any_of(
      kDates, [&](const auto& row) { return (rule.*(row.member)).has_value(); });
  return number || date || rule.live || !rule.suffixes.empty() || !rule.storage_classes.empty();
}

// The equivalent S3 rule, if there is one.
std::optional<LifecycleRule> as_s3_rule(std::string_view type, const ConditionRule& conditions) {
  LifecycleRule rule;
  rule.enabled = true;
  const int64_t age = conditions.age_days.value_or(0);
  const bool only_age = age > 0 && !is_anything_but(conditions, &ConditionRule::age_days);
  if (type == "AbortIncompleteMultipartUpload" && only_age) {
    rule.abort_uploads_days = age;
    return rule;
  }
  if (type != "Delete") return std::nullopt;
  if (only_age) {
    rule.expiration = bucket_config::Expiration{age, {}, {}};
    return rule;
  }
  const int64_t days = conditions.noncurrent_days.value_or(0);
  if (days > 0 && !is_anything_but(conditions, &ConditionRule::noncurrent_days)) {
    rule.noncurrent_expiration = bucket_config::NoncurrentExpiration{days, {}};
    return rule;
  }
  return std::nullopt;
}

struct KeptRules {
  bucket_config::LifecycleConfiguration plain;
  bucket_config::ConditionLifecycle conditions;
};

Status add_rule(const Json& item, size_t number, KeptRules& kept) {
  const Json action = item.is_object() ? item.value("action", Json::object()) : Json();
  const Json condition = item.is_object() ? item.value("condition", Json::object()) : Json();
  if (!action.is_object() || !condition.is_object()) return invalid("A lifecycle rule is wrong.");
  if (condition.empty()) return invalid("A lifecycle rule needs at least one condition.");
  const std::string type = text_in(action, "type");
  TRY_ASSIGN(ConditionRule conditions, conditions_in(condition));
  const std::string id = std::string(kIdHead) + std::to_string(number);
  std::optional<LifecycleRule> plain = as_s3_rule(type, conditions);
  if (!plain) {
    if (type == "AbortIncompleteMultipartUpload") {
      return invalid(
          "AbortIncompleteMultipartUpload takes an age of at least 1 and matchesPrefix.");
    }
    if (type == "SetStorageClass") {
      TRY_ASSIGN(const std::string_view stored, stored_class(text_in(action, "storageClass")));
      conditions.storage_class = stored.empty() ? std::string("STANDARD") : std::string(stored);
    } else if (type != "Delete") {
      return invalid("Invalid lifecycle action: '" + type + "'.");
    }
    conditions.id = id;
    kept.conditions.rules.push_back(std::move(conditions));
    return {};
  }
  if (plain->expiration) {
    ConditionRule older;
    older.id = id + kNoncurrentSuffix;
    older.age_days = conditions.age_days;
    older.live = false;
    older.prefixes = conditions.prefixes;
    kept.conditions.rules.push_back(std::move(older));
  }
  // A Google rule becomes one S3 rule per prefix.
  if (conditions.prefixes.empty()) conditions.prefixes.emplace_back();
  for (size_t i = 0; i < conditions.prefixes.size(); ++i) {
    if (kept.plain.rules.size() == bucket_config::kLifecycleRulesMax) {
      return invalid("The lifecycle has too many rules and prefixes.");
    }
    plain->id = id + "." + std::to_string(i + 1);
    plain->filter.prefix = conditions.prefixes[i];
    kept.plain.rules.push_back(*plain);
  }
  return {};
}

// A rule's position in the client's original list. Rules set through S3 come first.
size_t position_of_rule(std::string_view id) {
  if (!id.starts_with(kIdHead)) return 0;
  id.remove_prefix(kIdHead.size());
  return static_cast<size_t>(parse_u64(id.substr(0, id.find('.'))).value_or(0));
}

Json class_action(const std::string& storage_class) {
  return {{"type", "SetStorageClass"}, {"storageClass", google_class(storage_class)}};
}

Json noncurrent_json(int64_t days, const std::optional<int64_t>& newer_versions) {
  Json condition = {{"daysSinceNoncurrentTime", days}};
  // Google's count includes the live version.
  if (newer_versions) condition["numNewerVersions"] = *newer_versions + 1;
  return condition;
}

// Converts an S3 rule into one Google rule per action.
std::vector<Json> rules_of_s3_rule(const LifecycleRule& rule) {
  std::vector<Json> out;
  const auto add = [&out](Json action, Json condition) {
    out.push_back({{"action", std::move(action)}, {"condition", std::move(condition)}});
  };
  const Json remove = {{"type", "Delete"}};
  if (rule.expiration && rule.expiration->days) add(remove, {{"age", *rule.expiration->days}});
  for (const bucket_config::Transition& transition : rule.transitions) {
    if (transition.days) add(class_action(transition.storage_class), {{"age", *transition.days}});
  }
  if (rule.noncurrent_expiration) {
    add(remove, noncurrent_json(rule.noncurrent_expiration->days,
                                rule.noncurrent_expiration->newer_versions));
  }
  for (const bucket_config::NoncurrentTransition& transition : rule.noncurrent_transitions) {
    add(class_action(transition.storage_class),
        noncurrent_json(transition.days, transition.newer_versions));
  }
  if (rule.abort_uploads_days) {
    add({{"type", "AbortIncompleteMultipartUpload"}}, {{"age", *rule.abort_uploads_days}});
  }
  return out;
}

Json json_of_conditions(const ConditionRule& rule) {
  Json condition = Json::object();
  for (const NumberName& row : kNumbers) {
    if (rule.*(row.member)) condition[row.name] = *(rule.*(row.member));
  }
  constexpr size_t kDateBytes = 10;
  for (const DateName& row : kDates) {
    if (!(rule.*(row.member))) continue;
    condition[row.name] = codec::format_iso8601(*(rule.*(row.member))).substr(0, kDateBytes);
  }
  if (rule.live) condition["isLive"] = *rule.live;
  for (const ListName& row : kListNames) {
    if (row.member == &ConditionRule::storage_classes) continue;
    if (!(rule.*(row.member)).empty()) condition[row.name] = rule.*(row.member);
  }
  for (const std::string& stored : rule.storage_classes) {
    const Json name = google_class(stored);
    Json& classes = condition["matchesStorageClass"];
    if (std::find(classes.begin(), classes.end(), name) == classes.end()) classes.push_back(name);
  }
  Json action = {{"type", "Delete"}};
  if (!rule.storage_class.empty()) action = class_action(rule.storage_class);
  return {{"action", std::move(action)}, {"condition", std::move(condition)}};
}

using PlacedRules = std::vector<std::pair<size_t, Json>>;

void add_s3_rules(const bucket_config::LifecycleConfiguration& configuration, PlacedRules& out) {
  for (const LifecycleRule& rule : configuration.rules) {
    // Tag and size filters are not translated, and without them the rule would appear too broad.
    const bool filtered =
        !rule.filter.tags.empty() || rule.filter.size_above_bytes || rule.filter.size_below_bytes;
    if (!rule.enabled || filtered) continue;
    const std::string prefix(rule.prefix());
    const size_t position = position_of_rule(rule.id);
    if (position > 0 && !out.empty() && out.back().first == position) {
      out.back().second["condition"]["matchesPrefix"].push_back(prefix);
      continue;
    }
    for (Json& item : rules_of_s3_rule(rule)) {
      if (!prefix.empty()) item["condition"]["matchesPrefix"] = Json::array({prefix});
      out.emplace_back(position, std::move(item));
    }
  }
}

}  // namespace

Status apply_lifecycle(const Json& lifecycle, object::BucketSettings& settings) {
  if (!lifecycle.is_null() && !lifecycle.is_object())
    return invalid("Invalid value for lifecycle.");
  KeptRules kept;
  const Json& rules = member_in(lifecycle, "rule");
  if ((!rules.is_null() && !rules.is_array()) || rules.size() > bucket_config::kConditionRulesMax) {
    return invalid("Invalid value for lifecycle.rule: it is a list of at most 100 rules.");
  }
  for (size_t i = 0; i < rules.size(); ++i) TRY(add_rule(rules[i], i + 1, kept));
  std::optional<std::string> plain;
  if (!kept.plain.rules.empty()) {
    plain = bucket_config::render_lifecycle(kept.plain);
    TRY(bucket_config::parse_lifecycle(*plain, 0));
  }
  std::optional<std::string> conditions;
  if (!kept.conditions.rules.empty())
    conditions = bucket_config::render_conditions(kept.conditions);
  for (const std::optional<std::string>* document : {&plain, &conditions}) {
    if (*document && (*document)->size() > object::kBucketSettingBytesMax) {
      return invalid("The lifecycle configuration is too long.");
    }
  }
  settings.set(BucketSetting::kLifecycle, std::move(plain));
  settings.set(BucketSetting::kLifecycleConditions, std::move(conditions));
  return {};
}

Json json_of_lifecycle(const object::BucketSettings& settings) {
  PlacedRules rules;
  if (const std::string* const plain = settings.find(BucketSetting::kLifecycle)) {
    const auto parsed = bucket_config::parse_lifecycle(*plain, 0);
    if (parsed.ok()) add_s3_rules(*parsed, rules);
  }
  if (const std::string* const kept = settings.find(BucketSetting::kLifecycleConditions)) {
    const auto parsed = bucket_config::parse_conditions(*kept);
    if (parsed.ok()) {
      for (const ConditionRule& rule : parsed->rules) {
        if (rule.id.ends_with(kNoncurrentSuffix)) continue;
        rules.emplace_back(position_of_rule(rule.id), json_of_conditions(rule));
      }
    }
  }
  if (rules.empty()) return {};
  std::stable_sort(rules.begin(), rules.end(),
                   [](const auto& one, const auto& other) { return one.first < other.first; });
  Json list = Json::array();
  for (auto& [position, rule] : rules) list.push_back(std::move(rule));
  return {{"rule", std::move(list)}};
}

}  // namespace strata::gcs
