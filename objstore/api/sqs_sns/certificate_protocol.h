// CertificateProtocol: serves the SigningCertURL of SNS's messages, to anyone.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include "common/gateway/protocol.h"
#include "objstore/services/queues/message_signer.h"

namespace strata::queues {

class CertificateProtocol final : public gateway::Protocol {
 public:
  // The signer outlives this.
  explicit CertificateProtocol(MessageSigner& signer) : signer_(signer) {}

  [[nodiscard]] static std::string path_of(std::string_view certificate_id);
  [[nodiscard]] static bool serves(const http::RequestHead& head);
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  MessageSigner& signer_;
};

}  // namespace strata::queues
