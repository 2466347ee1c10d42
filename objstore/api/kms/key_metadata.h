// Describes a master key as KMS does.
#pragma once

#include <string>
#include <string_view>

#include "objstore/object/bucket_config/cache/encryption_choice.h"

namespace strata::kms {

struct NamedKey {
  std::string name{};  // in the key ring
  std::string arn{};
};

// The key that an id, an alias or an ARN of either means; it need not exist. region: the caller's.
// Fails with the reason encryption::kKeyNotFound if none of ours can have that id.
[[nodiscard]] Result<NamedKey> resolve_key(const bucket_config::KeyContext& context,
                                           const std::string& id, std::string_view region);

// The body of DescribeKey's response. Errors: those of KeyRing::key_to_wrap. Blocks.
[[nodiscard]] Result<std::string> describe_key(const bucket_config::KeyContext& context,
                                               const NamedKey& key);

}  // namespace strata::kms
