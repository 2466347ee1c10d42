// AzureProtocol: plugs Azure Blob Storage and its Data Lake API into the request pipeline.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include <memory>

#include "common/base/random.h"
#include "common/gateway/protocol.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/request/authenticator.h"
#include "objstore/api/shared/service.h"

namespace strata::azure {

struct Config {
  AuthenticatorOptions clients{};  // the identity behind the development account
  AccountSettings account{};
};

class AzureProtocol final : public gateway::Protocol {
 public:
  // random outlives this, and is used from any thread.
  AzureProtocol(api::Service service, Config config, RandomSource& random);

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  Service service_;
};

}  // namespace strata::azure
