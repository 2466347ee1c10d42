// Validates the configurations that have no effect against a schema table, and stores them.
#include "objstore/object/bucket_config/inert.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/check.h"
#include "common/base/parse.h"

namespace strata::bucket_config {
namespace {

using codec::XmlElement;

constexpr size_t kInertElementsMax = 512;  // of one configuration
constexpr size_t kInertTextBytesMax = 2048;
constexpr std::string_view kInertRoot = "Configurations";

constexpr InertKind kInertKinds[] = {
    {"accelerate", "AccelerateConfiguration", ""},
    {"analytics", "AnalyticsConfiguration", "ListBucketAnalyticsConfigurationResult"},
    {"intelligent-tiering", "IntelligentTieringConfiguration",
     "ListBucketIntelligentTieringConfigurationsOutput"},
    {"inventory", "InventoryConfiguration", "ListInventoryConfigurationsResult", "IdMismatch"},
    {"metrics", "MetricsConfiguration", "ListMetricsConfigurationsResult"},
};

enum class Occurs : uint8_t { kOnce, kAtMostOnce, kAnyNumber, kAtLeastOnce, kOneOfSiblings };

// One child element allowed inside the type `in`. An element whose type has no rows holds text.
struct SchemaRow {
  std::string_view in;
  std::string_view name;
  Occurs occurs;
  std::string_view type{};
  std::string_view words{};  // allowed values, with a space around each; empty: any
};

using enum Occurs;
constexpr SchemaRow kInertSchema[] = {
    {"AccelerateConfiguration", "Status", kOnce, "", " Enabled Suspended "},

    {"Filter", "Prefix", kOneOfSiblings},
    {"Filter", "Tag", kOneOfSiblings, "Tag"},
    {"Filter", "And", kOneOfSiblings, "And"},
    {"And", "Prefix", kAtMostOnce},
    {"And", "Tag", kAnyNumber, "Tag"},
    {"Tag", "Key", kOnce},
    {"Tag", "Value", kOnce},

    {"AnalyticsConfiguration", "Id", kOnce},
    {"AnalyticsConfiguration", "Filter", kAtMostOnce, "Filter"},
    {"AnalyticsConfiguration", "StorageClassAnalysis", kOnce, "Analysis"},
    {"Analysis", "DataExport", kAtMostOnce, "Export"},
    {"Export", "OutputSchemaVersion", kOnce, "", " V_1 "},
    {"Export", "Destination", kOnce, "ExportTo"},
    {"ExportTo", "S3BucketDestination", kOnce, "ExportBucket"},
    {"ExportBucket", "Format", kOnce, "", " CSV "},
    {"ExportBucket", "BucketAccountId", kAtMostOnce},
    {"ExportBucket", "Bucket", kOnce},
    {"ExportBucket", "Prefix", kAtMostOnce},

    {"IntelligentTieringConfiguration", "Id", kOnce},
    {"IntelligentTieringConfiguration", "Filter", kAtMostOnce, "Filter"},
    {"IntelligentTieringConfiguration", "Status", kOnce, "", " Enabled Disabled "},
    {"IntelligentTieringConfiguration", "Tiering", kAtLeastOnce, "Tiering"},
    {"Tiering", "Days", kOnce},
    {"Tiering", "AccessTier", kOnce, "", " ARCHIVE_ACCESS DEEP_ARCHIVE_ACCESS "},

    {"InventoryConfiguration", "Id", kOnce},
    {"InventoryConfiguration", "IsEnabled", kOnce, "", " true false "},
    {"InventoryConfiguration", "Destination", kOnce, "ReportTo"},
    {"InventoryConfiguration", "Filter", kAtMostOnce, "ReportFilter"},
    {"InventoryConfiguration", "IncludedObjectVersions", kOnce, "", " All Current "},
    {"InventoryConfiguration", "OptionalFields", kAtMostOnce, "Fields"},
    {"InventoryConfiguration", "Schedule", kOnce, "Schedule"},
    {"ReportTo", "S3BucketDestination", kOnce, "ReportBucket"},
    {"ReportBucket", "AccountId", kAtMostOnce},
    {"ReportBucket", "Bucket", kOnce},
    {"ReportBucket", "Format", kOnce, "", " CSV ORC Parquet "},
    {"ReportBucket", "Prefix", kAtMostOnce},
    {"ReportBucket", "Encryption", kAtMostOnce, "ReportKey"},
    {"ReportKey", "SSE-S3", kOneOfSiblings},
    {"ReportKey", "SSE-KMS", kOneOfSiblings, "ReportKms"},
    {"ReportKms", "KeyId", kOnce},
    {"ReportFilter", "Prefix", kOnce},
    {"Fields", "Field", kAnyNumber, "",
     " Size LastModifiedDate StorageClass ETag IsMultipartUploaded ReplicationStatus "
     "EncryptionStatus ObjectLockRetainUntilDate ObjectLockMode ObjectLockLegalHoldStatus "
     "IntelligentTieringAccessTier BucketKeyStatus ChecksumAlgorithm ObjectAccessControlList "
     "ObjectOwner LifecycleExpirationDate "},
    {"Schedule", "Frequency", kOnce, "", " Daily Weekly "},

    {"MetricsConfiguration", "Id", kOnce},
    {"MetricsConfiguration", "Filter", kAtMostOnce, "MetricsFilter"},
    {"MetricsFilter", "Prefix", kOneOfSiblings},
    {"MetricsFilter", "Tag", kOneOfSiblings, "Tag"},
    {"MetricsFilter", "AccessPointArn", kOneOfSiblings},
    {"MetricsFilter", "And", kOneOfSiblings, "MetricsAnd"},
    {"MetricsAnd", "Prefix", kAtMostOnce},
    {"MetricsAnd", "Tag", kAnyNumber, "Tag"},
    {"MetricsAnd", "AccessPointArn", kAtMostOnce},
};

bool occurs_rightly(const SchemaRow& row, size_t count, size_t siblings) {
  switch (row.occurs) {
    case kOnce:
      return count == 1;
    case kAtMostOnce:
      return count <= 1;
    case kAtLeastOnce:
      return count >= 1;
    case kOneOfSiblings:
      return siblings <= 1;
    case kAnyNumber:
      break;
  }
  return true;
}

bool is_plain_leaf(const XmlElement& element, std::string_view words) {
  if (!element.children.empty() || element.text.size() > kInertTextBytesMax) return false;
  return words.empty() || (element.text.find(' ') == std::string::npos &&
                           words.find(" " + element.text + " ") != std::string_view::npos);
}

// No type contains itself, so the schema bounds the recursion depth.
bool fits_schema(const XmlElement& element, std::string_view type) {
  size_t known = 0;
  for (const SchemaRow& row : kInertSchema) {
    if (row.in != type) continue;
    size_t count = 0;
    for (const XmlElement& child : element.children) {
      if (child.name != row.name) continue;
      ++count;
      if (row.type.empty() ? !is_plain_leaf(child, row.words) : !fits_schema(child, row.type)) {
        return false;
      }
    }
    if (!occurs_rightly(row, count, element.children.size())) return false;
    known += count;
  }
  return known == element.children.size() && trim(element.text).empty();
}

Status check_tierings(const XmlElement& root) {
  constexpr uint64_t kDaysMax = 730;
  uint64_t archive_days = 0;
  uint64_t deep_days = 0;
  for (const XmlElement& tiering : root.children) {
    if (tiering.name != "Tiering") continue;
    const std::string tier(tiering.child_text("AccessTier"));
    const bool deep = tier == "DEEP_ARCHIVE_ACCESS";
    const uint64_t days_min = deep ? 180 : 90;
    const auto days = parse_u64(trim(tiering.child_text("Days")));
    uint64_t& seen = deep ? deep_days : archive_days;
    if (!days || seen != 0) return malformed();
    if (*days < days_min || *days > kDaysMax) {
      return invalid_argument("Days of the tier " + tier + " must be from " +
                              std::to_string(days_min) + " to 730.");
    }
    seen = *days;
  }
  if (deep_days != 0 && deep_days <= archive_days) {
    return invalid_argument("Days of DEEP_ARCHIVE_ACCESS must be more than of ARCHIVE_ACCESS.");
  }
  return {};
}

// Validates every S3BucketDestination in the tree.
Status check_destinations(const XmlElement& element) {
  for (const XmlElement& child : element.children) TRY(check_destinations(child));
  if (element.name != "S3BucketDestination") return {};
  const std::string_view arn = element.child_text("Bucket");
  if (arn.starts_with("arn:") && std::ranges::count(arn, ':') >= 5) return {};
  return Error(Code::kInvalidArgument, "InvalidS3DestinationBucket", "Invalid bucket ARN.");
}

std::pair<std::string_view, std::string_view> sort_key(const XmlElement& configuration) {
  return {configuration.name, configuration.child_text("Id")};
}

}  // namespace

const InertKind& inert_kind(std::string_view selector) {
  const auto* const kind = std::ranges::find(kInertKinds, selector, &InertKind::selector);
  CHECK(kind != std::end(kInertKinds));
  return *kind;
}

Result<XmlElement> parse_inert(const InertKind& kind, std::string_view id, std::string_view xml) {
  TRY_ASSIGN(XmlElement root, parse_root(xml, kind.root, xml.size(), kInertElementsMax));
  if (!fits_schema(root, kind.root)) return malformed();
  if (root.child_text("Id") != id) {
    if (kind.wrong_id.empty()) return malformed();
    return Error(Code::kInvalidArgument, kind.wrong_id,
                 "Document ID does not match the specified configuration ID.");
  }
  TRY(check_tierings(root));
  TRY(check_destinations(root));
  if (root.child_text("IsEnabled") == "true") {
    return unsupported("This server writes no inventory reports: IsEnabled must be false.");
  }
  return root;
}

void write_children(codec::XmlWriter& xml, const XmlElement& element) {
  for (const XmlElement& child : element.children) {
    if (child.children.empty()) {
      xml.element(child.name, child.text);
      continue;
    }
    write_children(xml.open(child.name), child);
    xml.close();
  }
}

Result<InertSet> InertSet::parse(const std::string* kept, size_t bytes_max) {
  InertSet set;
  if (kept == nullptr) return set;
  Result<XmlElement> root = parse_root(*kept, kInertRoot, bytes_max, bytes_max);
  if (!root.ok()) return Error(Code::kCorrupt, "the bucket's configurations cannot be read");
  set.all_ = std::move(root->children);
  return set;
}

std::string InertSet::render() const {
  codec::XmlWriter xml(kInertRoot, "");
  for (const XmlElement& configuration : all_) {
    write_children(xml.open(configuration.name), configuration);
    xml.close();
  }
  return xml.finish();
}

const XmlElement* InertSet::find(const InertKind& kind, std::string_view id) const {
  const auto found = std::ranges::find(all_, std::pair(kind.root, id), sort_key);
  return found == all_.end() ? nullptr : &*found;
}

Status InertSet::put(XmlElement configuration) {
  const auto at = std::ranges::lower_bound(all_, sort_key(configuration), {}, sort_key);
  if (at != all_.end() && sort_key(*at) == sort_key(configuration)) {
    *at = std::move(configuration);
    return {};
  }
  const auto others = std::ranges::count(all_, configuration.name, &XmlElement::name);
  if (static_cast<size_t>(others) >= kInertOfKindMax) return too_many_configurations();
  all_.insert(at, std::move(configuration));
  return {};
}

bool InertSet::erase(const InertKind& kind, std::string_view id) {
  const auto is_it = [&](const XmlElement& one) {
    return sort_key(one) == std::pair(kind.root, id);
  };
  return std::erase_if(all_, is_it) != 0;
}

Error too_many_configurations() {
  return {Code::kInvalidArgument, "TooManyConfigurations",
          "A bucket has at most 1,000 configurations of a kind, and 320 KiB of them in all."};
}

}  // namespace strata::bucket_config
