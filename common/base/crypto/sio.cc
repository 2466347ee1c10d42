// Seals and opens the fragments of a sio stream through OpenSSL's EVP interface.
#include "common/base/crypto/sio.h"

#include <openssl/evp.h>

#include <memory>

#include "common/base/check.h"
#include "common/base/crypto/aes_gcm.h"

namespace strata::crypto {
namespace {

constexpr size_t kFragmentBytes = 16 * kKiB;

// Processes the fragments of one stream in order.
class Fragments {
 public:
  explicit Fragments(const SioStream& stream) : stream_(stream) {
    CHECK(context_ != nullptr && stream.nonce.size() == kSioNonceBytes);
    // Fragment 0 is empty and not sent. A flag and its tag are the associated data of the others.
    associated_ = '\0' + seal({});
  }

  void mark_last() { associated_.front() = '\x80'; }

  std::string seal(std::string_view plain) {
    const std::string sealed = transform(plain, true);
    std::string tag(kTagBytes, '\0');
    CHECK(finish());
    CHECK(EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_AEAD_GET_TAG, kTagBytes, tag.data()) == 1);
    return sealed + tag;
  }

  std::optional<std::string> open(std::string_view sealed) {
    if (sealed.size() < kTagBytes) return std::nullopt;
    std::string plain = transform(sealed.substr(0, sealed.size() - kTagBytes), false);
    std::string tag(sealed.substr(plain.size()));
    CHECK(EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_AEAD_SET_TAG, kTagBytes, tag.data()) == 1);
    if (!finish()) return std::nullopt;
    return plain;
  }

 private:
  static const uint8_t* octets(std::string_view text) {
    return reinterpret_cast<const uint8_t*>(text.data());
  }

  std::string transform(std::string_view from, bool encrypt) {
    std::string nonce(stream_.nonce);
    for (const unsigned shift : {0U, 8U, 16U, 24U}) nonce += static_cast<char>(number_ >> shift);
    ++number_;
    const bool aes = stream_.cipher == SioStream::Cipher::kAes256Gcm;
    CHECK(EVP_CipherInit_ex(context_.get(), aes ? EVP_aes_256_gcm() : EVP_chacha20_poly1305(),
                            nullptr, octets(as_text(stream_.key.bytes())), octets(nonce),
                            encrypt ? 1 : 0) == 1);
    std::string into(from.size(), '\0');
    update(associated_, nullptr);
    update(from, reinterpret_cast<uint8_t*>(into.data()));
    return into;
  }

  void update(std::string_view from, uint8_t* into) {
    if (from.empty()) return;
    int written = 0;
    CHECK(EVP_CipherUpdate(context_.get(), into, &written, octets(from),
                           static_cast<int>(from.size())) == 1);
  }

  bool finish() {
    int written = 0;
    uint8_t nothing[kTagBytes];  // the last block of a stream cipher is empty
    return EVP_CipherFinal_ex(context_.get(), nothing, &written) == 1;
  }

  const SioStream& stream_;
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context_{
      EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free};
  std::string associated_;
  uint32_t number_ = 0;
};

}  // namespace

std::string SioStream::seal(std::string_view plain) const {
  Fragments fragments(*this);
  std::string sealed;
  for (; plain.size() > kFragmentBytes; plain.remove_prefix(kFragmentBytes)) {
    sealed += fragments.seal(plain.substr(0, kFragmentBytes));
  }
  fragments.mark_last();
  return sealed + fragments.seal(plain);
}

std::optional<std::string> SioStream::open(std::string_view sealed) const {
  Fragments fragments(*this);
  std::string plain;
  do {
    const std::string_view fragment = sealed.substr(0, kFragmentBytes + kTagBytes);
    sealed.remove_prefix(fragment.size());
    if (sealed.empty()) fragments.mark_last();
    const std::optional<std::string> opened = fragments.open(fragment);
    if (!opened) return std::nullopt;
    plain += *opened;
  } while (!sealed.empty());
  return plain;
}

}  // namespace strata::crypto
