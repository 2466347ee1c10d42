// Parses the CreateBucket, versioning, tagging, object lock, public access and ownership documents.
#include "objstore/api/s3/call/xml_configurations.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/s3/call/object_extras.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"

namespace strata::s3 {

namespace {

using codec::XmlElement;

constexpr size_t kElementsMax = 512;
constexpr size_t kAccessElementsMax = 16;

struct BlockSwitch {
  std::string_view name;
  bool access::PublicAccessBlock::* member;
};
constexpr BlockSwitch kSwitches[] = {
    {"BlockPublicAcls", &access::PublicAccessBlock::block_public_acls},
    {"IgnorePublicAcls", &access::PublicAccessBlock::ignore_public_acls},
    {"BlockPublicPolicy", &access::PublicAccessBlock::block_public_policy},
    {"RestrictPublicBuckets", &access::PublicAccessBlock::restrict_public_buckets},
};

Result<XmlElement> parse_small(std::string_view xml, std::string_view root) {
  return parse_root(xml, root, kConfigurationXmlBytesMax, kElementsMax);
}

// In a document, an invalid mode is a schema error rather than an invalid argument.
Result<object::RetentionMode> mode_of(const XmlElement& element) {
  Result<object::RetentionMode> mode = parse_retention_mode(trim(element.text));
  if (!mode.ok() || !element.children.empty()) return malformed();
  return mode;
}

Result<object::Tags> parse_tag_set(const XmlElement& element) {
  object::Tags tags;
  for (const XmlElement& child : element.children) {
    std::optional<std::string> key;
    std::optional<std::string> value;
    TRY(read_children(child, {{"Key", key}, {"Value", value}}));
    if (child.name != "Tag" || !key || !value) return malformed();
    tags.emplace_back(std::move(*key), std::move(*value));
  }
  return tags;
}

// The reader of a retention's other elements.
Status refuse_event_hold(const XmlElement& element) {
  const bool known =
      is_one_of(element.name, {"DefaultEventHold", "EventHold", "EventHoldDuration"});
  return known ? not_implemented(element.name) : malformed();
}

Result<object::DefaultRetention> parse_default_retention(const XmlElement& element) {
  std::optional<object::RetentionMode> mode;
  std::optional<std::string> days;
  std::optional<std::string> years;
  TRY(read_children(element, {{"Mode", mode, mode_of}, {"Days", days}, {"Years", years}},
                    refuse_event_hold));
  if (!mode || days.has_value() == years.has_value()) return malformed();
  object::DefaultRetention retention;
  retention.mode = *mode;
  const std::string& text = days ? *days : *years;
  const auto number = parse_u64(trim(text));
  if (!number || *number == 0) {
    return invalid_argument("Default retention period must be a positive integer value.");
  }
  const size_t highest = days ? object::kRetentionDaysMax : object::kRetentionYearsMax;
  if (*number > highest) {
    return invalid_argument("Default retention period too large.");
  }
  (days ? retention.days : retention.years) = static_cast<uint32_t>(*number);
  return retention;
}

Result<object::DefaultRetention> parse_lock_rule(const XmlElement& element) {
  if (element.children.size() != 1 || element.children.front().name != "DefaultRetention") {
    return malformed();
  }
  return parse_default_retention(element.children.front());
}

}  // namespace

Result<object::Versioning> parse_versioning(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_small(xml, "VersioningConfiguration"));
  for (const char* const of_minio : {"ExcludedPrefixes", "ExcludeFolders"}) {
    if (root.child(of_minio) != nullptr) return not_implemented(of_minio);
  }
  std::optional<std::string> status;
  std::optional<std::string> mfa;
  TRY(read_children(root, {{"Status", status}, {"MfaDelete", mfa}, {"MFADelete", mfa}}));
  if (mfa && trim(*mfa) != "Disabled") {
    if (trim(*mfa) != "Enabled") return malformed();
    return not_implemented("MfaDelete");
  }
  if (!status) {
    return Error(Code::kInvalidArgument, code::kIllegalVersioning,
                 "The Versioning element must be specified");
  }
  if (trim(*status) == "Enabled") return object::Versioning::kEnabled;
  if (trim(*status) == "Suspended") return object::Versioning::kSuspended;
  return malformed();
}

