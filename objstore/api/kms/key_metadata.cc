// Resolves key ids, and fills in KeyMetadata.
#include "objstore/api/kms/key_metadata.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::kms {
namespace {

// The keys that AWS manages, and what each protects.
constexpr std::pair<std::string_view, std::string_view> kManagedKeys[] = {
    {"aws/s3", "S3 objects"},
    {"aws/ebs", "EBS volumes"},
    {"aws/sqs", "SQS messages"},
    {"aws/sns", "SNS data"}};

// Empty for a customer's key.
std::string description_of(std::string_view name) {
  for (const auto& [managed, what] : kManagedKeys) {
    if (name != managed) continue;
    return fmt::format("Default key that protects my {} when no other key is defined", what);
  }
  return {};
}

}  // namespace

Result<NamedKey> resolve_key(const bucket_config::KeyContext& context, const std::string& id,
                             std::string_view region) {
  const auto is_in = [&](std::string_view where) {
    return id.starts_with(fmt::format("arn:aws:kms:{}:{}:", where, context.account));
  };
  // With make_any_key, S3 returns any ARN as it was given.
  const bool is_ours = !id.starts_with("arn:") || context.options.make_any_key ||
                       is_in(context.region) || is_in(region);
  const Result<encryption::Choice> given = bucket_config::kms_choice(context, id);
  if (!is_ours || !given.ok() || !encryption::check_key_name(given->key_name).ok()) {
    return Error(Code::kInvalidArgument, encryption::kKeyNotFound,
                 fmt::format("Key '{}' does not exist", id));
  }
  // Only for an alias is the text always the key's own ARN.
  TRY_ASSIGN(encryption::Choice key,
             bucket_config::kms_choice(context, "alias/" + given->key_name));
  return NamedKey{std::move(key.key_name), std::move(key.key_text)};
}

Result<std::string> describe_key(const bucket_config::KeyContext& context, const NamedKey& key) {
  constexpr const char* kSymmetric = "SYMMETRIC_DEFAULT";
  const std::string description = description_of(key.name);
  const bool is_managed = !description.empty();
  TRY_ASSIGN(const encryption::MasterKey newest, context.keys->key_to_wrap(key.name, is_managed));
  TRY_ASSIGN(const encryption::MasterKey oldest, context.keys->oldest(key.name));
  const std::chrono::duration<double> created = oldest.created.time_since_epoch();
  nlohmann::json result;
  result["KeyMetadata"] = {
      {"AWSAccountId", context.account},
      {"Arn", key.arn},
      {"CreationDate", created.count()},
      {"CurrentKeyMaterialId", codec::to_hex(digest::sha256(as_bytes(newest.generation)))},
      {"CustomerMasterKeySpec", kSymmetric},
      {"Description", description},
      {"Enabled", true},
      {"EncryptionAlgorithms", nlohmann::json::array({kSymmetric})},
      {"KeyId", key.arn.substr(key.arn.find('/') + 1)},
      {"KeyManager", is_managed ? "AWS" : "CUSTOMER"},
      {"KeySpec", kSymmetric},
      {"KeyState", "Enabled"},
      {"KeyUsage", "ENCRYPT_DECRYPT"},
      {"MultiRegion", false},
      {"Origin", "AWS_KMS"}};
  return codec::dump_json(result);
}

}  // namespace strata::kms
