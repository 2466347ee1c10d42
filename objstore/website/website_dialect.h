// WebsiteDialect: S3's website endpoints. Every visitor is anonymous.
//
// Source: Amazon S3 user guide, "Website endpoints" and "Configuring a webpage redirect". Thread
// rule: as front::Dialect.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/random.h"
#include "common/front/dialect.h"
#include "objstore/wire/service.h"

namespace strata::website {

class WebsiteDialect final : public front::Dialect {
 public:
  // domains: in lower case, without port. random is used here only.
  WebsiteDialect(wire::Service objects, std::vector<std::string> domains, RandomSource& random);

  [[nodiscard]] std::unique_ptr<front::Steps> begin(front::Request& request) override;

 private:
  class Steps;

  const wire::Service service_;
  const std::vector<std::string> domains_;
  const std::string host_id_;
};

}  // namespace strata::website
