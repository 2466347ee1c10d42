// Validates and interprets both versions of S3's ReplicationConfiguration. A rule of version 2 has
// a Filter.
#include "objstore/object/bucket_config/replication.h"

#include <algorithm>
#include <set>

#include "common/base/parse.h"

namespace strata::bucket_config {
namespace {

using codec::XmlElement;

constexpr size_t kReplicationElementsMax = 40'000;
constexpr std::string_view kOnOrOff = " Enabled Disabled ";

constexpr SchemaRow kReplicationSchema[] = {
    {"ReplicationConfiguration", "Role", Occurs::kOnce},
    {"ReplicationConfiguration", "Rule", Occurs::kAtLeastOnce, "Rule"},
    {"Rule", "ID", Occurs::kAtMostOnce},
    {"Rule", "Priority", Occurs::kAtMostOnce},
    {"Rule", "Prefix", Occurs::kAtMostOnce},
    {"Rule", "Filter", Occurs::kAtMostOnce, "Filter"},
    {"Rule", "Status", Occurs::kOnce, "", kOnOrOff},
    {"Rule", "SourceSelectionCriteria", Occurs::kAtMostOnce, "Criteria"},
    {"Rule", "ExistingObjectReplication", Occurs::kAtMostOnce, "Switch"},
    {"Rule", "DeleteMarkerReplication", Occurs::kAtMostOnce, "Switch"},
    {"Rule", "Destination", Occurs::kOnce, "Destination"},
    {"Switch", "Status", Occurs::kOnce, "", kOnOrOff},
    {"Filter", "Prefix", Occurs::kOneOfSiblings},
    {"Filter", "Tag", Occurs::kOneOfSiblings, "Tag"},
    {"Filter", "And", Occurs::kOneOfSiblings, "And"},
    {"And", "Prefix", Occurs::kAtMostOnce},
    {"And", "Tag", Occurs::kAnyNumber, "Tag"},
    {"Filter", "Not", Occurs::kOneOfSiblings, "Not"},
    {"And", "Not", Occurs::kAtMostOnce, "Not"},
    {"Not", "Prefix", Occurs::kOneOfSiblings},
    {"Not", "Tag", Occurs::kOneOfSiblings, "Tag"},
    {"Not", "Or", Occurs::kOneOfSiblings, "Or"},
    {"Or", "Prefix", Occurs::kAnyNumber},
    {"Or", "Tag", Occurs::kAnyNumber, "Tag"},
    {"Tag", "Key", Occurs::kOnce},
    {"Tag", "Value", Occurs::kOnce},
    {"Criteria", "SseKmsEncryptedObjects", Occurs::kAtMostOnce, "Switch"},
    {"Criteria", "ReplicaModifications", Occurs::kAtMostOnce, "Switch"},
    {"Destination", "Bucket", Occurs::kOnce},
    {"Destination", "Account", Occurs::kAtMostOnce},
    {"Destination", "StorageClass", Occurs::kAtMostOnce, "",
     " STANDARD REDUCED_REDUNDANCY STANDARD_IA ONEZONE_IA INTELLIGENT_TIERING GLACIER GLACIER_IR "
     "DEEP_ARCHIVE "},
    {"Destination", "AccessControlTranslation", Occurs::kAtMostOnce, "Translation"},
    {"Destination", "EncryptionConfiguration", Occurs::kAtMostOnce, "Encryption"},
    {"Destination", "ReplicationTime", Occurs::kAtMostOnce, "TimeControl"},
    {"Destination", "Metrics", Occurs::kAtMostOnce, "Metrics"},
    {"Translation", "Owner", Occurs::kOnce, "", " Destination "},
    {"Encryption", "ReplicaKmsKeyID", Occurs::kAtMostOnce},
    {"Encryption", "UseSourceMultiRegionKey", Occurs::kAtMostOnce, "Switch"},
    {"TimeControl", "Status", Occurs::kOnce, "", kOnOrOff},
    {"TimeControl", "Time", Occurs::kOnce, "Time"},
    {"Metrics", "Status", Occurs::kOnce, "", kOnOrOff},
    {"Metrics", "EventThreshold", Occurs::kAtMostOnce, "Time"},
    {"Time", "Minutes", Occurs::kAtMostOnce},
};

bool is_switched_on(const XmlElement& rule, const std::string& path) {
  return text_at(rule, path + "/Status") == "Enabled";
}

bool uses_source_key(const XmlElement& rule) {
  return is_switched_on(rule, "Destination/EncryptionConfiguration/UseSourceMultiRegionKey");
}

void add_exclusions(const XmlElement& element, ReplicationRule& rule) {
  for (const XmlElement& child : element.children) {
    if (child.name == "Or") add_exclusions(child, rule);
    if (child.name == "Prefix") rule.excluded_prefixes.push_back(child.text);
    if (child.name == "Tag") {
      rule.excluded_tags.emplace_back(child.child_text("Key"), child.child_text("Value"));
    }
  }
}

ReplicationRule replication_rule_of(const XmlElement& element) {
  const XmlElement* filter = element_at(element, "Filter/And");
  if (filter == nullptr) filter = element.child("Filter");
  ReplicationRule rule{
      .id = text_at(element, "ID"),
      .enabled = element.child_text("Status") == "Enabled",
      .priority = parse_u64(trim(element.child_text("Priority"))).value_or(0),
      .prefix = text_at(filter == nullptr ? element : *filter, "Prefix"),
      .delete_markers = filter == nullptr || is_switched_on(element, "DeleteMarkerReplication"),
      .kms_objects = is_switched_on(element, "SourceSelectionCriteria/SseKmsEncryptedObjects"),
      .replica_changes = is_switched_on(element, "SourceSelectionCriteria/ReplicaModifications"),
      .bucket = bucket_of_arn(text_at(element, "Destination/Bucket")),
      .account = text_at(element, "Destination/Account"),
      .storage_class = text_at(element, "Destination/StorageClass"),
      .kms_key = text_at(element, "Destination/EncryptionConfiguration/ReplicaKmsKeyID"),
      .changes_owner = element_at(element, "Destination/AccessControlTranslation") != nullptr};
  if (uses_source_key(element)) rule.kms_key.clear();
  if (filter == nullptr) return rule;
  if (const XmlElement* const excluded = filter->child("Not")) add_exclusions(*excluded, rule);
  for (const XmlElement& tag : filter->children) {
    if (tag.name == "Tag") rule.tags.emplace_back(tag.child_text("Key"), tag.child_text("Value"));
  }
  return rule;
}

Status check_schema_version(const XmlElement& rule, bool second) {
  const auto refuse = [](const std::string& what) {
    return invalid_request(what +
                           " for this version of Cross Region Replication configuration schema. "
                           "Please refer to S3 Developer Guide for more information.");
  };
  if ((rule.child("Filter") != nullptr) != second) return malformed();
  if (!second) {
    for (const char* path :
         {"DeleteMarkerReplication", "Priority", "Destination/ReplicationTime",
          "Destination/Metrics", "SourceSelectionCriteria/ReplicaModifications"}) {
      const XmlElement* const found = element_at(rule, path);
      if (found != nullptr) return refuse(found->name + " cannot be used");
    }
    return {};
  }
  if (rule.child("Prefix") != nullptr) return malformed();
  for (const std::string name : {"DeleteMarkerReplication", "Priority"}) {
    if (rule.child(name) == nullptr) return refuse(name + " must be specified");
  }
  TRY_ASSIGN(const int64_t priority, leaf_int(*rule.child("Priority")));
  if (priority < 0) return invalid_request("Priority must be between 0 and 2147483647.");
  return {};
}

Status check_time_control(const XmlElement& destination) {
  for (const std::string path :
       {"ReplicationTime/Time/Minutes", "Metrics/EventThreshold/Minutes"}) {
    const XmlElement* const minutes = element_at(destination, path);
    if (minutes != nullptr && trim(minutes->text) != "15") {
      return invalid_argument(path + " must be 15.");
    }
  }
  if (is_switched_on(destination, "ReplicationTime") && !is_switched_on(destination, "Metrics")) {
    return invalid_request("Metrics must be enabled if ReplicationTime is enabled.");
  }
  return {};
}

Status check_replication_rule(const XmlElement& element) {
  const ReplicationRule rule = replication_rule_of(element);
  if (rule.id.size() > kRuleIdBytesMax) {
    return invalid_argument("ID length should not exceed allowed limit of 255");
  }
  if (rule.bucket.empty()) return invalid_argument("Invalid bucket ARN.");
  if (is_switched_on(element, "ExistingObjectReplication")) {
    return invalid_request(
        "The Status of ExistingObjectReplication must be Disabled: as on Amazon S3, rules apply to "
        "new versions only.");
  }
  if (rule.delete_markers && (!rule.tags.empty() || !rule.excluded_tags.empty())) {
    return invalid_request(
        "Delete marker replication is not supported if any Tag filter is specified. Please refer "
        "to S3 Developer Guide for more information.");
  }
  std::set<std::string_view> keys;
  for (const ReplicationRule::Tag& tag : rule.tags) {
    if (!keys.insert(tag.first).second)
      return invalid_request("Duplicate Tag Keys are not allowed.");
  }
  if (rule.kms_objects && rule.kms_key.empty() && !uses_source_key(element)) {
    return invalid_request(
        "ReplicaKmsKeyID must be specified if SseKmsEncryptedObjects tag is present.");
  }
  if (!rule.kms_key.empty() &&
      element_at(element, "SourceSelectionCriteria/SseKmsEncryptedObjects") == nullptr) {
    return invalid_request(
        "SseKmsEncryptedObjects must be specified if EncryptionConfiguration is present.");
  }
  if (rule.changes_owner && rule.account.empty()) {
    return invalid_request("Account must be specified if AccessControlTranslation is present.");
  }
  return check_time_control(*element.child("Destination"));
}

Status check_rules_together(std::vector<ReplicationRule> rules, bool second) {
  std::set<std::string> buckets;
  std::set<uint64_t> priorities;
  std::ranges::sort(rules, {}, &ReplicationRule::prefix);
  const std::string* before = nullptr;
  for (const ReplicationRule& rule : rules) {
    buckets.insert(rule.bucket);
    if (second && !priorities.insert(rule.priority).second) {
      return invalid_request("Found duplicate priority " + std::to_string(rule.priority) + ".");
    }
    if (!second && before != nullptr && rule.prefix.starts_with(*before)) {
      return invalid_request("Found overlapping prefixes '" + *before + "' and '" + rule.prefix +
                             "'");
    }
    before = &rule.prefix;
  }
  const size_t buckets_max = second ? kReplicationDestinationsMax : 1;
  if (buckets.size() <= buckets_max) return {};
  return invalid_request("Number of distinct destination bucket ARNs cannot exceed " +
                         std::to_string(buckets_max));
}

Status name_replication_rules(XmlElement& root) {
  std::set<std::string> ids;
  for (const XmlElement& rule : root.children) {
    const std::string_view id = rule.child_text("ID");
    if (!id.empty() && !ids.emplace(id).second) return invalid_argument("Rule Id must be unique");
  }
  size_t number = 0;
  for (XmlElement& rule : root.children) {
    while (rule.name == "Rule" && rule.child_text("ID").empty()) {
      std::string id = "rule-" + std::to_string(++number);
      if (!ids.contains(id)) set_child(rule, "ID", std::move(id));
    }
  }
  return {};
}

}  // namespace

std::vector<const ReplicationRule*> Replication::rules_for(
    std::string_view key, std::span<const ReplicationRule::Tag> tags) const {
  const auto has = [tags](const auto& tag) { return std::ranges::find(tags, tag) != tags.end(); };
  const auto begins = [key](const std::string& prefix) { return key.starts_with(prefix); };
  std::vector<const ReplicationRule*> chosen;
  for (const ReplicationRule& rule : rules) {
    if (rule.enabled && begins(rule.prefix) && std::ranges::all_of(rule.tags, has) &&
        std::ranges::none_of(rule.excluded_prefixes, begins) &&
        std::ranges::none_of(rule.excluded_tags, has) &&
        std::ranges::find(chosen, rule.bucket, &ReplicationRule::bucket) == chosen.end()) {
      chosen.push_back(&rule);
    }
  }
  return chosen;
}

Result<XmlElement> parse_replication(std::string_view xml) {
  TRY_ASSIGN(XmlElement root,
             parse_root(xml, "ReplicationConfiguration", xml.size(), kReplicationElementsMax));
  if (!fits_schema(kReplicationSchema, root, root.name)) return malformed();
  if (root.children.size() - 1 > kReplicationRulesMax) {
    return invalid_request("The number of replication rules must not exceed 1000.");
  }
  const bool second = element_at(root, "Rule/Filter") != nullptr;
  for (const XmlElement& rule : root.children) {
    if (rule.name != "Rule") continue;
    TRY(check_schema_version(rule, second));
    TRY(check_replication_rule(rule));
  }
  TRY(name_replication_rules(root));
  TRY(check_rules_together(replication_of(root).rules, second));
  return root;
}

Replication replication_of(const XmlElement& root) {
  Replication replication{text_at(root, "Role"), text_at(root, kSetByElement)};
  for (const XmlElement& rule : root.children) {
    if (rule.name == "Rule") replication.rules.push_back(replication_rule_of(rule));
  }
  std::ranges::sort(replication.rules, std::greater(), &ReplicationRule::priority);
  return replication;
}

Result<Replication> read_replication(std::string_view stored) {
  TRY_ASSIGN(const XmlElement root, read_tree(stored));
  return replication_of(root);
}

}  // namespace strata::bucket_config
