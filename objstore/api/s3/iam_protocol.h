// IamProtocol: serves IAM and STS on the S3 port, as a form posted to "/" or as a URL query.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include <memory>
#include <string>

#include "common/gateway/protocol.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/services/iam/query_api.h"

namespace strata::s3 {

class IamProtocol final : public gateway::Protocol {
 public:
  // The arguments outlive this.
  IamProtocol(const Service& service, Authenticator& authenticator, iam::QueryApi& api,
              const std::string& host_id)
      : service_(service), authenticator_(authenticator), api_(api), host_id_(host_id) {}

  // Whether this is an IAM or STS call. These use requests that mean nothing to S3.
  [[nodiscard]] bool matches_request(const http::RequestHead& head) const;
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  const Service& service_;
  Authenticator& authenticator_;
  iam::QueryApi& api_;
  const std::string& host_id_;
};

}  // namespace strata::s3
