// AdminProtocol: serves part of MinIO's admin API on the S3 port.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include <functional>
#include <memory>

#include "common/gateway/protocol.h"
#include "objstore/api/minio_admin/body_cipher.h"
#include "objstore/api/minio_admin/server_info.h"

namespace strata::minio_admin {

class AdminProtocol final : public gateway::Protocol {
 public:
  // The references outlive the protocol.
  struct Deps {
    const api::Service& objects;
    async::BlockingPool& pool;
    RandomSource& random;  // cryptographically secure
    gateway::Authenticate authenticate;
    std::function<ServerState()> server_state;  // called on the pool
    // Whether others than a root may call. Policies that were written for AWS restrict "iam:"
    // actions, and may allow "admin:" actions by accident.
    bool serves_users = false;
  };

  explicit AdminProtocol(Deps deps)
      : deps_(std::move(deps)), deriver_(deps_.pool, deps_.objects.memory) {}

  // Whether this is a signed request for one of the calls that are served.
  [[nodiscard]] static bool matches_request(const http::RequestHead& head);
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  class Handler;

  const Deps deps_;
  KeyDeriver deriver_;
};

}  // namespace strata::minio_admin
