// Resolves KMS ids, aliases and ARNs, and applies a bucket's default and restrictions.
#include "objstore/object/bucket_config/cache/encryption_choice.h"

#include <string>
#include <utility>

#include "common/base/moto_mode.h"
#include "objstore/object/bucket_config/cache/bucket_restrictions.h"
#include "objstore/object/encryption/envelope.h"
#include "objstore/object/encryption/key_ring.h"
#include "objstore/object/encryption/volume_keys.h"

namespace strata::bucket_config {

using encryption::Choice;
using encryption::Method;

namespace {

// A second name of the default key, in the form of AWS's ids.
constexpr std::string_view kDefaultKmsKeyId = "6177732f-7333-4000-8000-000000000000";

// A key's name out of an id, an alias or an ARN of either.
std::string_view key_name_of(std::string_view id) {
  if (id.starts_with("arn:")) {
    const size_t colon = id.rfind(':');
    id.remove_prefix(colon + 1);
    if (id.starts_with("key/")) id.remove_prefix(4);
  }
  if (id.starts_with("alias/")) id.remove_prefix(6);
  return id == kDefaultKmsKeyId ? encryption::kDefaultKmsKeyName : id;
}

// The form of AWS's own key ids: 8-4-4-4-12 hex digits.
bool is_uuid(std::string_view id) {
  constexpr size_t kUuidBytes = 36;
  if (id.size() != kUuidBytes) return false;
  for (size_t i = 0; i < id.size(); ++i) {
    const bool dash = i == 8 || i == 13 || i == 18 || i == 23;
    if (dash != (id[i] == '-')) return false;
  }
  return true;
}

}  // namespace

std::string key_arn(const KeyContext& context, std::string_view name) {
  return "arn:aws:kms:" + std::string(context.region) + ":" + std::string(context.account) +
         ":key/" + std::string(name);
}

Result<Choice> kms_choice(const KeyContext& context, std::string_view id) {
  if (context.keys == nullptr) {
    return Error(Code::kUnsupported, "there are no keys for aws:kms without a key file");
  }
  Choice choice;
  choice.method = Method::kKms;
  choice.key_name = id.empty() ? encryption::kDefaultKmsKeyName : key_name_of(id);
  if (choice.key_name == encryption::kS3KeyName) {
    return Error(Code::kInvalidArgument, "That key is the server's own.");
  }
  const bool plain = !id.empty() && id == choice.key_name && !is_uuid(id);
  const bool any = context.options.make_any_key;
  choice.make_key =
      id.empty() || ((plain || any) && encryption::check_key_name(choice.key_name).ok());
  // Clients compare the returned ARN with the one that they sent. moto returns any id as given.
  const bool echoed = id.starts_with("arn:") || (moto_mode::is_lenient() && !id.empty()) ||
                      (moto_mode::is_on() && id.starts_with("alias/"));
  const bool as_given = plain || (any && echoed && id.size() <= encryption::kKeyTextBytesMax);
  std::string_view shown = choice.key_name;
  if (context.options.default_key_by_id && shown == encryption::kDefaultKmsKeyName)
    shown = kDefaultKmsKeyId;
  choice.key_text = as_given ? std::string(id) : key_arn(context, shown);
  return choice;
}

Result<std::string> master_key_name(const KeyContext& context, std::string_view id) {
  TRY_ASSIGN(const Choice choice, kms_choice(context, id));
  // The default key always exists, under any of its names.
  const bool make = choice.make_key || choice.key_name == encryption::kVolumeKeyName;
  TRY(context.keys->key_to_wrap(choice.key_name, make));
  return choice.key_name;
}

Result<std::optional<Choice>> permitted_choice(const ParsedSettings& parsed,
                                               std::optional<Choice> choice) {
  const Method method = choice ? choice->method : Method::kS3;
  if (method == Method::kCustomer && parsed.encryption &&
      parsed.encryption->blocks_customer_keys.value_or(false)) {
    return Error(
        Code::kPermissionDenied, kEncryptionRestricted,
        "The bucket blocks new objects with customer-provided keys (BlockedEncryptionTypes).");
  }
  if (parsed.restrictions == nullptr) return choice;
  const bool refused = method == Method::kKms        ? parsed.restrictions->no_kms_keys
                       : method == Method::kCustomer ? parsed.restrictions->no_customer_keys
                                                     : parsed.restrictions->no_server_keys;
  if (!refused) return choice;
  return Error(Code::kPermissionDenied, kEncryptionRestricted,
               "Requested encryption type for object is not compliant with the bucket's "
               "encryption enforcement configuration.");
}

Result<std::optional<Choice>> default_choice(const KeyContext& context,
                                             const ParsedSettings& parsed) {
  if (parsed.unreadable_encryption) {
    return Error(Code::kUnsupported, "the bucket's default encryption cannot be read");
  }
  const bool encrypts = parsed.encryption || context.options.encrypt_always;
  if (!encrypts || context.keys == nullptr) return permitted_choice(parsed, std::nullopt);
  if (!parsed.encryption || !parsed.encryption->kms) return permitted_choice(parsed, Choice{});
  TRY_ASSIGN(Choice choice, kms_choice(context, parsed.encryption->kms_key_id));
  choice.bucket_key = parsed.encryption->bucket_key;
  return permitted_choice(parsed, std::move(choice));
}

}  // namespace strata::bucket_config
