// Creates a key and a self-signed localhost certificate with OpenSSL.
#include "common/net/tls/self_signed.h"

#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <ctime>

#include "common/net/tls/openssl_handles.h"

namespace strata::tls {
namespace {

constexpr long kDaySeconds = 24L * 3600;
constexpr long kValidSeconds = 3650 * kDaySeconds;

std::string written_to(BIO* memory) {
  char* data = nullptr;
  const long bytes = BIO_get_mem_data(memory, &data);
  return {data, static_cast<size_t>(bytes)};
}

bool describe_localhost(X509* certificate) {
  const auto* const name = reinterpret_cast<const unsigned char*>("localhost");
  const std::unique_ptr<X509_NAME, decltype(&X509_NAME_free)> subject(X509_NAME_new(),
                                                                      &X509_NAME_free);
  const std::unique_ptr<X509_EXTENSION, decltype(&X509_EXTENSION_free)> addresses(
      X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name,
                          "DNS:localhost,IP:127.0.0.1,IP:::1"),
      &X509_EXTENSION_free);
  return subject && addresses && X509_set_version(certificate, X509_VERSION_3) == 1 &&
         ASN1_INTEGER_set(X509_get_serialNumber(certificate), std::time(nullptr)) == 1 &&
         X509_gmtime_adj(X509_getm_notBefore(certificate), -kDaySeconds) != nullptr &&
         X509_gmtime_adj(X509_getm_notAfter(certificate), kValidSeconds) != nullptr &&
         X509_NAME_add_entry_by_txt(subject.get(), "CN", MBSTRING_ASC, name, -1, -1, 0) == 1 &&
         X509_set_subject_name(certificate, subject.get()) == 1 &&
         X509_set_issuer_name(certificate, subject.get()) == 1 &&
         X509_add_ext(certificate, addresses.get(), -1) == 1;
}

}  // namespace

Result<Identity> make_self_signed() {
  const KeyHandle key(EVP_EC_gen("P-256"));
  const CertificateHandle certificate(X509_new());
  const BioHandle certificate_pem(BIO_new(BIO_s_mem()));
  const BioHandle key_pem(BIO_new(BIO_s_mem()));
  const bool made =
      key && certificate && certificate_pem && key_pem && describe_localhost(certificate.get()) &&
      X509_set_pubkey(certificate.get(), key.get()) == 1 &&
      X509_sign(certificate.get(), key.get(), EVP_sha256()) > 0 &&
      PEM_write_bio_X509(certificate_pem.get(), certificate.get()) == 1 &&
      PEM_write_bio_PrivateKey(key_pem.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr) ==
          1;
  if (!made) return Error(Code::kInternal, "cannot make a certificate: " + take_openssl_error());
  return Identity{written_to(certificate_pem.get()), written_to(key_pem.get())};
}

}  // namespace strata::tls
