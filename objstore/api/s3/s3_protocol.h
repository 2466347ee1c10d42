// S3Protocol: plugs S3 into the request pipeline. It also dispatches IAM, STS and S3 Control calls
// on the same port, and verifies signatures for other AWS services.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include <memory>
#include <string>

#include "common/base/random.h"
#include "common/gateway/protocol.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/control_protocol.h"
#include "objstore/api/s3/iam_protocol.h"
#include "objstore/services/iam/query_api.h"

namespace strata::s3 {

class AccessLog;

class S3Protocol final : public gateway::Protocol {
 public:
  // query_api serves IAM and STS and outlives this. random is used only by the constructor.
  S3Protocol(const api::Service& objects, iam::QueryApi& query_api, const Config& config,
             RandomSource& random);

  [[nodiscard]] async::Task<gateway::Protocol*> choose(const http::RequestHead& head) override;
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

  // Returns an authenticator for `service`, a static string as it appears in credential scopes.
  // unsigned_bodies: whether unsigned payloads are allowed. This outlives the function.
  [[nodiscard]] gateway::Authenticate authenticate_for(std::string_view service,
                                                       bool unsigned_bodies);

  [[nodiscard]] Checks checks() const noexcept { return service_.checks; }
  [[nodiscard]] const Service& service() const noexcept { return service_; }
  // Call before serving. The log outlives all requests.
  void set_access_log(AccessLog& log) noexcept { access_log_ = &log; }

 private:
  class Handler;

  Service service_;
  Authenticator authenticator_;
  iam::QueryApi& api_;
  const std::string host_id_;  // x-amz-id-2: identifies this server
  IamProtocol iam_;
  ControlProtocol control_;
  AccessLog* access_log_ = nullptr;
};

// The SERVICE in "Credential=KEY/DATE/REGION/SERVICE/aws4_request". Only for routing: the target
// service verifies the signature.
[[nodiscard]] std::string_view named_service(const http::RequestHead& head);

}  // namespace strata::s3
