// GcsDialect: Google Cloud Storage's JSON and XML APIs as the pipeline sees them.
//
// Thread rule: as front::Dialect.
#pragma once

#include <memory>
#include <string>

#include "common/base/random.h"
#include "common/front/dialect.h"
#include "objstore/gcs/call/call.h"
#include "objstore/gcs/request/authenticator.h"

namespace strata::gcs {

struct Config {
  AuthenticatorOptions clients{};   // whom those without credentials stand for
  std::string session_secret;       // the same after a restart: URLs of uploads stay good
  RandomSource* secrets = nullptr;  // fit for access keys; outlives the dialect; null: no new ones
};

class GcsDialect : public front::Dialect {
 public:
  GcsDialect(wire::Service service, Config config);

  [[nodiscard]] std::unique_ptr<front::Steps> begin(front::Request& request) override;

 private:
  class Steps;

  const Authenticator authenticator_;
  Service service_;
};

// Who sent a request to another of Google's APIs: anonymous where no credentials came and none are
// assumed. A body that is not the signed one is refused. The service's directory and clock outlive
// the function.
[[nodiscard]] front::Authenticate authenticate_for(const wire::Service& service,
                                                   AuthenticatorOptions clients);

}  // namespace strata::gcs
