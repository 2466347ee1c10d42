// GcsProtocol: plugs Google Cloud Storage's JSON and XML APIs into the request pipeline.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include <memory>
#include <string>

#include "common/base/random.h"
#include "common/gateway/protocol.h"
#include "objstore/api/gcs/call/call.h"
#include "objstore/api/gcs/request/authenticator.h"

namespace strata::gcs {

struct Config {
  AuthenticatorOptions clients{};   // the identity of clients without credentials
  std::string session_secret;       // stable across restarts, so that upload URLs stay valid
  RandomSource* secrets = nullptr;  // for new access keys; outlives the protocol; null: none
};

class GcsProtocol : public gateway::Protocol {
 public:
  GcsProtocol(api::Service service, Config config);

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  const Authenticator authenticator_;
  Service service_;
};

// Returns an authenticator for Google's other APIs. The caller is anonymous if no credentials were
// sent or assumed. A body that does not match its signature is refused. The service's directory and
// clock outlive the function.
[[nodiscard]] gateway::Authenticate authenticate_for(const api::Service& service,
                                                     AuthenticatorOptions clients);

}  // namespace strata::gcs
