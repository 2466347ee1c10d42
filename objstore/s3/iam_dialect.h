// IamDialect: the calls of IAM and STS on the S3 port: a form posted to "/", or the same in a URL.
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
  // All outlive this.
  IamDialect(const Service& service, Authenticator& authenticator, iam::QueryApi& api,
             const std::string& host_id)
      : service_(service), authenticator_(authenticator), api_(api), host_id_(host_id) {}

  // IAM and STS take forms where S3 takes nothing at all.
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
