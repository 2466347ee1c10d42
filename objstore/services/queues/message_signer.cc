// Makes the process's key at its first use, and signs off the event loop.
#include "objstore/services/queues/message_signer.h"

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"

namespace strata::queues {

async::Task<Result<std::string>> MessageSigner::prepare() {
  const async::KeyMutex::Guard alone = co_await preparing_.lock("");
  if (!key_) {
    const auto generate = [] { return crypto::RsaSigner::generate("Strata SNS"); };
    CO_TRY_ASSIGN(key_, co_await pool_.run(generate));
  }
  if (stored_id_.empty()) {
    const std::string& pem = key_->certificate();
    std::string id = codec::to_hex(digest::sha256(as_bytes(pem))).substr(0, kCertificateIdBytes);
    records::RecordStore::Edit put = [&pem](records::Value& value) -> Result<bool> {
      value = pem;
      return true;
    };
    records::RecordStore& named = *certificates_;
    CO_TRY(co_await named.update(id, std::move(put)));
    stored_id_ = std::move(id);
  }
  co_return stored_id_;
}

async::Task<Result<MessageSigner::Signed>> MessageSigner::sign(std::string text,
                                                               crypto::SignatureHash hash) {
  Signed made;
  CO_TRY_ASSIGN(made.certificate_id, co_await prepare());
  const auto compute = [&] { return key_->sign(as_bytes(text), hash); };
  CO_TRY_ASSIGN(made.signature, co_await pool_.run(compute));
  co_return std::move(made);
}

async::Task<void> MessageSigner::forget_stored() {
  const async::KeyMutex::Guard alone = co_await preparing_.lock("");
  stored_id_.clear();
}

async::Task<Status> MessageSigner::wipe() {
  const async::KeyMutex::Guard alone = co_await preparing_.lock("");
  stored_id_.clear();
  async::Task<Status> removal = remove_named_rows(*certificates_, nullptr);
  CO_TRY(co_await std::move(removal));
  co_return Status();
}

}  // namespace strata::queues
