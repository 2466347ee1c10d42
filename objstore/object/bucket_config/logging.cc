// Validates, interprets and renders S3's BucketLoggingStatus.
#include "objstore/object/bucket_config/logging.h"

#include "objstore/object/bucket_config/xml_schema.h"

namespace strata::bucket_config {
namespace {

using codec::XmlElement;

constexpr size_t kLoggingElementsMax = 600;
constexpr size_t kLogPrefixBytesMax = 800;  // leaves room for the rest of a partitioned key

constexpr SchemaRow kLoggingSchema[] = {
    {"BucketLoggingStatus", "LoggingEnabled", Occurs::kAtMostOnce, "Target"},
    {"Target", "TargetBucket", Occurs::kOnce},
    {"Target", "TargetPrefix", Occurs::kAtMostOnce},
    {"Target", "TargetGrants", Occurs::kAtMostOnce, "Grants"},
    {"Target", "TargetObjectKeyFormat", Occurs::kAtMostOnce, "Format"},
    {"Grants", "Grant", Occurs::kAnyNumber, "Grant"},
    {"Grant", "Grantee", Occurs::kOnce, "Grantee"},
    {"Grant", "Permission", Occurs::kOnce},
    {"Grantee", "ID", Occurs::kAtMostOnce},
    {"Grantee", "URI", Occurs::kAtMostOnce},
    {"Grantee", "EmailAddress", Occurs::kAtMostOnce},
    {"Grantee", "DisplayName", Occurs::kAtMostOnce},
    {"Format", "SimplePrefix", Occurs::kOneOfSiblings},
    {"Format", "PartitionedPrefix", Occurs::kOneOfSiblings, "Partitions"},
    {"Partitions", "PartitionDateSource", Occurs::kAtMostOnce, "", " EventTime DeliveryTime "},
};

void write_log_grant(codec::XmlWriter& xml, const LogGrant& grant) {
  xml.open("Grant").open("Grantee");
  xml.attribute("xmlns:xsi", "http://www.w3.org/2001/XMLSchema-instance");
  if (grant.uri.empty()) {
    xml.attribute("xsi:type", "CanonicalUser").element("ID", grant.id);
  } else {
    xml.attribute("xsi:type", "Group").element("URI", grant.uri);
  }
  xml.close().element("Permission", grant.permission).close();
}

}  // namespace

Result<XmlElement> parse_logging(std::string_view xml) {
  TRY_ASSIGN(XmlElement root,
             parse_root(xml, "BucketLoggingStatus", xml.size(), kLoggingElementsMax));
  if (!fits_schema(kLoggingSchema, root, root.name)) return malformed();
  if (logging_of(root).prefix.size() > kLogPrefixBytesMax) {
    return invalid_argument("TargetPrefix can have 800 bytes at most.");
  }
  return root;
}

Logging logging_of(const XmlElement& root) {
  Logging logging{.bucket = text_at(root, "LoggingEnabled/TargetBucket"),
                  .prefix = text_at(root, "LoggingEnabled/TargetPrefix"),
                  .set_by = text_at(root, kSetByElement)};
  if (const XmlElement* const partitions =
          element_at(root, "LoggingEnabled/TargetObjectKeyFormat/PartitionedPrefix")) {
    const bool by_delivery = partitions->child_text("PartitionDateSource") == "DeliveryTime";
    logging.keys = by_delivery ? LogKeys::kByDeliveryTime : LogKeys::kByEventTime;
  }
  if (const XmlElement* const grants = element_at(root, "LoggingEnabled/TargetGrants")) {
    for (const XmlElement& grant : grants->children) {
      logging.grants.push_back({text_at(grant, "Grantee/ID"), text_at(grant, "Grantee/URI"),
                                text_at(grant, "Permission")});
    }
  }
  return logging;
}

Result<Logging> read_logging(std::string_view stored) {
  TRY_ASSIGN(const XmlElement root, read_tree(stored));
  return logging_of(root);
}

std::string render_logging(const XmlElement& root) {
  codec::XmlWriter xml("BucketLoggingStatus", kXmlNamespace);
  const XmlElement* const enabled = root.child("LoggingEnabled");
  if (enabled == nullptr) return xml.finish();
  const Logging logging = logging_of(root);
  xml.open("LoggingEnabled");
  xml.element("TargetBucket", logging.bucket).element("TargetPrefix", logging.prefix);
  if (!logging.grants.empty()) {
    xml.open("TargetGrants");
    for (const LogGrant& grant : logging.grants) write_log_grant(xml, grant);
    xml.close();
  }
  if (const XmlElement* const format = enabled->child("TargetObjectKeyFormat")) {
    write_children(xml.open(format->name), *format);
  }
  return xml.finish();
}

}  // namespace strata::bucket_config
