// CloudEncryption: which volumes and snapshots of the clouds' APIs are encrypted, and with which
// key: what a call asks for, what it begins as, and what its account has set for all.
//
// Source: EBS user guide, "Amazon EBS encryption" and "Encryption outcomes". Thread rule: from any
// thread that may block.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "blockdev/cloud/disks/cloud_ground.h"
#include "common/crypto/sealed_key.h"

namespace strata::cloud {

// The master key of volumes for which none is named.
inline constexpr std::string_view kUsualMasterKey = "aws/ebs";

// What a call asks for.
struct EncryptionWish {
  std::optional<bool> encrypted = {};
  std::string key = {};  // a key's id, alias or ARN; empty: none is named
};

// What an account has set for its new volumes and copies.
struct EncryptionDefaults {
  bool encrypted = false;
  std::string master = {};  // the name of a master key; empty: the usual one
};

class CloudEncryption {
 public:
  using DataKey = std::optional<crypto::SealedKey>;

  explicit CloudEncryption(const CloudGround& ground) : ground_(ground) {}

  // The new data key that a volume, copy or snapshot gets; nothing: it is as its source is, or in
  // the clear. source: the master key of what it begins as; empty: that, or nothing, is in the
  // clear.
  [[nodiscard]] Result<DataKey> decide(const std::string& account, const EncryptionWish& wish,
                                       const std::string& source);

  [[nodiscard]] Result<EncryptionDefaults> defaults(const std::string& account);
  // Durable when it returns.
  [[nodiscard]] Status set_encrypted(const std::string& account, bool encrypted);
  // key: empty for the usual one.
  [[nodiscard]] Status set_key(const std::string& account, const std::string& key);

  // "arn:aws:kms:REGION:ACCOUNT:key/NAME"
  [[nodiscard]] static std::string key_arn(const std::string& account, std::string_view region,
                                           std::string_view master);

 private:
  [[nodiscard]] Status change(const std::string& account,
                              const std::function<void(EncryptionDefaults& defaults)>& edit);

  const CloudGround& ground_;
};

}  // namespace strata::cloud
