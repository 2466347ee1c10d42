#include "blockdev/cloud/ec2/ec2_call.h"

#include "blockdev/cloud/disks/cloud_errors.h"
#include "common/base/parse.h"
#include "common/codec/text.h"
#include "common/digest/checksum.h"

namespace strata::cloud {

const std::string* Ec2Call::find(std::string_view name) const {
  const auto found = parameters.find(name);
  return found == parameters.end() ? nullptr : &found->second;
}

std::string Ec2Call::text(std::string_view name) const {
  const std::string* const value = find(name);
  return value == nullptr ? std::string() : *value;
}

Result<std::string> Ec2Call::need(std::string_view name) const {
  const std::string* const value = find(name);
  if (value != nullptr && !value->empty()) return *value;
  return cloud::error(cloud::kMissing,
                      "The request must contain the parameter " + std::string(name));
}

Result<std::optional<uint64_t>> Ec2Call::number(std::string_view name) const {
  const std::string* const value = find(name);
  if (value == nullptr) return std::optional<uint64_t>();
  const auto parsed = parse_u64(*value);
  if (parsed && *parsed <= INT32_MAX) return parsed;
  return cloud::error(cloud::kValue, "Value (" + value->substr(0, 32) + ") for parameter " +
                                         std::string(name) + " is invalid. Expected an integer.");
}

Result<bool> Ec2Call::flag(std::string_view name) const {
  const std::string* const value = find(name);
  if (value == nullptr || *value == "false") return false;
  if (*value == "true") return true;
  return cloud::error(cloud::kValue, "Value (" + value->substr(0, 32) + ") for parameter " +
                                         std::string(name) + " is invalid: true or false.");
}

Result<EncryptionWish> Ec2Call::encryption_wish() const {
  EncryptionWish out;
  if (find("Encrypted") != nullptr) {
    TRY_ASSIGN(out.encrypted, flag("Encrypted"));
  }
  out.key = text("KmsKeyId");
  return out;
}

std::vector<std::string> Ec2Call::list(std::string_view name) const {
  std::vector<std::string> out;
  for (size_t i = 1; i <= kEc2ListMax; ++i) {
    const std::string* const value = find(std::string(name) + "." + std::to_string(i));
    if (value == nullptr) break;
    out.push_back(*value);
  }
  return out;
}

CloudTags Ec2Call::tags(const std::string& prefix) const {
  CloudTags out;
  for (size_t i = 1; i <= kEc2ListMax; ++i) {
    const std::string item = prefix + "." + std::to_string(i);
    const std::string* const key = find(item + ".Key");
    if (key == nullptr) break;
    out[*key] = text(item + ".Value");
  }
  return out;
}

Result<CloudTags> Ec2Call::new_tags(std::string_view resource_type) const {
  CloudTags out;
  for (size_t i = 1; i <= kEc2ListMax; ++i) {
    const std::string item = "TagSpecification." + std::to_string(i);
    const std::string* const type = find(item + ".ResourceType");
    if (type == nullptr) break;
    if (*type != resource_type) {
      return cloud::error(cloud::kValue, "'" + type->substr(0, 64) +
                                             "' is not a valid taggable resource type for this "
                                             "operation.");
    }
    TRY(merge_tags(out, tags(item + ".Tag")));
  }
  return out;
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
