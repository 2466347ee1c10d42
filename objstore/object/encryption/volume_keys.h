// VolumeKeys: the data keys of volumes and snapshots, wrapped by the object master keys.
#pragma once

#include "common/base/crypto/sealed_key.h"
#include "common/base/random.h"
#include "objstore/object/encryption/key_ring.h"

namespace strata::encryption {

// The master key of volumes for which none is named.
inline constexpr std::string_view kVolumeKeyName = "aws/ebs";

// Thread rule: any thread; making a key may write the key file.
class VolumeKeys final : public crypto::DataKeys {
 public:
  // Both outlive this; random is cryptographically secure, and used from any thread.
  VolumeKeys(KeyRing& keys, RandomSource& random) noexcept : keys_(keys), random_(random) {}

  // A master key that is missing is made, as for objects.
  [[nodiscard]] Result<crypto::SealedKey> make(std::string_view master) override;
  [[nodiscard]] Result<crypto::Secret> open(const crypto::SealedKey& key) override;

 private:
  KeyRing& keys_;
  RandomSource& random_;
};

}  // namespace strata::encryption
