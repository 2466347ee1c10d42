// Reads and writes the header of encrypted bodies, and derives their keys on the blocking pool.
#include "objstore/api/minio_admin/body_cipher.h"

#include "common/base/crypto/password_key.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/minio_admin/call.h"

namespace strata::minio_admin {
namespace {

constexpr size_t kSaltBytes = 32;
constexpr size_t kHeaderBytes = kSaltBytes + 1 + crypto::kSioNonceBytes;
constexpr crypto::Argon2Cost kArgon2Cost{.passes = 1, .memory_kib = 64 * 1024, .parallelism = 4};
constexpr int kPbkdf2Rounds = 8192;
constexpr size_t kWaitingMax = 64;
constexpr std::chrono::seconds kMemoryWait{2};  // short, because the other calls wait meanwhile

Error not_decrypted() {
  return bad_request(code::kBadJson, "The body is not encrypted with the caller's secret key.");
}

crypto::SioStream stream_of(const BodyCipher& cipher, std::string_view nonce) {
  using Cipher = crypto::SioStream::Cipher;
  const bool chacha = cipher.algorithm == BodyCipher::Algorithm::kArgon2ChaCha;
  return {chacha ? Cipher::kChaCha20Poly1305 : Cipher::kAes256Gcm, cipher.key, nonce};
}

}  // namespace

Result<BodyCipher> BodyCipher::of_body(std::string_view body) {
  if (body.size() < kHeaderBytes) return not_decrypted();
  const auto named = static_cast<Algorithm>(body[kSaltBytes]);
  if (named > Algorithm::kPbkdf2Aes) return not_decrypted();
  return BodyCipher{std::string(body.substr(0, kSaltBytes)), named};
}

BodyCipher BodyCipher::with_new_salt(RandomSource& random) {
  return {random.bytes(kSaltBytes)};
}

Result<std::string> BodyCipher::decrypt(std::string_view body) const {
  const std::string_view nonce = body.substr(kSaltBytes + 1, crypto::kSioNonceBytes);
  std::optional<std::string> plain = stream_of(*this, nonce).open(body.substr(kHeaderBytes));
  if (!plain) return not_decrypted();
  return std::move(*plain);
}

std::string BodyCipher::encrypt(std::string_view plain, RandomSource& random) const {
  const std::string nonce = random.bytes(crypto::kSioNonceBytes);
  return salt + static_cast<char>(algorithm) + nonce + stream_of(*this, nonce).seal(plain);
}

async::Task<Result<crypto::Secret>> KeyDeriver::derive(BodyCipher cipher, std::string secret) {
  if (++waiting_ > kWaitingMax) {
    --waiting_;
    co_return Error(Code::kBusy, "too many admin calls wait for their keys");
  }
  const async::KeyMutex::Guard alone = co_await deriving_.lock("key");
  --waiting_;
  CO_TRY_ASSIGN(const MemoryLease lease,
                co_await async::take_memory(memory_, kArgon2Cost.memory_kib * kKiB, kMemoryWait));
  auto compute = [&cipher, &secret]() -> Result<crypto::Secret> {
    if (cipher.algorithm == BodyCipher::Algorithm::kPbkdf2Aes) {
      return crypto::pbkdf2_sha256(secret, cipher.salt, kPbkdf2Rounds);
    }
    return crypto::argon2id(secret, cipher.salt, kArgon2Cost);
  };
  Result<crypto::Secret> key = co_await pool_.run(compute);
  co_return key;
}

}  // namespace strata::minio_admin
