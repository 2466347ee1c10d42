// AES-256-XTS through OpenSSL's EVP interface.
#include "common/base/crypto/aes_xts.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <array>
#include <cstring>

#include "common/base/check.h"

namespace strata::crypto {
namespace {

constexpr size_t kAesBlockBytes = 16;
constexpr size_t kUnitBytesMax = 16 * kMiB;  // the standard's: 2^20 blocks

struct XtsContextDeleter {
  void operator()(EVP_CIPHER_CTX* context) const noexcept { EVP_CIPHER_CTX_free(context); }
};
using XtsContext = std::unique_ptr<EVP_CIPHER_CTX, XtsContextDeleter>;

const EVP_CIPHER* xts_cipher() {
  static const EVP_CIPHER* const fetched = EVP_CIPHER_fetch(nullptr, "AES-256-XTS", nullptr);
  CHECK(fetched != nullptr, "OpenSSL does not offer AES-256-XTS");
  return fetched;
}

XtsContext make_xts(Bytes keys, int encrypt) {
  XtsContext context(EVP_CIPHER_CTX_new());
  CHECK(context != nullptr, "out of memory");
  CHECK(EVP_CipherInit_ex(context.get(), xts_cipher(), nullptr,
                          reinterpret_cast<const unsigned char*>(keys.data()), nullptr,
                          encrypt) == 1);
  return context;
}

void run_xts(EVP_CIPHER_CTX* context, uint64_t unit, Bytes from, MutableBytes into) noexcept {
  CHECK(from.size() == into.size() && from.size() % kAesBlockBytes == 0 && !from.empty() &&
        from.size() <= kUnitBytesMax);
  std::array<std::byte, kAesBlockBytes> tweak{};
  store_little<uint64_t>(tweak.data(), unit);
  CHECK(EVP_CipherInit_ex(context, nullptr, nullptr, nullptr,
                          reinterpret_cast<const unsigned char*>(tweak.data()), -1) == 1);
  int written = 0;
  CHECK(EVP_CipherUpdate(context, reinterpret_cast<unsigned char*>(into.data()), &written,
                         reinterpret_cast<const unsigned char*>(from.data()),
                         static_cast<int>(from.size())) == 1);
  CHECK(static_cast<size_t>(written) == from.size());
}

}  // namespace

struct AesXts::Impl {
  XtsContext encrypting;
  XtsContext decrypting;
};

AesXts::AesXts(const Secret& key, const Secret& tweak_key) : impl_(std::make_unique<Impl>()) {
  std::array<std::byte, 2 * kKeyBytes> keys;
  CHECK(CRYPTO_memcmp(key.bytes().data(), tweak_key.bytes().data(), kKeyBytes) != 0,
        "the two keys of XTS must differ");
  std::memcpy(keys.data(), key.bytes().data(), kKeyBytes);
  std::memcpy(keys.data() + kKeyBytes, tweak_key.bytes().data(), kKeyBytes);
  impl_->encrypting = make_xts(keys, 1);
  impl_->decrypting = make_xts(keys, 0);
  wipe(keys);
}

AesXts::~AesXts() = default;

void AesXts::encrypt(uint64_t unit, Bytes from, MutableBytes into) noexcept {
  run_xts(impl_->encrypting.get(), unit, from, into);
}

void AesXts::decrypt(uint64_t unit, Bytes from, MutableBytes into) noexcept {
  run_xts(impl_->decrypting.get(), unit, from, into);
}

}  // namespace strata::crypto
