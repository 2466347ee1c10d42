// Generates an RSA key with its certificate, and signs with OpenSSL.
#include "common/base/crypto/rsa_signer.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <ctime>

namespace strata::crypto {
namespace {

constexpr size_t kSignerBits = 2048;
constexpr int kCertificateDays = 3650;

Error signer_failure(const std::string& what) {
  const char* const why = ERR_reason_error_string(ERR_get_error());
  ERR_clear_error();
  return {Code::kInternal, "OpenSSL cannot " + what + ": " + (why != nullptr ? why : "no reason")};
}

bool certify(X509* certificate, EVP_PKEY* key, const std::string& name) {
  const std::unique_ptr<X509_NAME, void (*)(X509_NAME*)> subject(X509_NAME_new(), X509_NAME_free);
  const auto* const text = reinterpret_cast<const unsigned char*>(name.c_str());
  return subject && X509_set_version(certificate, X509_VERSION_3) == 1 &&
         ASN1_INTEGER_set(X509_get_serialNumber(certificate), std::time(nullptr)) == 1 &&
         X509_time_adj_ex(X509_getm_notBefore(certificate), -1, 0, nullptr) != nullptr &&
         X509_time_adj_ex(X509_getm_notAfter(certificate), kCertificateDays, 0, nullptr) !=
             nullptr &&
         X509_NAME_add_entry_by_txt(subject.get(), "CN", MBSTRING_ASC, text, -1, -1, 0) == 1 &&
         X509_set_subject_name(certificate, subject.get()) == 1 &&
         X509_set_issuer_name(certificate, subject.get()) == 1 &&
         X509_set_pubkey(certificate, key) == 1 && X509_sign(certificate, key, EVP_sha256()) > 0;
}

}  // namespace

Result<RsaSigner> RsaSigner::generate(const std::string& name) {
  std::shared_ptr<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", kSignerBits),
                                EVP_PKEY_free);
  const std::unique_ptr<X509, void (*)(X509*)> made(X509_new(), X509_free);
  const std::unique_ptr<BIO, int (*)(BIO*)> pem(BIO_new(BIO_s_mem()), BIO_free);
  if (!key || !made || !pem || !certify(made.get(), key.get(), name) ||
      PEM_write_bio_X509(pem.get(), made.get()) != 1) {
    return signer_failure("make an RSA key and its certificate");
  }
  char* data = nullptr;
  const long bytes = BIO_get_mem_data(pem.get(), &data);
  return RsaSigner(std::move(key), std::string(data, static_cast<size_t>(bytes)));
}

Result<std::string> RsaSigner::sign(Bytes text, SignatureHash hash) const {
  const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(),
                                                                   EVP_MD_CTX_free);
  const EVP_MD* const algorithm = hash == SignatureHash::kSha1 ? EVP_sha1() : EVP_sha256();
  auto* const key = static_cast<EVP_PKEY*>(key_.get());
  size_t bytes = kSignerBits / 8;
  std::string signature(bytes, '\0');
  if (!context || EVP_DigestSignInit(context.get(), nullptr, algorithm, nullptr, key) != 1 ||
      EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()), &bytes,
                     reinterpret_cast<const unsigned char*>(text.data()), text.size()) != 1) {
    return signer_failure(std::string("sign with ") + EVP_MD_get0_name(algorithm));
  }
  return signature;
}

}  // namespace strata::crypto
