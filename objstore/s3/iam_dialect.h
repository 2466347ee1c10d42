// IamProtocol: serves IAM and STS on the S3 port, as a form posted to "/" or as a URL query.
//
// Thread rule: as front::Dialect.
#pragma once

#include <memory>
#include <string>

#include "common/front/dialect.h"
#include "objstore/iam/query_api.h"
#include "objstore/s3/call/operations.h"

namespace strata::s3 {

class IamDialect final : public front::Dialect {
 public:
  // The arguments outlive this.
  IamDialect(const Service& service, Authenticator& authenticator, iam::QueryApi& api,
             const std::string& host_id)
      : service_(service), authenticator_(authenticator), api_(api), host_id_(host_id) {}

  // Whether this is an IAM or STS call. These use requests that mean nothing to S3.
  [[nodiscard]] bool is_meant(const http::RequestHead& head) const;
  [[nodiscard]] std::unique_ptr<front::Steps> begin(front::Request& request) override;

 private:
  class Steps;

  const Service& service_;
  Authenticator& authenticator_;
  iam::QueryApi& api_;
  const std::string& host_id_;
};

}  // namespace strata::s3
