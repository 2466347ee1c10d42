// AzureProtocol: plugs Azure Blob Storage and its Data Lake API into the request pipeline.
//
// Thread rule: as front::Protocol.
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
};

class AzureProtocol final : public front::Protocol {
 public:
  // random outlives this, and is used from any thread.
  AzureProtocol(wire::Service service, Config config, RandomSource& random);

  [[nodiscard]] std::unique_ptr<front::Handler> begin(front::Request& request) override;

 private:
  Service service_;
};

}  // namespace strata::azure
