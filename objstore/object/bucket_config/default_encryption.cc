// Parses and writes S3's ServerSideEncryptionConfiguration XML.
#include "objstore/object/bucket_config/default_encryption.h"

#include <utility>

#include "common/base/error_values.h"
#include "common/base/parse.h"

namespace strata::bucket_config {
namespace {

using codec::XmlElement;

constexpr size_t kEncryptionElementsMax = 64;
constexpr std::string_view kAes256 = "AES256";
constexpr std::string_view kKms = "aws:kms";
constexpr std::string_view kInitial = "initial";
constexpr std::string_view kDsse = "aws:kms:dsse";

Result<DefaultEncryption> parse_apply(const XmlElement& element) {
  std::optional<std::string> algorithm;
  std::optional<std::string> key_id;
  TRY(read_children(element, {{"SSEAlgorithm", algorithm}, {"KMSMasterKeyID", key_id}}));
  if (!algorithm) return malformed();
  const std::string_view name = trim(*algorithm);
  if (name == kDsse) return unsupported("aws:kms:dsse: use aws:kms or AES256");
  if (name != kAes256 && name != kKms) return malformed();
  DefaultEncryption parsed;
  parsed.kms = name == kKms;
  if (!key_id) return parsed;
  if (!parsed.kms) {
    return invalid_argument(
               "a KMSMasterKeyID is not applicable if the default sse algorithm is not aws:kms or "
               "aws:kms:dsse")
        .with(error_value::kArgument, "ApplyServerSideEncryptionByDefault");
  }
  parsed.kms_key_id = trim(*key_id);
  if (parsed.kms_key_id.empty() || parsed.kms_key_id.size() > kKmsKeyIdBytesMax) {
    return invalid_argument("KMSMasterKeyID must name a key in 1 to 2048 characters");
  }
  return parsed;
}

// Whether SSE-C is among the blocked types.
Status parse_blocked(const XmlElement& element, std::optional<bool>& blocked) {
  if (element.name != "BlockedEncryptionTypes") return malformed();
  for (const XmlElement& child : element.children) {
    const std::string_view type = trim(child.text);
    if (child.name != "EncryptionType" || (type != "NONE" && type != "SSE-C")) return malformed();
    if (blocked == (type == "NONE")) {
      return invalid_argument("BlockedEncryptionTypes cannot have both NONE and SSE-C");
    }
    blocked = type == "SSE-C";
  }
  return {};
}

std::string encryption_document(const DefaultEncryption& configuration, bool stored) {
  const bool stated = configuration.blocks_customer_keys.has_value();
  const std::string_view type =
      configuration.blocks_customer_keys.value_or(false) ? "SSE-C" : "NONE";
  codec::XmlWriter xml("ServerSideEncryptionConfiguration", kXmlNamespace);
  xml.open("Rule");
  if (stated && stored) xml.attribute("blocked", configuration.is_initial ? kInitial : type);
  xml.open("ApplyServerSideEncryptionByDefault");
  xml.element("SSEAlgorithm", configuration.kms ? kKms : kAes256);
  if (!configuration.kms_key_id.empty()) xml.element("KMSMasterKeyID", configuration.kms_key_id);
  xml.close();
  xml.element("BucketKeyEnabled", configuration.bucket_key);
  if (stated && !stored) xml.open("BlockedEncryptionTypes").element("EncryptionType", type);
  return xml.finish();
}

}  // namespace

Result<DefaultEncryption> parse_default_encryption(std::string_view xml) {
  TRY_ASSIGN(const XmlElement root, parse_root(xml, "ServerSideEncryptionConfiguration",
                                               kEncryptionXmlBytesMax, kEncryptionElementsMax));
  if (root.children.size() != 1 || root.children.front().name != "Rule") return malformed();
  std::optional<DefaultEncryption> configuration;
  std::optional<bool> bucket_key;
  std::optional<bool> blocked;
  TRY(read_children(root.children.front(),
                    {{"ApplyServerSideEncryptionByDefault", configuration, parse_apply},
                     {"BucketKeyEnabled", bucket_key, leaf_bool}},
                    [&blocked](const XmlElement& child) { return parse_blocked(child, blocked); }));
  if (!configuration && !blocked.has_value()) return malformed();
  if (!configuration) configuration.emplace();
  const auto stored = root.children.front().attribute("blocked");
  if (!blocked.has_value() && stored) {
    configuration->is_initial = *stored == kInitial;
    blocked = configuration->is_initial || *stored == "SSE-C";
  }
  configuration->blocks_customer_keys = blocked;
  configuration->bucket_key = bucket_key.value_or(false);
  return std::move(*configuration);
}

std::string render_default_encryption(const DefaultEncryption& configuration) {
  return encryption_document(configuration, true);
}

std::string show_default_encryption(const DefaultEncryption& configuration) {
  return encryption_document(configuration, false);
}

}  // namespace strata::bucket_config
