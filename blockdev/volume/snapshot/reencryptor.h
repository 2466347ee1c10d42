// Reencryptor: converts chunks from one data key, or plaintext, to another. It lets a restored
// volume or a copy be encrypted differently from its snapshot.
//
// Thread rule: one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "blockdev/device/cipher/sector_cipher.h"
#include "common/base/crypto/sealed_key.h"
#include "common/base/result.h"

namespace strata::snapshot {

using DataKey = std::optional<crypto::SealedKey>;  // nothing: in the clear

class Reencryptor {
 public:
  // Returns null if `from` equals `to`. keys: null if the server has none.
  [[nodiscard]] static Result<std::unique_ptr<Reencryptor>> make(crypto::DataKeys* keys,
                                                                 const DataKey& from,
                                                                 const DataKey& to);
  // In place; bytes: all of the chunk.
  void apply(uint64_t chunk, MutableBytes bytes) noexcept;

 private:
  std::unique_ptr<cipher::SectorCipher> from_;
  std::unique_ptr<cipher::SectorCipher> to_;
};

// kUnsupported if there are no keys.
[[nodiscard]] Result<crypto::Secret> open_data_key(crypto::DataKeys* keys,
                                                   const crypto::SealedKey& key);

}  // namespace strata::snapshot
