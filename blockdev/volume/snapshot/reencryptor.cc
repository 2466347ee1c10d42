// Reencryptor: unseals both keys, then decrypts and encrypts chunks in place.
#include "blockdev/volume/snapshot/reencryptor.h"

#include "blockdev/volume/snapshot/repository/chunk.h"

namespace strata::snapshot {

Result<crypto::Secret> open_data_key(crypto::DataKeys* keys, const crypto::SealedKey& key) {
  if (keys == nullptr) {
    return Error(Code::kUnsupported, "there are no keys for encrypted snapshots");
  }
  return keys->open(key);
}

Result<std::unique_ptr<Reencryptor>> Reencryptor::make(crypto::DataKeys* keys, const DataKey& from,
                                                       const DataKey& to) {
  if (from == to) return std::unique_ptr<Reencryptor>();
  auto out = std::make_unique<Reencryptor>();
  if (from) {
    TRY_ASSIGN(const crypto::Secret key, open_data_key(keys, *from));
    out->from_ = std::make_unique<cipher::SectorCipher>(key);
  }
  if (to) {
    TRY_ASSIGN(const crypto::Secret key, open_data_key(keys, *to));
    out->to_ = std::make_unique<cipher::SectorCipher>(key);
  }
  return out;
}

void Reencryptor::apply(uint64_t chunk, MutableBytes bytes) noexcept {
  cipher::reencrypt(chunk * repository::kChunkBytes, bytes, from_.get(), to_.get());
}

}  // namespace strata::snapshot
