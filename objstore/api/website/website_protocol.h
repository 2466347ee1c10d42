// WebsiteProtocol: S3's website endpoints. Every visitor is anonymous.
//
// Source: Amazon S3 user guide, "Website endpoints" and "Configuring a webpage redirect". Thread
// rule: as gateway::Protocol.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/random.h"
#include "common/gateway/protocol.h"
#include "objstore/api/shared/service.h"

namespace strata::website {

inline constexpr gateway::Operation kWebsiteRow{"Website", gateway::presets::kReadsObject,
                                                "s3:GetObject"};

class WebsiteProtocol final : public gateway::Protocol {
 public:
  // domains: in lower case, without port. random is used here only.
  WebsiteProtocol(api::Service objects, std::vector<std::string> domains, RandomSource& random);

  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  const api::Service service_;
  const std::vector<std::string> domains_;
  const std::string host_id_;
};

}  // namespace strata::website
