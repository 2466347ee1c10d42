// GcsProtocol: plugs Google Cloud Storage's JSON and XML APIs into the request pipeline.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/random.h"
#include "common/gateway/protocol.h"
#include "objstore/api/gcs/call/call.h"
#include "objstore/api/gcs/request/authenticator.h"

namespace strata::gcs {

struct Config {
  AuthenticatorOptions clients{};   // the identity of clients without credentials
  std::string session_secret;       // stable across restarts, so that upload URLs stay valid
  RandomSource* secrets = nullptr;  // for new access keys; outlives the protocol; null: none
  // The bucket that a Host names on the S3 port; empty if none.
  std::function<std::string(std::string_view host)> s3_bucket_of_host{};
};

class GcsProtocol : public gateway::Protocol {
 public:
  GcsProtocol(api::Service service, Config config);

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  const Authenticator authenticator_;
  Service service_;
  const decltype(Config::s3_bucket_of_host) s3_bucket_of_host_;
};

// Returns an authenticator for Google's other APIs. The caller is anonymous if no credentials were
// sent or assumed. A body that does not match its signature is refused. The service's directory and
// clock outlive the function.
[[nodiscard]] gateway::Authenticate authenticate_for(const api::Service& service,
                                                     AuthenticatorOptions clients);

}  // namespace strata::gcs
