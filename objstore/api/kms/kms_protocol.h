// KmsProtocol: plugs KMS's DescribeKey into the request pipeline.
//
// Thread rule: as gateway::Protocol.
#pragma once

#include "common/gateway/protocol.h"
#include "common/runtime/async/blocking_pool.h"
#include "objstore/object/bucket_config/cache/encryption_choice.h"

namespace strata::kms {

class KmsProtocol final : public gateway::Protocol {
 public:
  // The references outlive the protocol.
  struct Parts {
    bucket_config::KeyContext keys;
    gateway::Authenticate authenticate;
    const io::Clock& clock;
    async::BlockingPool& pool;  // reads the key file
    MemoryAccount& memory;
  };
  explicit KmsProtocol(Parts parts) : parts_(std::move(parts)) {}

  // False for KMS's other calls.
  [[nodiscard]] static bool serves(const http::RequestHead& head);
  [[nodiscard]] std::unique_ptr<gateway::Handler> begin(gateway::Request& request) override;

 private:
  const Parts parts_;
};

}  // namespace strata::kms