Result<NewBucket> parse_create_bucket(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_small(xml, "CreateBucketConfiguration"));
  std::optional<std::string> location;
  NewBucket bucket;
  for (const XmlElement& child : root.children) {
    if (child.name == "LocationConstraint") {
      TRY(take_once(child, location));
    } else if (child.name == "Tags" && bucket.tags.empty()) {
      TRY_ASSIGN(bucket.tags, parse_tag_set(child));
    } else if (child.name == "Bucket" || child.name == "Location") {
      return not_implemented("the element " + child.name + " of CreateBucketConfiguration");
    } else {
      return malformed();
    }
  }
  bucket.location = trim(location.value_or(""));
  return bucket;
}

Result<object::Tags> parse_tagging(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_small(xml, "Tagging"));
  if (root.children.empty()) return object::Tags();
  if (root.children.size() != 1 || root.children.front().name != "TagSet") return malformed();
  return parse_tag_set(root.children.front());
}

Result<object::Tags> parse_tag_resource(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_small(xml, "TagResourceRequest"));
  if (root.children.size() != 1 || root.children.front().name != "Tags") return malformed();
  return parse_tag_set(root.children.front());
}

Result<object::LockConfiguration> parse_object_lock(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_small(xml, "ObjectLockConfiguration"));
  object::LockConfiguration configuration;
  std::optional<std::string> enabled;
  TRY(read_children(root, {{"ObjectLockEnabled", enabled},
                           {"Rule", configuration.default_retention, parse_lock_rule}}));
  if (!enabled || trim(*enabled) != "Enabled") return malformed();
  return configuration;
}

Result<std::optional<object::Retention>> parse_retention(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_small(xml, "Retention"));
  std::optional<object::RetentionMode> mode;
  std::optional<std::string> until;
  TRY(read_children(root, {{"Mode", mode, mode_of}, {"RetainUntilDate", until}},
                    refuse_event_hold));
  if (!mode && !until) return std::optional<object::Retention>();
  if (!mode || !until) return malformed();
  object::Retention retention;
  retention.mode = *mode;
  const auto date = codec::parse_iso8601(trim(*until));
  if (!date) return malformed();
  retention.until = *date;
  return std::optional(retention);
}

Result<bool> parse_legal_hold(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_small(xml, "LegalHold"));
  std::optional<std::string> status;
  TRY(read_children(root, {{"Status", status}}));
  if (!status || (trim(*status) != "ON" && trim(*status) != "OFF")) return malformed();
  return trim(*status) == "ON";
}

Result<access::PublicAccessBlock> parse_public_access_block(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_root(xml, "PublicAccessBlockConfiguration",
                                               kConfigurationXmlBytesMax, kAccessElementsMax));
  access::PublicAccessBlock block{false, false, false, false};
  for (const XmlElement& element : root.children) {
    const auto* const row =
        std::ranges::find(kSwitches, std::string_view(element.name), &BlockSwitch::name);
    if (row == std::end(kSwitches)) return malformed();
    TRY_ASSIGN(block.*row->member, bucket_config::leaf_bool(element));
  }
  return block;
}

Result<access::Ownership> parse_ownership_controls(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root,
             parse_root(xml, "OwnershipControls", kConfigurationXmlBytesMax, kAccessElementsMax));
  if (root.children.size() != 1 || root.children[0].name != "Rule" ||
      root.children[0].children.size() != 1) {
    return malformed();
  }
  const auto ownership =
      access::parse_ownership(trim(root.children[0].child_text("ObjectOwnership")));
  if (!ownership) return malformed();
  return *ownership;
}

}  // namespace strata::s3
