// Validates inventories and the configurations without effect, and stores them.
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
constexpr std::string_view kInertRoot = "Configurations";

constexpr InertKind kInertKinds[] = {
    {"accelerate", "AccelerateConfiguration", ""},
    {"analytics", "AnalyticsConfiguration", "ListBucketAnalyticsConfigurationResult"},
    {"intelligent-tiering", "IntelligentTieringConfiguration",
     "ListBucketIntelligentTieringConfigurationsOutput"},
    {"inventory", "InventoryConfiguration", "ListInventoryConfigurationsResult", "IdMismatch"},
    {"metrics", "MetricsConfiguration", "ListMetricsConfigurationsResult"},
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
     "ObjectOwner LifecycleExpirationDate ObjectLockEventHoldStatus ObjectLockEventHoldDuration "
     "IntelligentTieringReferenceDate "},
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
  if (!fits_schema(kInertSchema, root, kind.root)) return malformed();
  if (root.child_text("Id") != id) {
    if (kind.wrong_id.empty()) return malformed();
    return Error(Code::kInvalidArgument, kind.wrong_id,
                 "Document ID does not match the specified configuration ID.");
  }
  TRY(check_tierings(root));
  TRY(check_destinations(root));
  return root;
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
