// PBKDF2 and Argon2id through OpenSSL. Before 3.2 it lacks Argon2, and libargon2 is used.
#include "common/base/crypto/password_key.h"

#include <openssl/evp.h>

#if !OPENSSL_VERSION_PREREQ(3, 2)
#include <argon2.h>
#include <sys/mman.h>
#else
#include <openssl/core_names.h>
#include <openssl/kdf.h>
#endif

#include "common/base/check.h"

namespace strata::crypto {
namespace {

uint8_t* key_buffer(Secret& key) {
  return reinterpret_cast<uint8_t*>(key.mutable_bytes().data());
}

#if !OPENSSL_VERSION_PREREQ(3, 2)
bool run_argon2id(std::string& password, std::string& salt, Argon2Cost cost, Secret& key) {
  argon2_context context{};
  context.out = key_buffer(key);
  context.outlen = kKeyBytes;
  context.pwd = reinterpret_cast<uint8_t*>(password.data());
  context.pwdlen = static_cast<uint32_t>(password.size());
  context.salt = reinterpret_cast<uint8_t*>(salt.data());
  context.saltlen = static_cast<uint32_t>(salt.size());
  context.t_cost = cost.passes;
  context.m_cost = cost.memory_kib;
  context.lanes = cost.parallelism;
  context.threads = 1;
  context.version = ARGON2_VERSION_13;
  // Mapped, because the allocator would keep so large a block after its use.
  context.allocate_cbk = [](uint8_t** memory, size_t bytes) {
    void* const mapped = mmap(nullptr, bytes, PROT_READ | PROT_WRITE,
                              MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
    *memory = mapped == MAP_FAILED ? nullptr : static_cast<uint8_t*>(mapped);
    return 0;  // the library looks at the pointer
  };
  context.free_cbk = [](uint8_t* memory, size_t bytes) { munmap(memory, bytes); };
  return argon2id_ctx(&context) == ARGON2_OK;
}
#else
bool run_argon2id(std::string& password, std::string& salt, Argon2Cost cost, Secret& key) {
  static EVP_KDF* const kdf = EVP_KDF_fetch(nullptr, "ARGON2ID", nullptr);
  const OSSL_PARAM parameters[] = {
      OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_PASSWORD, password.data(), password.size()),
      OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_SALT, salt.data(), salt.size()),
      OSSL_PARAM_construct_uint32(OSSL_KDF_PARAM_ITER, &cost.passes),
      OSSL_PARAM_construct_uint32(OSSL_KDF_PARAM_ARGON2_MEMCOST, &cost.memory_kib),
      OSSL_PARAM_construct_uint32(OSSL_KDF_PARAM_ARGON2_LANES, &cost.parallelism),
      OSSL_PARAM_construct_end()};
  EVP_KDF_CTX* const context = EVP_KDF_CTX_new(kdf);
  const bool derived = EVP_KDF_derive(context, key_buffer(key), kKeyBytes, parameters) == 1;
  EVP_KDF_CTX_free(context);
  return derived;
}
#endif

}  // namespace

Result<Secret> argon2id(std::string password, std::string salt, Argon2Cost cost) {
  Secret key;
  if (!run_argon2id(password, salt, cost, key)) return Error(Code::kBusy, "Argon2id failed");
  return key;
}

Secret pbkdf2_sha256(std::string_view password, std::string_view salt, int rounds) {
  Secret key;
  CHECK(PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                          reinterpret_cast<const uint8_t*>(salt.data()),
                          static_cast<int>(salt.size()), rounds, EVP_sha256(), kKeyBytes,
                          key_buffer(key)) == 1);
  return key;
}

}  // namespace strata::crypto
