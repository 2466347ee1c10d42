// MessageSigner: signs topics' messages, and keeps the certificates that verify them.
//
// Each process makes a key of its own when it first signs, and stores only the certificate. So no
// secret is on the drives, and any server has the certificate of any message, also after a restart.
//
// Thread rule: any loop.
#pragma once

#include "common/base/crypto/rsa_signer.h"
#include "common/runtime/async/blocking_pool.h"
#include "common/runtime/async/key_mutex.h"
#include "objstore/services/queues/named_rows.h"

namespace strata::queues {

inline constexpr size_t kCertificateIdBytes = 32;  // hex digits

class MessageSigner {
 public:
  // Both outlive this. pool: does the arithmetic.
  MessageSigner(store::Store& store, async::BlockingPool& pool)
      : certificates_(make_named_rows(store, RowKind::kCertificate)), pool_(pool) {}

  struct Signed {
    std::string signature{};
    std::string certificate_id{};
  };
  // The certificate is durable when this returns.
  [[nodiscard]] async::Task<Result<Signed>> sign(std::string text, crypto::SignatureHash hash);
  // In PEM; nullopt if there is none of that id.
  [[nodiscard]] async::Task<Result<records::Value>> certificate(std::string id) {
    return certificates_->get(std::move(id));
  }
  // Removes the certificates. The key stays, so that a reset does not cost a new one.
  [[nodiscard]] async::Task<Status> wipe();
  // The next signature stores its certificate again.
  [[nodiscard]] async::Task<void> forget_stored();

 private:
  // Makes the key and stores its certificate, unless that is done. Returns the certificate's id.
  [[nodiscard]] async::Task<Result<std::string>> prepare();

  const std::unique_ptr<records::RecordStore> certificates_;
  async::BlockingPool& pool_;
  async::KeyMutex preparing_{1};          // guards the following
  std::optional<crypto::RsaSigner> key_;  // never changes once it is set
  std::string stored_id_;                 // empty: the certificate is not stored
};

}  // namespace strata::queues
