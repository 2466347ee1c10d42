// Parses EC2's query parameters: numbers, flags, numbered lists and tags.
#include "blockdev/api/ec2/ec2_call.h"

#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::cloud {

Result<std::string> Ec2Call::need(std::string_view name) const {
  const std::string* const value = find(name);
  if (value != nullptr && !value->empty()) return *value;
  return missing_parameter(name);
}

Result<std::optional<uint64_t>> Ec2Call::number(std::string_view name) const {
  const std::string* const value = find(name);
  if (value == nullptr) return std::optional<uint64_t>();
  const auto parsed = parse_u64(*value);
  if (parsed && *parsed <= INT32_MAX) return parsed;
  return cloud::error(cloud::kValue, "Value (" + value->substr(0, 32) + ") for parameter " +
                                         std::string(name) + " is invalid. Expected an integer.");
}

Result<bool> Ec2Call::flag(std::string_view name, bool if_absent) const {
  const std::string* const value = find(name);
  if (value == nullptr) return if_absent;
  if (ascii_iequals(*value, "false")) return false;
  if (ascii_iequals(*value, "true")) return true;
  return cloud::error(cloud::kValue, "Value (" + value->substr(0, 32) + ") for parameter " +
                                         std::string(name) + " is invalid: true or false.");
}

Result<EncryptionSpec> Ec2Call::encryption_spec(const std::string& prefix) const {
  EncryptionSpec out;
  if (find(prefix + "Encrypted") != nullptr) {
    TRY_ASSIGN(out.encrypted, flag(prefix + "Encrypted"));
  }
  out.key = text(prefix + "KmsKeyId");
  return out;
}

std::vector<std::string> Ec2Call::list(std::string_view name) const {
  std::vector<std::string> out = parameters.values(name, "", kEc2ListMax);
  if (!text(name).empty()) out.insert(out.begin(), text(name));
  return out;
}

CloudTags Ec2Call::tags(const std::string& prefix) const {
  CloudTags out;
  for (const auto& [key, value] : parameters.tags(prefix, kEc2ListMax)) out[key] = value;
  return out;
}

Result<CloudTags> Ec2Call::new_tags(std::string_view resource_type, std::string_view others) const {
  CloudTags out;
  for (const std::string& item : items("TagSpecification", ".ResourceType")) {
    const std::string type = text(item + ".ResourceType");
    if (has_word(others, type)) continue;
    if (type != resource_type) {
      return cloud::error(cloud::kValue, "'" + type.substr(0, 64) +
                                             "' is not a valid taggable resource type for this "
                                             "operation.");
    }
    TRY(merge_tags(out, tags(item + ".Tag")));
  }
  return out;
}

Status Ec2Call::check_members(std::string_view list_name, std::string_view served) const {
  const std::string prefix = std::string(list_name) + ".";
  for (auto at = parameters.lower_bound(prefix);
       at != parameters.end() && at->first.starts_with(prefix); ++at) {
    if (at->second == "false") continue;
    const size_t dot = at->first.find('.', prefix.size());
    if (dot != std::string::npos && has_word(served, std::string_view(at->first).substr(dot + 1)))
      continue;
    return cloud::error("UnknownParameter",
                        "The parameter " + at->first.substr(0, 64) + " is not served here.");
  }
  return {};
}

std::string Ec2Call::digest() const {
  std::string all;
  for (const auto& [name, value] : parameters) {
    if (name == "ClientToken" || name == "DryRun" || name == "PresignedUrl") continue;
    all.append(codec::uri_encode(name, true)).append("=");
    all.append(codec::uri_encode(value, true)).append("&");
  }
  return codec::to_hex(digest::sha256(as_bytes(all)));
}

}  // namespace strata::cloud
