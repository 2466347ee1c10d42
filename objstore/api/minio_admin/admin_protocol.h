// AdminProtocol: serves part of MinIO's admin API on the S3 port.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include <memory>

#include "common/gateway/protocol.h"
#include "objstore/api/minio_admin/body_cipher.h"
#include "objstore/api/minio_admin/server_calls.h"

namespace strata::minio_admin {

class AdminProtocol final : public gateway::Protocol {
 public:
  using Deps = ServerDeps;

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
