// ControlProtocol: serves S3 Control on the S3 port. Only its bucket tagging calls are supported.
//
// Source: Amazon S3 API reference, "AWS S3 Control". Thread rule: as gateway::Protocol.
#pragma once

#include <memory>
#include <string>

#include "common/gateway/protocol.h"
#include "objstore/api/s3/call/operations.h"

namespace strata::s3 {

class ControlProtocol final : public gateway::Protocol {
 public:
  // The arguments outlive this.
  ControlProtocol(Service& service, Authenticator& authenticator, const std::string& host_id)
      : service_(service), authenticator_(authenticator), host_id_(host_id) {}

  // Requires both the path prefix and a header that S3 clients never send, so a bucket can still be
  // named like the prefix. Ignores the host, to which SDKs prepend the account.
  [[nodiscard]] static bool matches_request(const http::RequestHead& head);
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  Service& service_;
  Authenticator& authenticator_;
  const std::string& host_id_;
};

[[nodiscard]] std::span<const OperationInfo> control_operations() noexcept;

}  // namespace strata::s3
