// CloudEncryption: decides whether a new volume or snapshot is encrypted, and with which key, from
// the request, the source and the account's defaults.
//
// Source: EBS user guide, "Amazon EBS encryption" and "Encryption outcomes". Thread rule: from any
// thread that may block.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "blockdev/api/resources/cloud_deps.h"
#include "common/base/codec/json_fields.h"
#include "common/base/crypto/sealed_key.h"

namespace strata::cloud {

// The master key used when none is specified.
inline constexpr std::string_view kDefaultMasterKey = "aws/ebs";

// The encryption parameters of a request.
struct EncryptionSpec {
  std::optional<bool> encrypted = {};
  std::string key = {};  // a key's id, alias or ARN; empty: none is named
};

// An account's defaults for new volumes and copies.
struct EncryptionDefaults {
  bool encrypted = false;
  std::string master = {};  // the name of a master key; empty: kDefaultMasterKey
  JSON_FIELDS(EncryptionDefaults, required(encrypted), required(named("key", master)))
};

class CloudEncryption {
 public:
  using DataKey = std::optional<crypto::SealedKey>;

  explicit CloudEncryption(const CloudDeps& deps) : deps_(deps) {}

  // Returns a new data key for a volume, copy or snapshot, or nothing if it keeps its source's key
  // or is unencrypted. source: the source's master key; empty if there is no encrypted source.
  [[nodiscard]] Result<DataKey> decide(const std::string& account, const EncryptionSpec& spec,
                                       const std::string& source);

  [[nodiscard]] Result<EncryptionDefaults> defaults(const std::string& account);
  // Durable when it returns.
  [[nodiscard]] Status set_encrypted(const std::string& account, bool encrypted);
  // key: empty for kDefaultMasterKey.
  [[nodiscard]] Status set_key(const std::string& account, const std::string& key);

  // "arn:aws:kms:REGION:ACCOUNT:key/NAME"
  [[nodiscard]] static std::string key_arn(const std::string& account, std::string_view region,
                                           std::string_view master);

 private:
  [[nodiscard]] Status change(const std::string& account,
                              const std::function<void(EncryptionDefaults& defaults)>& edit);

  const CloudDeps& deps_;
};

}  // namespace strata::cloud
