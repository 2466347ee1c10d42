// The encryption of admin bodies: a salt of 32 bytes, a byte for the algorithm, a nonce, and a sio
// stream. The key is derived from the salt and the caller's secret key.
//
// Source: madmin-go, EncryptData.
#pragma once

#include <atomic>
#include <string>
#include <string_view>

#include "common/base/crypto/sio.h"
#include "common/base/memory_account.h"
#include "common/base/random.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/key_mutex.h"
#include "common/runtime/async/task.h"

namespace strata::minio_admin {

// Serves both directions of one call, so that a call costs one derivation.
struct BodyCipher {
  enum class Algorithm : uint8_t { kArgon2Aes = 0, kArgon2ChaCha = 1, kPbkdf2Aes = 2 };

  std::string salt;
  Algorithm algorithm = Algorithm::kArgon2Aes;  // the one that every client reads
  crypto::Secret key{};                         // from KeyDeriver

  [[nodiscard]] static Result<BodyCipher> of_body(std::string_view body);
  [[nodiscard]] static BodyCipher with_new_salt(RandomSource& random);

  // body: as given to of_body().
  [[nodiscard]] Result<std::string> decrypt(std::string_view body) const;
  [[nodiscard]] std::string encrypt(std::string_view plain, RandomSource& random) const;
};

// Derives one key at a time, since each takes 64 MiB. Thread rule: any loop.
class KeyDeriver {
 public:
  // Both outlive this. memory: null for no limit.
  KeyDeriver(async::BlockingPool& pool, MemoryAccount* memory) : pool_(pool), memory_(memory) {}

  // kBusy if too many calls wait, or memory is short.
  [[nodiscard]] async::Task<Result<crypto::Secret>> derive(BodyCipher cipher, std::string secret);

 private:
  async::BlockingPool& pool_;
  MemoryAccount* const memory_;
  async::KeyMutex deriving_{1};
  std::atomic<size_t> waiting_{0};
};

}  // namespace strata::minio_admin
